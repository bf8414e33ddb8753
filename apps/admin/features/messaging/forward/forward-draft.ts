import { fileNames } from '@holdfast/api/contract/file-name'
import { type Forward, ownText } from '@holdfast/api/contract/forwarding'
import type { Entry } from '@holdfast/api/contract/frames'

export type Forwardable = Pick<
  Entry,
  'channel' | 'id' | 'from' | 'at' | 'body' | 'files' | 'data' | 'writtenAt'
>

/**
 * The quote that the node is expected to make. It is sent along, for the queue to show, and for a node of the previous release, which
 * stores it as an ordinary quote.
 */
export function quoteOf(message: Forwardable, author: string): Omit<Forward, 'comment'> {
  const { body, files = [], at, writtenAt = at } = message
  const earlier = message.data?.forwarded
  if (earlier?.id !== undefined && ownText(body) === '') return earlier
  const isOnlyFiles = body === fileNames(files) && forwardedFiles(message).length === files.length
  return { author, at: writtenAt, text: isOnlyFiles ? '' : body }
}

/** The node lets a reader attach an existing file, so nothing is uploaded again. */
export const forwardedFiles = ({ files = [] }: Forwardable) =>
  files.filter(({ expired, held }) => !expired && !held)
