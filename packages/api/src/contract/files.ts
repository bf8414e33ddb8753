/** Files that messages carry: views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { limits } from './limits.ts'
import { idSchema, seqSchema } from './names.ts'

/** A file as a message shows it. */
export interface FileView {
  id: string
  name: string
  /** Bytes. */
  size: number
  /** Media type, such as `image/jpeg`. What it names is not checked. */
  type: string
  /** Id of a small picture of it, which its sender uploaded as a file of its own. */
  preview?: string
  /** Set when the channel keeps files no longer than this: nothing is left but what is said here. */
  expired?: true
  /** Set while nobody can open it, because it may hold malware. */
  held?: true
}

export const filesQuery = z.object({
  channel: idSchema,
  /** Only files of messages before this sequence. */
  before: seqSchema.optional(),
  limit: z.int().min(1).max(limits.pageEntries).default(50),
})
export type FilesQuery = z.infer<typeof filesQuery>

/** A file with the message that carries it. */
export interface SentFile extends FileView {
  seq: number
  /** Person id of the sender. */
  from: string
  /** Milliseconds since 1970. */
  at: number
}

export interface FilesApi {
  /** Files of a channel, newest first. */
  list(value: FilesQuery, caller: Caller): Promise<{ files: SentFile[]; more: boolean }>
  /** Replaces the facility's key for files; then every node changes the heads of its own. */
  renewKey(caller: Caller): Promise<void>
  /** Takes a file out of all messages that carry it; their texts stay. Also cancels an unfinished upload of the caller. */
  remove(value: { id: string }, caller: Caller): Promise<void>
}
