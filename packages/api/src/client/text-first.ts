/** The text of an alarm or urgent message does not wait for its files: the browser and `holdfast send` send it first. */
import type { AckRequest } from '../contract/alarm-state.ts'
import { clientLimits } from '../contract/client-limits.ts'
import type { Priority } from '../contract/names.ts'

/** Includes an all-clear, because its delay would let the alarm escalate. */
export const isTimeCritical = (message: {
  priority?: Priority | undefined
  ack?: AckRequest | undefined
  allClear?: boolean | undefined
}): boolean => message.ack !== undefined || message.priority === 'urgent' || message.allClear === true

/** Appends the notice that files follow, unless the message would become too long. */
export function withFileNotice(text: string, notice: string): string {
  const body = text === '' ? notice : `${text}\n\n${notice}`
  return new TextEncoder().encode(body).length <= clientLimits.bodyBytes ? body : text
}
