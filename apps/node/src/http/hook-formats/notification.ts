/** The result of reading a sender's JSON, and the helpers that all formats share. */

import type { Priority } from '@holdfast/api/contract/names'
import { descending } from '../../services/alarms/intake/severity-words.ts'
import type { GroupPart, Report } from '../../services/alarms/rules/report.ts'

export { labelPriority, priorityOf } from '../../services/alarms/intake/severity-words.ts'

export type Fields = Record<string, unknown>

export interface Notification
  extends Pick<Report, 'fields' | 'members' | 'resolved' | 'reporter' | 'isWholeGroup' | 'begins'> {
  text: string
  format?: 'markdown'
  /** `resolved`: the format's specification says that this is a recovery. Absent: the sender gave no severity. */
  level?: Priority | 'resolved' | undefined
  /** The monitor's name for the condition, equal in an alert and its recovery. */
  key?: string | undefined
  /** Equal in the notifications about one period of the condition. */
  occurrence?: string | undefined
  /** Of a group, whose `fields` are then complete. */
  parts?: (Pick<GroupPart, 'members' | 'fields'> & Pick<Notification, 'level'>)[]
}

export const formatOf = ({ format }: Pick<Notification, 'format'>): Pick<Notification, 'format'> =>
  format ? { format } : {}

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export const fieldsIn = (value: unknown): Fields => (isFields(value) ? value : {})

export const listIn = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])

/** A string, number or boolean as trimmed text; empty for any other value. */
export const textIn = (value: unknown): string =>
  ['string', 'number', 'boolean'].includes(typeof value) ? String(value).trim() : ''

/** Joins the non-empty parts. */
export const joined = (parts: readonly string[], separator = '\n'): string =>
  parts.filter((part) => part !== '').join(separator)

/** `label: value`, or the one that is not empty. */
export const labelled = (label: string, value: string): string => joined([label, value], ': ')

/** Levels from the most to the least important. */
export const levelOrder: readonly Notification['level'][] = [...descending, 'resolved']

export const highest = (levels: readonly Notification['level'][]): Notification['level'] =>
  levelOrder.find((level) => levels.includes(level))
