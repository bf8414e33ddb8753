import { setTimeout as sleep } from 'node:timers/promises'
import { percentile } from '../driver/meter.ts'
import { Crowd, everybodyHeard } from '../fanout/crowd-driver.ts'
import type { Listener } from '../fanout/crowd-plan.ts'
import { fillChannel } from '../fanout/fill-channel.ts'
import { micros, numbered } from '../fanout/numbered.ts'
import { initHoldfast, startHoldfast } from '../lib/holdfast.ts'
import { Workspace } from '../lib/workspace.ts'
import { addPagers } from './add-pagers.ts'
import { ChatClient } from './chat-client.ts'
import { startNtfy } from './ntfy-server.ts'

const drivers = 2
/** With 2 servers in turn, each sends an alarm every 6 s, which stays below the rate at which a node groups notifications. */
const pauseMs = 3_000

export interface DeliveryRun {
  system: string
  pagers: number
  /** Time to the last subscriber. The first alarm meets cold code, as a rare alarm does in production. */
  firstMs: number
  p50Ms: number
  maxMs: number
  allMs: number[]
}

interface Target {
  system: string
  port: number
  subscribers: Listener[]
  /** @returns a function that closes the alarm */
  raise(text: string): Promise<() => Promise<unknown>>
}

/** Both servers run with all subscribers connected, and take turns, so that a disturbance affects both. */
export async function measureDelivery(pagers: number, alarms: number): Promise<DeliveryRun[]> {
  using place = new Workspace()
  await using stack = new AsyncDisposableStack()
  const targets = [await holdfastTarget(place, stack, pagers), await ntfyTarget(place, stack, pagers)]
  const runs = []
  for (const target of targets) {
    const crowds = Array.from({ length: drivers }, () => stack.use(new Crowd()))
    await Promise.all(
      crowds.map((crowd, driver) =>
        crowd.open({
          endpoints: [{ protocol: 'holdfast', port: target.port }],
          roomAddress: '',
          members: target.subscribers.filter((_, index) => index % drivers === driver),
        }),
      ),
    )
    runs.push({ target, crowds, allMs: [] as number[] })
  }
  for (let n = 0; n < alarms; n++)
    for (const { target, crowds, allMs } of runs) {
      await sleep(pauseMs)
      const sentAt = micros()
      const close = await target.raise(numbered(n))
      const heard = await everybodyHeard(crowds, n + 1, pagers)
      allMs.push((heard[n]! - sentAt) / 1_000)
      await close()
    }
  return runs.map(({ target, allMs }) => ({
    system: target.system,
    pagers,
    firstMs: allMs[0]!,
    p50Ms: percentile(Float64Array.from(allMs).sort(), 50),
    maxMs: Math.max(...allMs),
    allMs,
  }))
}

async function holdfastTarget(
  place: Workspace,
  stack: AsyncDisposableStack,
  pagers: number,
): Promise<Target> {
  const data = initHoldfast(place.root)
  const { members, channelId: channel } = fillChannel(data.directory, pagers + 1)
  const subscribers = addPagers(data.directory, members.slice(1))
  const node = stack.use(await startHoldfast(data))
  const sender = stack.use(await ChatClient.connect(node.port, members[0]!.secret))
  return {
    system: 'holdfast',
    port: node.port,
    subscribers,
    raise: async (body) => {
      const seq = await sender.perform({ t: 'send', channel, body, ack: { withinMs: 600_000, from: 'all' } })
      return () => sender.perform({ t: 'cancelAlarm', channel, seq })
    },
  }
}

async function ntfyTarget(place: Workspace, stack: AsyncDisposableStack, pagers: number): Promise<Target> {
  const server = stack.use(await startNtfy(place.directory('ntfy'), pagers))
  const topic = 'alarms'
  return {
    system: 'ntfy',
    port: server.port,
    subscribers: Array.from({ length: pagers }, () => ({ name: '', secret: '', topic })),
    raise: async (text) => {
      await server.publish(topic, text)
      return async () => {}
    },
  }
}
