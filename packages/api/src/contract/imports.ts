/** Import of another chat server's export: the upload, the job and its report. */
import * as z from 'zod'
import type { Caller, Page } from './calls.ts'
import { lineSchema } from './names.ts'
import type { ReceivesUploads } from './upload-receiver.ts'

export const importLimits = {
  /** Of one export. Free disk space is the practical limit. */
  fileBytes: 2 ** 40,
  /** Imports that a node remembers; the oldest finished ones are forgotten. */
  records: 20,
  /** An upload that no job uses is deleted after this time. */
  uploadHours: 24,
  /** Rows of one report. Further rows are only counted. */
  reportRows: 100_000,
  /** Rows of one page of a report. */
  reportPageRows: 500,
} as const

/** Opaque. It names the node that holds the upload, so that every node can forward calls. */
const importId = z.string().regex(/^[\w.-]{1,100}$/)

export const importRef = z.object({ id: importId })
export type ImportRef = z.output<typeof importRef>

export const importCreate = z.object({
  format: z.literal('mattermost').default('mattermost'),
  fileName: lineSchema(255),
  size: z.int().min(1).max(importLimits.fileBytes),
  /** Identifies the file. An upload with the same fingerprint and size is continued. */
  fingerprint: z.string().regex(/^[0-9a-f]{64}$/),
})
export type ImportCreate = z.output<typeof importCreate>

export const importStart = importRef.extend({
  /** Plans and reports, but changes nothing. The upload is kept for the real run. */
  dryRun: z.boolean().default(false),
  /** A user of the export is the existing person with the same name. Otherwise the user gets another name. */
  matchPeople: z.boolean().default(false),
  /** A label for the source server. Exports with the same label share their people and channels, so each server needs its own. */
  source: lineSchema(64).default(''),
})
export type ImportStart = z.output<typeof importStart>

export const importReportQuery = importRef.extend({
  offset: z.int().min(0).max(importLimits.reportRows).default(0),
  limit: z.int().min(1).max(importLimits.reportPageRows).default(importLimits.reportPageRows),
})
export type ImportReportQuery = z.output<typeof importReportQuery>

/**
 * `uploading` → `uploaded` → `reading` → `planning` → `planned` (end of a dry run) or `importing` → `done`.
 * `start` is accepted whenever the upload is complete, `hasUpload` is true and no job runs, so it also resumes a
 * `failed` import.
 */
const importStateSchema = z.enum([
  'uploading',
  'uploaded',
  'reading',
  'planning',
  'planned',
  'importing',
  'done',
  'failed',
  'cancelled',
])
export type ImportState = z.infer<typeof importStateSchema>

/** Whether a job is at work, so that the status keeps changing. */
export const isImportRunning = (state: ImportState): boolean =>
  state === 'reading' || state === 'planning' || state === 'importing'

export const importKinds = [
  'people',
  'channels',
  'directConversations',
  'memberships',
  'messages',
  'reactions',
  'pins',
  'files',
] as const
export type ImportKind = (typeof importKinds)[number]

const importCountSchema = z.object({
  /** Created by this import; in a dry run, to be created. */
  added: z.number(),
  /** Already present: from an earlier import, or a matched person. */
  existing: z.number(),
})
export type ImportCount = z.infer<typeof importCountSchema>

/** Replies count as messages, and a split message counts once. */
const importCountsSchema = z.record(z.enum(importKinds), importCountSchema)
export type ImportCounts = z.infer<typeof importCountsSchema>

const importSkipReasonSchema = z.object({
  /** Stable, such as `system-message` or `retention`. */
  code: z.string(),
  /** In English. */
  reason: z.string(),
  count: z.number(),
})
export type ImportSkipReason = z.infer<typeof importSkipReasonSchema>

/** The outcome of every post and reply in the file: `total` = `added` + `existing` + `skipped`. */
const importMessageTotalsSchema = importCountSchema.extend({
  total: z.number(),
  skipped: z.number(),
  /** Their counts add up to `skipped`. The most frequent comes first. */
  reasons: z.array(importSkipReasonSchema),
})
export type ImportMessageTotals = z.infer<typeof importMessageTotalsSchema>

/** `skipped`: not imported. `changed`: imported differently, for example under another name. */
const importReportLevelSchema = z.enum(['skipped', 'changed'])
export type ImportReportLevel = z.infer<typeof importReportLevelSchema>

export const importViewSchema = z.object({
  id: z.string(),
  format: z.literal('mattermost'),
  fileName: z.string(),
  size: z.number(),
  uploadedBytes: z.number(),
  /** False once the uploaded file has been deleted from the node. */
  hasUpload: z.boolean(),
  /** Name of the node that holds the upload and runs the job. */
  node: z.string(),
  state: importStateSchema,
  dryRun: z.boolean(),
  matchPeople: z.boolean(),
  source: z.string(),
  /** Name of the owner who uploaded or last started it. */
  by: z.string(),
  createdAt: z.number(),
  finishedAt: z.number().nullable(),
  /** Of the current state: bytes while `uploading` and `reading`, entries while `planning` and `importing`. */
  progress: z.object({ done: z.number(), total: z.number() }).nullable(),
  /** Null until the export has been read. */
  counts: importCountsSchema.nullable(),
  /** Absent until a job that has read the export ends, and if the totals were not recorded. */
  messages: importMessageTotalsSchema.optional(),
  /** Numbers of report rows, including those beyond `importLimits.reportRows`. */
  reportCounts: z.record(importReportLevelSchema, z.number()),
  /** Consequences to read before the real run, such as messages that retention would delete. In English. */
  warnings: z.array(z.string()),
  /** Why it `failed`, in English. */
  error: z.string().nullable(),
})
export type ImportView = z.infer<typeof importViewSchema>

export const importReportRowSchema = z.object({
  level: importReportLevelSchema,
  /** Line of the JSONL file; null if the row concerns no single line. */
  line: z.number().nullable(),
  /** The item, such as `user ann` or `attachment data/a.png`. Never message text. */
  item: z.string(),
  /** In English. */
  reason: z.string(),
})
export type ImportReportRow = z.infer<typeof importReportRowSchema>

export interface ImportsApi extends ReceivesUploads {
  /** Begins an upload, or returns the import that already holds all or part of this file. Its ID is also the upload's. */
  create(input: ImportCreate, caller: Caller): Promise<ImportView>
  /** Starts the job and returns at once. The job continues by itself after a restart of the node. */
  start(input: ImportStart, caller: Caller): Promise<ImportView>
  status(input: ImportRef): Promise<ImportView>
  /** Imports of all reachable core nodes, newest first. */
  list(): Promise<ImportView[]>
  report(input: ImportReportQuery): Promise<Page<ImportReportRow>>
  /** Stops the job and deletes the upload. Imported content stays; importing the file again adds the rest. */
  cancel(input: ImportRef, caller: Caller): Promise<ImportView>
}
