/** Adapts records to older edge nodes. */
import type { WireRecord } from '../../../../edge/link/protocol.ts'
import { columnsOf } from '../../../../edge/link/replicated-tables.ts'
import { isDirectGroup, peopleIn } from '../../../../state/direct-pairs.ts'
import type { Directory } from '../../../../state/directory.ts'

/** An edge node fails on a record with more columns than its version has. */
export function forVersion(record: WireRecord, edgeVersion: string): WireRecord {
  if (record[0] !== 'gone' && record[0] !== 'left' && record[0] !== 'members')
    record[1].length = columnsOf(record[0], edgeVersion).length
  return record
}

/** An edge node before 0.3.0 knows only pairs. It shows a group conversation by this name, and lists it by this key. */
export function nameGroup(directory: Directory, id: string, values: unknown[]): void {
  const channel = directory.channels.get(id)
  if (channel === undefined || !isDirectGroup(channel)) return
  const name = peopleIn(directory, channel)
    .map((person) => person.name)
    .join(',')
  for (const column of ['name', 'directKey'] as const) values[columnsOf('channel').indexOf(column)] = name
}
