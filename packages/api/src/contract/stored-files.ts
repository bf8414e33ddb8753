/** Files as people see them who look after the disks. Those who send and read them have contract/files.ts. */
import * as z from 'zod'
import type { Caller, ListQuery, Page } from './calls.ts'
import { idSchema } from './names.ts'

export interface StoredFile {
  id: string
  /** Null: the caller reads no message that carries it, and a name says much of what is in a file. */
  name: string | null
  /** Media type, as the sender's program named it. */
  type: string
  /** Bytes. */
  size: number
  personId: string
  personName: string
  at: number
  /** Why nobody can open it: what the malware scanner found; null: it is not held back. */
  held: string | null
}

/** One that waits for a decision. Who decides sees its name. */
export interface HeldFile extends StoredFile {
  name: string
  held: string
}

export const heldDecision = z.object({
  id: idSchema,
  /** `release`: everybody in its channels can open it · `delete`: its messages stay, and say that it was there. */
  decision: z.enum(['release', 'delete']),
})
export type HeldDecision = z.infer<typeof heldDecision>

const scannerStateSchema = z.object({
  answers: z.boolean(),
  /** When its signatures were made; null: it is not known. */
  signaturesAt: z.number().nullable(),
})
export type ScannerState = z.infer<typeof scannerStateSchema>

export interface StoredFileDetail extends StoredFile {
  /** Messages that carry it; the newest of them are in `uses`. */
  messages: number
  uses: {
    /** Null: a conversation of two people. */
    channelId: string | null
    channelTitle: string | null
    /** Null: the caller does not read the message. */
    seq: number | null
    at: number
  }[]
  /** Which nodes have its content; null: the node does not answer. */
  copies: { node: string; isHere: boolean | null }[]
  /** Who fetched it, when first, and from the nodes that answer. Each node remembers a bounded number. */
  fetched: { personId: string; personName: string; at: number }[]
}

/** What the files of somebody or something take together. */
export interface FilesOf {
  /** Null: all conversations of two people together. */
  id: string | null
  title: string
  files: number
  bytes: number
}

export interface FileUsage {
  /** Previews included, as in what follows. */
  files: number
  bytes: number
  /** Those with the most bytes, the largest first. A file counts in each channel that has it. */
  channels: FilesOf[]
  people: FilesOf[]
  /** What one channel and one person may have; null: no limit. */
  channelBytes: number | null
  personBytes: number | null
}

const runningUploadSchema = z.object({
  id: z.string(),
  personName: z.string(),
  size: z.number(),
  /** Bytes that are stored. */
  done: z.number(),
  /** When it is given up, unless it goes on. */
  expiresAt: z.number(),
})
export type RunningUpload = z.infer<typeof runningUploadSchema>

/** One pass over the files of a node; each is read about once a month. */
const fileCheckSchema = z.object({
  startedAt: z.number(),
  /** Null: it is under way. */
  finishedAt: z.number().nullable(),
  files: z.number(),
  bytes: z.number(),
  /** Found damaged or missing, and fetched from another node. */
  repaired: z.number(),
  /** Ids of those that no node has any more. */
  lost: z.array(z.string()),
})
export type FileCheck = z.infer<typeof fileCheckSchema>

export const filesAtNodeSchema = z.object({
  files: z.number(),
  /** Known to the log, and not here yet. */
  missing: z.number(),
  uploads: z.array(runningUploadSchema),
  /** Null: files that are uploaded here are not checked for malware. */
  scanner: scannerStateSchema.nullable(),
  /** The newest; null: there was none yet. */
  check: fileCheckSchema.nullable(),
})
export type FilesAtNode = z.infer<typeof filesAtNodeSchema>

export interface StoredFilesApi {
  /** Files without their previews, the largest first. `text` is looked for in the names of people and channels. */
  list(query: ListQuery, caller: Caller): Promise<Page<StoredFile>>
  get(value: { id: string }, caller: Caller): Promise<StoredFileDetail>
  /** Those that are held back, the oldest first. */
  held(): HeldFile[]
  decide(value: HeldDecision, caller: Caller): Promise<void>
  usage(): Promise<FileUsage>
  /** Every node of the facility; null: it does not answer. */
  nodes(): Promise<{ node: string; state: FilesAtNode | null }[]>
}
