/** Helpers for the integration tests of the alarm runtime. */
import type { Api } from '@holdfast/api/client/api'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Person, TestNode } from '../../../../test/harness.ts'
import { nextId, type RawClient } from '../../../../test/raw-client.ts'

/** An alarm channel with 2 recipients. It escalates to `channels[0]`, and 1 s later to `channels[1]`, where the chief reads. */
export async function escalatingChannel(node: TestNode) {
  const [anna, ben, chief] = [await node.newPerson(), await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([anna, ben])
  const targets = [await node.newChannel([chief]), await node.newChannel([chief])]
  const steps = targets.map((target) => ({ afterMs: 1000, channels: [target] }))
  await node.owner.api.alarmPolicy.set.mutate({ channel, steps })
  return { anna, ben, chief, channel, targets }
}

/** The number of messages in each channel. */
export async function messageCounts(node: TestNode, person: Person, channels: readonly string[]) {
  const client = await node.connect(person)
  const pages = await Promise.all(channels.map((channel) => client.history(channel)))
  return pages.map(({ entries }) => entries.filter(({ kind }) => kind === 'text').length)
}

export const nextAlarm = async (client: RawClient, matches: (alarm: AlarmView) => boolean) =>
  (await client.next('alarm', ({ alarm }) => matches(alarm))).alarm

/** With several alarms, name the text: the order of their rings depends on when the client connected. */
export const nextRing = async (client: RawClient, text?: string) =>
  (await client.next('alarm', ({ ring, alarm }) => ring === true && alarm.text === (text ?? alarm.text)))
    .alarm

/** Addresses a queued alarm by its sender and client ID. */
export function perform(client: RawClient, t: string, { channel, seq, from, id }: AlarmView): void {
  client.send({ t, channel, id: nextId(), seq, ...(seq === 0 && { queued: { from, id } }) })
}

/** The `sent` events of an alarm's timeline, with person IDs. */
export async function ringsOf(api: Api, target: { channel: string; seq: number }) {
  const { events, people } = await api.alarms.timeline.query(target)
  return events.flatMap(({ event, device, node, people: named }) =>
    event === 'sent' ? named.map((index) => ({ person: people[index]?.id, device, node })) : [],
  )
}
