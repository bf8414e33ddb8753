import { setTimeout as sleep } from 'node:timers/promises'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { fillChannel } from '../fanout/fill-channel.ts'
import { BenchError } from '../lib/bench-error.ts'
import { initHoldfast, startHoldfast } from '../lib/holdfast.ts'
import { TrpcClient } from '../lib/trpc.ts'
import { Workspace } from '../lib/workspace.ts'
import { ChatClient } from './chat-client.ts'

/** A steady rate, because coalescing could hide quadratic growth in a single burst. */
const perSecond = 100
const settleMs = 3_000
const addresses = 40

export interface AckRun {
  recipients: number
  /** Received by all clients, from the first acknowledgement until the node is quiet. */
  frames: number
  senderFrames: number
}

/** Every recipient of one alarm acknowledges it, while all of them and the sender are connected. */
export async function measureAcknowledgements(recipients: number): Promise<AckRun> {
  using place = new Workspace()
  const data = initHoldfast(place.root)
  const { members, channelId: channel } = fillChannel(data.directory, recipients + 1)
  await using node = await startHoldfast(data)
  using stack = new DisposableStack()
  const clients: ChatClient[] = []
  for (const [index, { secret }] of members.entries())
    clients.push(stack.use(await ChatClient.connect(node.port, secret, `127.0.0.${2 + (index % addresses)}`)))
  const [sender, ...others] = clients as [ChatClient, ...ChatClient[]]
  const ack = { withinMs: 600_000, from: 'all' }
  const seq = await sender.perform({ t: 'send', channel, body: 'Roll call', ack })
  await sleep(settleMs)

  for (const client of clients) client.frames = 0
  await Promise.all(
    others.map(async (client, index) => {
      await sleep((index * 1_000) / perSecond)
      await client.perform({ t: 'acknowledge', channel, seq })
    }),
  )
  await sleep(settleMs)
  const frames = clients.reduce((sum, client) => sum + client.frames, 0)

  using api = new TrpcClient(node.port)
  api.use(members[0]!.secret)
  const { alarm } = await api.query<{ alarm: AlarmView }>('alarms.recipients', { channel, seq })
  if (alarm.acknowledged !== recipients)
    throw new BenchError(`the node stored ${alarm.acknowledged} of ${recipients} acknowledgements`)
  return { recipients, frames, senderFrames: sender.frames }
}
