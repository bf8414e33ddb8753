/** A node's own log, and its support bundle. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import type { ChartsView, NodeStatusView } from './node-status.ts'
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

export interface LogLine {
  /** Unique on its node; increases in the order of writing, whatever the clock does. */
  position: number
  at: number
  level: LogLineLevel
  message: string
  fields: Record<string, unknown>
}

export interface LogPage {
  /** Oldest first. */
  lines: LogLine[]
  /** Pass as `before` for earlier lines; null: there are none, or the query had `after`. */
  older: number | null
  /** Pass as `after` for later lines. */
  newer: number
  /** The page is full, so the next one can be requested at once. */
  isFull: boolean
}

/** A support bundle without its log lines, which are read page by page. */
export interface SupportReport extends NodeStatusView {
  versions: Record<string, string>
  machine: { cpus: number; memoryBytes: number; loadAverage: number[] }
  settings: Record<string, unknown>
  charts: ChartsView
}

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
