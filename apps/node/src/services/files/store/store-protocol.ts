/** What the main thread asks of the thread that stores files. */

import type { FileRecord, LargestQuery, Sums } from './file-queries.ts'
import type { KeyHolder } from './stored-keys.ts'

/** A file that comes from another node grows beside the uploads, under this ending. */
export const incomingEnding = '.part'

export interface StoreData {
  /** cluster.db, which has the facility's keys. */
  databaseFile: string
  keyHolder: KeyHolder
  /** Whole files. */
  folder: string
  /** Uploads that are not whole. */
  uploadFolder: string
  /** What makes small files durable. */
  logFolder: string
}

/** A file by its id and the bytes of content that it has in the end. */
export interface FileSize {
  id: string
  size: number
}

/** `moved`: the upload stands elsewhere, at `offset` · `full`: the disk has no room · `unknown`: there is no such upload. */
export type Appended =
  { offset: number } | { refused: 'moved'; offset: number } | { refused: 'full' | 'unknown' }

export type StoreCalls = {
  /** Stores a file that came in one piece among the files. */
  put: {
    question: { id: string; recipients: string[]; bytes: Uint8Array }
    answer: { digest: string } | 'full'
  }
  /** Begins an upload. */
  create: { question: { id: string; recipients: string[] }; answer: 'created' | 'full' }
  /** How much of an upload is kept; null: there is none. */
  offset: { question: FileSize; answer: number | null }
  append: { question: FileSize & { from: number; bytes: Uint8Array }; answer: Appended }
  /**
   * Puts a whole upload among the files. Doing it again changes nothing. Its digest, hex. The recipients may have changed since it
   * began.
   */
  finish: { question: FileSize & { recipients: string[] }; answer: string }
  /** Content; null: a segment is not what was written, or the file is missing. */
  read: { question: FileSize & { start: number; end: number }; answer: Uint8Array | null }
  /** SHA-256 of the content, base64; null: as for `read`. */
  sha256: { question: FileSize; answer: string | null }
  /** Whether every byte of a file is what the digest stands for. */
  check: { question: FileSize & { digest: string }; answer: 'sound' | 'damaged' | 'missing' }
  /** Takes a file that came from another node among the files, if it is what the digest stands for; otherwise removes it. */
  adopt: { question: FileSize & { digest: string; recipients: string[] }; answer: boolean }
  remove: { question: { ids: string[] }; answer: null }
  /** Ids of the files that lie here, and of the uploads. */
  list: { question: null; answer: { files: string[]; uploads: string[] } }
  largest: { question: LargestQuery; answer: { rows: FileRecord[]; total: number } }
  sums: { question: null; answer: Sums }
  /** Files that lie here, and how many the log knows besides. */
  compare: { question: null; answer: { files: number; missing: number } }
  /** Makes files open for these recipients and nobody else. `postponed`: files that a backup links to, with no space for a copy. */
  rewrap: { question: { ids: string[]; recipients: string[] }; answer: { postponed: number } }
}
