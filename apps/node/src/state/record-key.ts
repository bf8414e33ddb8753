import type { RecordKind } from './effects.ts'

/** The columns by which a record is found. The id of one with several has their values, with a blank between. */
const keyColumns = (kind: RecordKind): readonly string[] => otherKeys[kind] ?? ['id']
const otherKeys: { readonly [Kind in RecordKind]?: readonly string[] } = {
  setting: ['key'],
  set_aside: ['personId', 'clientId'],
  acknowledgement: ['personNo', 'alarmId'],
  preference: ['personId', 'channelId'],
  wording: ['sourceId', 'id'],
}

/** SQL for the columns of the key. */
export const keySql = (kind: RecordKind): string =>
  keyColumns(kind)
    .map((name) => `"${name}"`)
    .join(', ')

/** SQL for the id of a row. */
export const idSql = (kind: RecordKind): string =>
  keyColumns(kind)
    .map((name) => `"${name}"`)
    .join(" || ' ' || ")

/** SQL that finds a record by what `keyOf` gives. */
export const hasKeySql = (kind: RecordKind): string =>
  keyColumns(kind)
    .map((name) => `"${name}" = ?`)
    .join(' AND ')

export function keyOf(kind: RecordKind, id: string): string[] {
  if (keyColumns(kind).length === 1) return [id]
  const blank = id.indexOf(' ')
  return [id.slice(0, blank), id.slice(blank + 1)]
}

/** The id of a record by its values, in the order of `names`. */
export const recordId = (kind: RecordKind, names: readonly string[], values: readonly unknown[]): string =>
  keyColumns(kind)
    .map((name) => values[names.indexOf(name)])
    .join(' ')
