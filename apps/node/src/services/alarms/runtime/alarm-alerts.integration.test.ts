import { expect, test } from 'vitest'
import { runCommand } from '../../../../test/command.ts'
import { cutLink } from '../../../../test/edge-harness.ts'
import { nextId } from '../../../../test/raw-client.ts'
import { sharedFacility } from '../../../../test/shared-facility.ts'
import { nextAlarm } from './runtime-fixture.ts'

const shared = sharedFacility()

test('during an outage, a site judges only queued alarms, updates and requests for help', async () => {
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const create = async () => core.newChannel([anna, ben])
  const [stored, queued, updated, help] = [await create(), await create(), await create(), await create()]
  const edge = await shared.edge()
  const [sender, recipient] = [await edge.node.connect(anna), await edge.node.connect(ben)]
  const send = async (channel: string, body: string, withinMs: number, from = 'any') => {
    sender.send({ t: 'send', channel, id: nextId(), body, ack: { withinMs, from }, alarmKey: 'gas' })
    return nextAlarm(recipient, ({ text }) => text === body)
  }
  await send(stored, 'Gas in hall 1', 1000)
  await send(updated, 'Gas in hall 2', 1000)
  await send(help, 'Gas in hall 3', 3_600_000, 'all')
  const openAtSite = async () => (await edge.node.api(ben.token).alarms.list.query()).alarms
  await expect.poll(async () => (await openAtSite()).filter(({ seq }) => seq > 0)).toHaveLength(3)
  const seq = (await openAtSite()).find(({ channel }) => channel === help)?.seq
  await cutLink(edge)

  await send(queued, 'Gas in hall 4', 1000)
  await send(updated, 'Fire in hall 2', 1000)
  recipient.send({ t: 'acknowledge', channel: help, id: nextId(), seq, answer: 'help' })

  const names = new Map((await openAtSite()).map(({ channel, channelName }) => [channel, channelName]))
  const alerted = async () => {
    const { out } = await runCommand([
      'doctor',
      '--data',
      edge.node.dataDir,
      '--port',
      String(edge.node.port),
      '--json',
    ])
    return new Set(out.match(/(?<=An alarm from [^#]*#)\S+/g))
  }
  await expect.poll(alerted).toEqual(new Set([queued, updated, help].map((id) => names.get(id))))
})
