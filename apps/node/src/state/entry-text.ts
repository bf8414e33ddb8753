import { entryKinds, priorities } from '@holdfast/api/contract/names'
import type { Row } from '@holdfast/db'
import { seqOf } from './keys.ts'

/** An entry as its row has it; `kind` and `priority` are indexes into the contract's lists. */
export interface EntryFields extends Omit<Row<'message'>, 'sender' | 'edge'> {
  fromId: string
  /** Name of the edge node that it came through after that was lost. */
  lostNode: string | null
}

/** SQL for the name of the edge node that a row of `message` came through after that was lost, by the row's alias. */
export const lostNodeOf = (row: string): string =>
  `(SELECT name FROM former_edge WHERE no = ${row}.edge AND lostAt <= ${row}.at)`

/**
 * The JSON text of an entry (`Entry` in contract/frames.ts), for live frames, pages and search alike. It lacks the opening
 * brace, so that a frame can put its type first.
 */
export function entryText(entry: EntryFields, channelId: string): string {
  // An edge node may have entries of a newer core.
  if (entry.kind >= entryKinds.length)
    return entryText({ ...entry, kind: entryKinds.indexOf('notice'), target: null, data: null }, channelId)
  const { kind, priority, target, revision, body, files, writtenAt, lostNode, data } = entry
  let text = `"channel":"${channelId}","seq":${seqOf(entry.key)},"id":${JSON.stringify(entry.clientId)},"from":"${entry.fromId}","at":${entry.at},"kind":"${entryKinds[kind]}","body":${JSON.stringify(body)}`
  if (priority !== 0) text += `,"priority":"${priorities[priority]}"`
  if (target !== null) text += `,"target":${target}`
  if (revision !== null) text += `,"revision":${revision}`
  if (kind === 0 && body === '') text += ',"deleted":true'
  if (files !== null) text += `,"files":${files}`
  if (writtenAt !== null) text += `,"writtenAt":${writtenAt}`
  if (lostNode !== null) text += `,"lostNode":${JSON.stringify(lostNode)}`
  if (data !== null) text += `,"data":${data}`
  return `${text}}`
}
