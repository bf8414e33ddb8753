/**
 * Whether a value from the log is a command this version can apply. Apply must be total: a command that some node got
 * wrong is refused by itself, the same on every node, and never takes the rest of its batch with it.
 */
import { operations } from '@holdfast/api/contract/operations'
import type { Actor, Command } from './commands.ts'
import { commandTypes } from './commands.ts'

type Check = (value: unknown) => boolean

const count: Check = (value) => typeof value === 'number' && Number.isSafeInteger(value) && value >= 0
/** Beyond 32 bits a sequence would be another channel's key (keys.ts). */
const seq: Check = (value) => count(value) && (value as number) <= 0xffff_ffff
const text: Check = (value) => typeof value === 'string'
/** An empty body is the mark of a deleted message, so no message may begin with one. */
const body: Check = (value) => typeof value === 'string' && value !== ''
const priority: Check = (value) => value === 0 || value === 1 || value === 2
const listOf =
  (...checks: Check[]): Check =>
  (value) =>
    Array.isArray(value) && value.every((row) => Array.isArray(row) && isTuple(row, checks, 0))
const seen = listOf(text, count)
const anything: Check = () => true

const files: Check = (value) => Array.isArray(value) && value.every(text)
const orNone =
  (check: Check): Check =>
  (value) =>
    value === null || check(value)

const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value)
const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
const recordOf =
  (checks: Record<string, Check>): Check =>
  (value) =>
    isRecord(value) && Object.entries(checks).every(([name, check]) => check(value[name]))
const operationName: Check = (value) => typeof value === 'string' && Object.hasOwn(operations, value)
const operationFields = recordOf({
  target: orNone(seq),
  body: text,
  priority,
  queued: optional(recordOf({ from: text, id: text })),
  files: optional(files),
  data: optional(isRecord),
  writtenAt: optional(count),
  edge: optional(count),
  seen: optional(seq),
})

const message = [count, count, text, body, priority, orNone(seq)]
const edit = [count, count, text, seq, body]
const remove = [count, count, text, seq]
/** The fields of each command; those that came later may be absent at the end. */
const shapes: Record<number, readonly (readonly Check[])[]> = {
  [commandTypes.message]: [
    message,
    [...message, files],
    [...message, orNone(files), count],
    [...message, orNone(files), orNone(count), count],
  ],
  [commandTypes.edit]: [edit, [...edit, count], [...edit, count, seq]],
  [commandTypes.delete]: [remove, [...remove, count]],
  [commandTypes.operation]: [[count, count, text, operationName, operationFields]],
  [commandTypes.marks]: [[listOf(count, count, seq, seq)]],
  [commandTypes.control]: [[text, isActor, anything]],
  [commandTypes.seen]: [[seen, seen]],
}

/** The command, or null when this version does not know it or it is not what it should be. */
export function asCommand(value: unknown): Command | null {
  if (!Array.isArray(value)) return null
  const type: unknown = value[0]
  const known = typeof type === 'number' ? shapes[type] : undefined
  return known?.some((checks) => isTuple(value, checks, 1)) ? (value as unknown as Command) : null
}

/** Whether the fields from `start` on pass one check each, with none too many. */
function isTuple(fields: readonly unknown[], checks: readonly Check[], start: number): boolean {
  if (fields.length !== checks.length + start) return false
  for (let i = 0; i < checks.length; i++) if (!checks[i]?.(fields[i + start])) return false
  return true
}

function isActor(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  const { id, name, remote } = value as Partial<Record<keyof Actor, unknown>>
  return text(id) && text(name) && text(remote)
}
