/** The node's alarm spool, as the client protocol and `messages.post` use it (alarms/intake/spool/client-alarms.ts). */
import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import type { Participant } from './conversations.ts'

export type SendFrame = Extract<OperationFrame, { t: 'send' }>

export interface Sending {
  by: Pick<Participant, 'personId' | 'sessionId' | 'isOffline' | 'edge'> & { readonly remote: string }
  frame: SendFrame
  /** The sender has chosen no ID, so its retry does not have this one. */
  hasNewId?: boolean
}

export interface AlarmSpool {
  /**
   * Spools an alarm or urgent message that an outage keeps out of the log, if its sender may post it.
   * @returns the same refusal with a text that says so; null if the message is not spooled
   */
  keep(sending: Sending, refusal: HoldfastError): HoldfastError | null
  /**
   * Reports an outage that has left an alarm or urgent message without an answer.
   * @returns the function that ends the watch; null for other messages
   */
  watch(sending: Sending, onOutage: (refusal: HoldfastError) => void): (() => void) | null
  /** The ID of a message that has just been spooled, if this one differs from it only in its new ID. */
  retriedId(sending: Sending): string | undefined
}
