import type { FileView } from '@holdfast/api/contract/files'
import type { Operation } from '../../state/operations/codec.ts'

/** `blocks`: later writes of its channel stay behind it · `waits`: they may overtake it · otherwise it goes now, to be refused if there is a `refusal`. */
export type Readiness = 'blocks' | 'waits' | { refusal?: string | undefined }

/** Files that must reach the core before the queued write that carries them; see services/files/site/queued-files.ts. */
export interface Attachments {
  views(entry: Operation): FileView[]
  /** The text and the files of an urgent message that would wait for an upload (split-files.ts); otherwise null. */
  split(entry: Operation): [Operation, Operation] | null
  /** Whether it must pass through the outbox and cannot go by courier. Ask in the order of the queue. */
  needsLink(entry: Operation): boolean
  /** Starts the upload if necessary. Ask in the order of the queue. */
  readiness(entry: Operation, waited: readonly unknown[]): Readiness
}
