/** Tells a channel that an alarm which was still active has expired, or that retention has removed it. */
import type { MessageData } from '@holdfast/api/contract/message-data'
import { priorities } from '@holdfast/api/contract/names'
import { inEnglish, msg, type NodeText, personValue, type TextValue } from '@holdfast/api/contract/node-text'
import type { Alarm } from '../alarms/alarm.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import type { Applying, Handler, Handlers } from '../applying.ts'
import { systemActor } from '../commands.ts'
import { coreSupports } from '../feature-gates.ts'
import { nodeTextData } from '../node-text-data.ts'
import { alarmSender } from './alarm-policy.ts'
import { expireAlarms } from './alarms.ts'
import { append } from './entries.ts'

/** They quote nothing, because a copy must not outlive its original. */
const texts = {
  time: (sender, count) =>
    count === 1
      ? msg`An alarm from ${sender} has expired, and nobody had acknowledged it. Check whether it still needs attention.`
      : msg`${count} alarms from ${sender} have expired, and nobody had acknowledged them. Check whether they still need attention.`,
  retention: (sender, count) =>
    count === 1
      ? msg`The channel's retention has deleted an alarm from ${sender} that was still active. Check whether its fault is over.`
      : msg`The channel's retention has deleted ${count} alarms from ${sender} that were still active. Check whether their faults are over.`,
} satisfies Record<string, (sender: TextValue, count: number) => NodeText>

const isActive = ({ escalates, state, taken }: Alarm): boolean =>
  escalates === null && (state === 'taken' || (state === 'ringing' && taken === null))

/**
 * Posts 1 message for each channel and sender, and mentions the takers. It is not urgent, because a source that sends no all-clear
 * would then wake people a second time for every alarm.
 * @param alarms before their end
 */
export function announceExpiry(
  applying: Applying,
  alarms: readonly Alarm[],
  cause: keyof typeof texts,
): void {
  const { directory } = applying
  if (!coreSupports(directory, 'faultOwners')) return
  const groups = Map.groupBy(alarms.filter(isActive), ({ channelNo, senderNo }) => `${channelNo} ${senderNo}`)
  for (const group of groups.values()) {
    const channel = directory.channelsByNo.get(group[0]?.channelNo ?? 0)
    const sender = directory.peopleByNo.get(group[0]?.senderNo ?? 0)
    if (channel === undefined || sender === undefined) continue
    // A direct conversation still shows an alarm that has expired, but not one that retention has deleted.
    if (channel.kind === 'direct' && cause === 'time') continue
    const text = texts[cause](personValue(sender), group.length)
    const body = inEnglish(text)
    const takers = [...new Set(group.flatMap(({ taken }) => taken?.personNo ?? []))]
    const people = takers.flatMap((no) => (channel.members.has(no) && directory.peopleByNo.get(no)?.id) || [])
    const data: MessageData = {
      ...nodeTextData(body, text),
      ...(people.length > 0 && { mentions: { people } }),
    }
    append(applying, {
      ...{ channel, body, stored: body, kind: 'text', target: null, files: null },
      person: alarmSender(applying, systemActor),
      clientId: `expired-${channel.no}-${channel.head + 1}`,
      priority: priorities.indexOf('high'),
      data: JSON.stringify(data),
    })
  }
}

/** The proposer decides that alarms have expired, because their age is measured with its monotonic clock. */
const expire: Handler<{ ids: string[] }> = (applying, { ids }, actor) => {
  const rows = new AlarmRows(applying)
  const open = [...new Set(ids)].flatMap((id) => rows.get(id) ?? []).filter(({ closed }) => closed === null)
  const count = expireAlarms(applying, ids, actor)
  announceExpiry(applying, open, 'time')
  return count
}

export const alarmExpiryHandlers = {
  'alarm.expire': { apply: expire, by: 'node' },
} satisfies Handlers
