/** Converts alarms between the SDK's types and the contract's. */
import type { SendOptions as ClientSendOptions } from '../client/client-options.ts'
import type { AlarmRecipient, AlarmView } from '../contract/alarm-state.ts'
import { parseDeadline } from '../contract/deadline.ts'
import { HoldfastError } from '../contract/errors.ts'
import { limits } from '../contract/limits.ts'
import type { Alarm, Recipient, SendOptions } from './api.ts'

/** @throws HoldfastError `bad-request` */
export function clientSendOptions({
  ack,
  ackFrom = 'all',
  rollCall,
  ...options
}: SendOptions): ClientSendOptions {
  const { alarmKey, allClear } = options
  if (alarmKey === '' || (alarmKey?.length ?? 0) > limits.alarmKeyLength || (allClear && !alarmKey))
    throw new HoldfastError('bad-request', `Give an alarmKey of 1 to ${limits.alarmKeyLength} characters.`)
  if (options.occurrence === '' || (options.occurrence?.length ?? 0) > limits.alarmKeyLength)
    throw new HoldfastError('bad-request', `Give an occurrence of 1 to ${limits.alarmKeyLength} characters.`)
  if (rollCall && (ack === undefined || ackFrom === 'any'))
    throw new HoldfastError('bad-request', 'A roll call needs a deadline in ack, and waits for everyone.')
  return ack === undefined
    ? options
    : {
        ...options,
        ack: { withinMs: parseDeadline(String(ack)), from: ackFrom, ...(rollCall && { rollCall }) },
      }
}

export const alarmOf = (view: AlarmView): Alarm => ({
  channel: view.channel,
  seq: view.seq,
  text: view.text,
  ...(view.revision !== undefined && { revision: view.revision }),
  ...(view.helpRequests !== undefined && { helpRequests: view.helpRequests }),
  ...(view.alarmKey !== undefined && { alarmKey: view.alarmKey }),
  ...(view.onDuty && { onDuty: view.onDuty }),
  ...(view.silencedUntil !== undefined && { silencedUntil: new Date(view.silencedUntil) }),
  ...(view.standby && { standby: true }),
  ...(view.reopened && { reopened: true }),
  ...(view.reopensAt !== undefined && { reopensAt: new Date(view.reopensAt) }),
  at: new Date(view.at),
  remainingMs: view.remainingMs,
  recipients: view.recipients,
  acknowledged: view.acknowledged,
  takenBy: view.takenBy?.displayName ?? null,
  step: view.step,
  closed: view.closed?.reason ?? null,
})

export const recipientOf = ({ acknowledgedAt, ...recipient }: AlarmRecipient): Recipient => ({
  ...recipient,
  acknowledgedAt: acknowledgedAt === null ? null : new Date(acknowledgedAt),
})
