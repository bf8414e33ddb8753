/** What entries take of a line that has a bound for an hour. Each is counted for its writer when it is said, since it comes back, too. */
import type { HoldfastError } from '@holdfast/api/contract/errors'
import { operations } from '@holdfast/api/contract/operations'
import { type Operation, operationText } from '../../state/operations/codec.ts'
import { decodeEntry } from '../link/entry-codec.ts'
import type { StateFrame } from '../link/protocol.ts'
import type { Waited } from './queued-writes.ts'

/** The shares of people, by their numbers. */
export interface EntryShares {
  /** Why an entry has to wait; null: it may go home. */
  refusal(personNo: number, isUrgent: boolean): HoldfastError | null
  takes(personNo: number, isUrgent: boolean, bytes: number): void
}

/** So many bytes of one person are on their way home at a time: what others write stands behind them. */
export const aheadOfOthersBytes = 16 * 1024

/** The frames of an entry and of its answer. */
export const frameBytes = 100
/** The name, type and size of a file, which come back in the place of its id. */
const fileBytes = 500

const isRewrite = ({ name, body }: Operation): boolean => operations[name].revises && body !== ''

export function bytesOf(entry: Operation, waited: Waited | null = null): number {
  const bytes = frameBytes + Buffer.byteLength(operationText(entry) + JSON.stringify(waited))
  if (entry.files) return bytes + entry.files.length * fileBytes
  // A message that has not come back yet does so with the text of its edit.
  return isRewrite(entry) ? 2 * bytes : bytes
}

/** How much of `aheadOfOthersBytes` it takes. Nothing follows an edit: each one comes back with the newest text, which may be far longer. */
export const roomOf = (entry: Operation): number => (isRewrite(entry) ? aheadOfOthersBytes : bytesOf(entry))

/** An edit also comes back with the files of its message, which is known only now. */
export function countFilesOfEdits(shares: EntryShares, { entries = [] }: StateFrame): void {
  for (const [, , all] of entries)
    for (const { sender, kind, files, edge } of all.map((entry) => decodeEntry(entry, 0)))
      if (kind !== 0 && files && edge) shares.takes(Number(sender), false, Buffer.byteLength(String(files)))
}
