import type { NewOperation } from '../client/outbox.ts'
import type { Applied, CancelOptions } from './api.ts'

/** The part of the connection that alarms, duty roles, silences and escalation use. */
export interface NodeCalls {
  query<Result>(procedure: string, input: object, options?: CancelOptions): Promise<Result>
  mutate<Result>(procedure: string, input: object, options?: CancelOptions): Promise<Result>
  /** Resolves when the operation is stored, or queued at an edge node. */
  perform(operation: NewOperation, options?: CancelOptions): Promise<Applied & { id: string }>
  /** @throws HoldfastError `not-found` */
  channelId(reference: string): string
  account(): { id: string; name: string } | null
}
