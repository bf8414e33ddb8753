/** A node's own log, and its support bundle. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { chartsViewSchema, nodeStatusViewSchema } from './node-status.ts'
import { type NodeTarget, nodeTarget } from './nodes.ts'
import { oneLine, printable } from './printable.ts'

/** Least severe first. */
export const logLineLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const
export type LogLineLevel = (typeof logLineLevels)[number]

export const logLimits = { pageLines: 1000, searchCharacters: 200 } as const

const cursor = z.int().min(0)

/** Without a cursor, the query returns the newest lines. */
export const logQuery = z
  .object({
    /** The `older` cursor of a previous page. */
    before: cursor.optional(),
    /** The `newer` cursor of a previous page. */
    after: cursor.optional(),
    /** Minimum level. */
    level: z.enum(logLineLevels).optional(),
    /** Case-insensitive text in the message or the fields. */
    search: z.string().max(logLimits.searchCharacters).optional(),
    limit: z.int().min(1).max(logLimits.pageLines).default(200),
  })
  .refine(({ before, after }) => before === undefined || after === undefined, {
    error: 'Give either before or after, not both.',
  })
export type LogQuery = z.output<typeof logQuery>
export const nodeLogQuery = logQuery.safeExtend(nodeTarget.shape)

const logLineSchema = z.object({
  /** Unique on its node; increases in the order of writing, whatever the clock does. */
  position: z.number(),
  at: z.number(),
  level: z.enum(logLineLevels),
  message: z.string(),
  fields: z.record(z.string(), z.unknown()),
})
export type LogLine = z.infer<typeof logLineSchema>

export const logPageSchema = z.object({
  /** Oldest first. */
  lines: z.array(logLineSchema),
  /** Pass as `before` for earlier lines; null: there are none, or the query had `after`. */
  older: z.number().nullable(),
  /** Pass as `after` for later lines. */
  newer: z.number(),
  /** The page is full, so the next one can be requested at once. */
  isFull: z.boolean(),
})
export type LogPage = z.infer<typeof logPageSchema>

/** A support bundle without its log lines, which are read page by page. */
export const supportReportSchema = nodeStatusViewSchema.extend({
  versions: z.record(z.string(), z.string()),
  machine: z.object({ cpus: z.number(), memoryBytes: z.number(), loadAverage: z.array(z.number()) }),
  settings: z.record(z.string(), z.unknown()),
  charts: chartsViewSchema,
})
export type SupportReport = z.infer<typeof supportReportSchema>

export interface NodeLogsApi {
  read(input: LogQuery & NodeTarget): Promise<LogPage>
  supportReport(input: NodeTarget, caller: Caller): Promise<SupportReport>
}

/** The fields as `key=value`, followed by an error's stack trace on indented lines. */
export function logFieldsText({ fields }: Pick<LogLine, 'fields'>): string {
  const { stack } = (fields.err ?? {}) as { stack?: unknown }
  const hasStack = typeof stack === 'string'
  const pairs = Object.entries(fields)
    .filter(([key]) => key !== 'err' || !hasStack)
    .map(([key, value]) => ` ${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
  return oneLine(pairs.join('')) + (hasStack ? printable(`\n${stack}`).replaceAll('\n', '\n  ') : '')
}

export function logLineText(line: LogLine): string {
  const level = line.level.toUpperCase().padEnd(5)
  return `${new Date(line.at).toISOString()} ${level} ${oneLine(line.message)}${logFieldsText(line)}`
}
