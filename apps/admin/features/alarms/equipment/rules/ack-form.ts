/** The fields that say who must acknowledge, and by when. Every rule that rings has them. */

import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { defaultDeadlineMs } from '@holdfast/api/contract/source-rules'
import * as z from 'zod'
import { deadlineOf } from '../../../../components/forms/duration-schema.ts'

const requests = {
  any: { from: 'any' },
  all: { from: 'all' },
  eachRole: { from: 'all', eachRole: true },
  rollCall: { from: 'all', rollCall: true },
} as const satisfies Record<string, Omit<AckRequest, 'withinMs'>>
export type AckFrom = keyof typeof requests

export const ackFields = z.object({
  deadline: z.string(),
  ackFrom: z.custom<AckFrom>(),
  onShift: z.boolean(),
})
export type AckForm = z.input<typeof ackFields>

export const ackValues = (ack: AckRequest | undefined): AckForm => ({
  deadline: ack ? formatDeadline(ack.withinMs) : '',
  ackFrom: ack?.rollCall ? 'rollCall' : ack?.eachRole ? 'eachRole' : (ack?.from ?? 'any'),
  onShift: ack?.onShift === true,
})

export const asksEveryone = (ackFrom: AckFrom): boolean => ackFrom === 'all' || ackFrom === 'rollCall'

/** A rule stores who must answer together with its deadline, so any choice but `any` fills in an empty one. */
export const deadlineAfter = (ackFrom: AckFrom, deadline: string, defaultMs = defaultDeadlineMs): string =>
  deadline === '' && ackFrom !== 'any' ? formatDeadline(defaultMs) : deadline

/** Undefined: the deadline is empty, or invalid and reported to `context`. */
export function ackOf(
  { deadline, ackFrom, onShift }: AckForm,
  context: z.RefinementCtx,
): AckRequest | undefined {
  const withinMs = deadline === '' ? undefined : deadlineOf(deadline, context, ['deadline'])
  if (withinMs === undefined) return undefined
  return { withinMs, ...requests[ackFrom], ...(onShift && asksEveryone(ackFrom) && { onShift }) }
}
