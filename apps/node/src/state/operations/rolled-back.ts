/** Rebuilds the operations of entries that a rollback removes. */

import type { FileView } from '@holdfast/api/contract/files'
import { kindNumber } from '@holdfast/api/contract/operations'
import { isRewrite } from '@holdfast/api/contract/protocol'
import type { Row } from '@holdfast/db'
import { channelNoOf, messageKey, seqOf } from '../keys.ts'
import type { Operation } from './codec.ts'

/** A row of `message`. The database of an earlier release lacks the optional columns. */
export type RolledBackRow = Omit<Row<'message'>, LaterColumn> & Partial<Row<'message', LaterColumn>>
type LaterColumn = 'writtenAt' | 'edge' | 'files' | 'data'

export const filesOf = ({ files }: RolledBackRow): FileView[] => JSON.parse(files ?? '[]')

/**
 * A message's row has its newest text, so an edit counts only if it is the newest of a message that survives.
 * @param shared the channel's last sequence that survives
 * @returns null if the entry has no text to return to its sender
 */
export function rolledBackOperation(
  row: RolledBackRow,
  shared: number,
  rowAt: (key: number) => RolledBackRow | undefined,
): Operation | null {
  const { key, sender: personNo, clientId, target, priority } = row
  const channelNo = channelNoOf(key)
  const isMessage = row.kind === kindNumber('text')
  const content = isMessage ? row : rowAt(messageKey(channelNo, target ?? 0))
  if (!content?.body || isRewrite(clientId)) return null
  if (!isMessage && (seqOf(content.key) > shared || content.revision !== seqOf(key))) return null
  return {
    name: isMessage ? 'send' : 'edit',
    ...{ channelNo, personNo, clientId, target, priority },
    body: content.body,
    files: isMessage && row.files ? filesOf(row).map(({ id }) => id) : undefined,
    data: content.data ? JSON.parse(content.data) : undefined,
  }
}
