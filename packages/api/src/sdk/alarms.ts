/** Lists and shelves alarms, and converts them between the SDK's types and the contract's. */
import type { SendOptions as ClientSendOptions } from '../client/client-options.ts'
import type { AlarmRecipient, AlarmView } from '../contract/alarm-state.ts'
import { clientLimits } from '../contract/client-limits.ts'
import { parseDeadline, parseDuration } from '../contract/duration.ts'
import { silenceLimits } from '../contract/duty-limits.ts'
import { HoldfastError } from '../contract/errors.ts'
import type { Alarm, AlarmsOptions, Applied, Recipient, SendOptions, ShelveOptions } from './api.ts'
import type { NodeCalls } from './node-calls.ts'

/** @throws HoldfastError `bad-request` */
export function clientSendOptions({
  ack,
  ackFrom = 'all',
  rollCall,
  onShift,
  eachRole,
  ...options
}: SendOptions): ClientSendOptions {
  const { alarmKey, allClear } = options
  if (alarmKey === '' || (alarmKey?.length ?? 0) > clientLimits.alarmKeyLength || (allClear && !alarmKey))
    throw new HoldfastError(
      'bad-request',
      `Give an alarmKey of 1 to ${clientLimits.alarmKeyLength} characters.`,
    )
  if (options.occurrence === '' || (options.occurrence?.length ?? 0) > clientLimits.alarmKeyLength)
    throw new HoldfastError(
      'bad-request',
      `Give an occurrence of 1 to ${clientLimits.alarmKeyLength} characters.`,
    )
  if (rollCall && (ack === undefined || ackFrom === 'any'))
    throw new HoldfastError('bad-request', 'A roll call needs a deadline in ack, and waits for everyone.')
  if ((onShift || eachRole) && (ack === undefined || ackFrom === 'any'))
    throw new HoldfastError('bad-request', 'onShift and eachRole need a deadline in ack, and ackFrom "all".')
  if (eachRole && (rollCall || onShift))
    throw new HoldfastError('bad-request', 'eachRole cannot be combined with rollCall or onShift.')
  return ack === undefined
    ? options
    : {
        ...options,
        ack: {
          withinMs: parseDeadline(String(ack)),
          from: ackFrom,
          ...(rollCall && { rollCall }),
          ...(onShift && { onShift }),
          ...(eachRole && { eachRole }),
        },
      }
}

export async function listAlarms(
  { query, channelId }: NodeCalls,
  { channel, all, taken, unacknowledged, ...options }: AlarmsOptions = {},
): Promise<Alarm[]> {
  const state = taken ? 'taken' : all ? 'all' : unacknowledged ? 'unacknowledged' : 'open'
  const input = { channel: channel && channelId(channel), state }
  return (await query<{ alarms: AlarmView[] }>('alarms.list', input, options)).alarms.map(alarmOf)
}

export async function shelve(
  { query, perform, channelId }: NodeCalls,
  reference: string,
  seq: number,
  { duration, reason, ...options }: ShelveOptions,
): Promise<Applied & { id: string }> {
  const forMs = parseDuration(String(duration), silenceLimits.shelveMs)
  const channel = channelId(reference)
  const [alarm] = (await query<{ alarms: AlarmView[] }>('alarms.list', { channel, seqs: [seq] }, options))
    .alarms
  if (alarm === undefined) throw new HoldfastError('not-found', `There is no alarm ${seq}.`)
  if (alarm.shelveKey === undefined) throw new HoldfastError('forbidden', 'You cannot shelve this alarm.')
  return perform({ t: 'silence', channel, source: alarm.from, key: alarm.shelveKey, forMs, reason }, options)
}

const alarmOf = (view: AlarmView): Alarm => ({
  channel: view.channel,
  seq: view.seq,
  text: view.text,
  ...(view.earlierTexts && { earlierTexts: view.earlierTexts }),
  state: view.state,
  ...(view.summary && { summary: true }),
  ...(view.clearedAt !== undefined && { clearedAt: new Date(view.clearedAt) }),
  ...(view.shelveKey !== undefined && { canShelve: true }),
  revision: view.revision,
  ...(view.helpRequests !== undefined && { helpRequests: view.helpRequests }),
  ...(view.alarmKey !== undefined && { alarmKey: view.alarmKey }),
  ...(view.onDuty && { onDuty: view.onDuty }),
  ...(view.silencedUntil !== undefined && { silencedUntil: new Date(view.silencedUntil) }),
  ...(view.roles && { roles: view.roles }),
  ...(view.standby && { standby: true }),
  ...(view.reopened && { reopened: true }),
  ...(view.actions && { actions: view.actions }),
  ...(view.handedBackBy && { handedBackBy: view.handedBackBy.displayName }),
  ...(view.reopensAt !== undefined && { reopensAt: new Date(view.reopensAt) }),
  at: new Date(view.at),
  remainingMs: view.remainingMs,
  recipients: view.recipients,
  acknowledged: view.acknowledged,
  takenBy: view.takenBy?.displayName ?? null,
  step: view.step,
  closed: view.closed?.reason ?? null,
})

export const recipientOf = ({
  acknowledgedAt,
  helpRequestedAt,
  helpEndedAt,
  ...recipient
}: AlarmRecipient): Recipient => ({
  ...recipient,
  acknowledgedAt: acknowledgedAt === null ? null : new Date(acknowledgedAt),
  ...(helpRequestedAt !== undefined && { helpRequestedAt: new Date(helpRequestedAt) }),
  ...(helpEndedAt !== undefined && { helpEndedAt: new Date(helpEndedAt) }),
})
