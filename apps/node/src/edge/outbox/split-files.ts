/**
 * An urgent message whose files only the edge node has is queued as 2 messages: its text, and a reply with the files. The text
 * then waits for no upload. Both parts are derived from the original alone, so the core accepts the original's device signature
 * for them. Edge node and core must derive the same parts: never change the result.
 */
import { hash } from 'node:crypto'
import type { Operation } from '../../state/operations/codec.ts'

/** A message needs a text, and this one needs no translation. */
const filesBody = '📎'

export const filesClientId = (clientId: string): string => `files-${hash('sha256', clientId).slice(0, 24)}`

export function splitFiles({ files, ...text }: Operation, authorId: string): [Operation, Operation] {
  const { channelNo, personNo, clientId } = text
  const reply: Operation = {
    name: 'send',
    channelNo,
    personNo,
    clientId: filesClientId(clientId),
    target: null,
    queued: { from: authorId, id: clientId },
    body: filesBody,
    priority: 0,
    files,
  }
  return [text, reply]
}
