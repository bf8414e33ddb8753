import { fileNames } from '@holdfast/api/contract/file-name'
import { type Forward, parseForward } from '@holdfast/api/contract/forwarding'
import type { Entry } from '@holdfast/api/contract/frames'

export type Forwardable = Pick<Entry, 'from' | 'at' | 'body' | 'files' | 'data' | 'writtenAt'>

/** The quote for a message. Forwarding a forward that has no comment quotes the first author again. */
export function quoteOf(message: Forwardable, author: string): Omit<Forward, 'comment'> {
  const { body, files = [], at, writtenAt = at } = message
  const earlier = parseForward(body)
  if (earlier?.comment === '') return earlier
  const isOnlyFiles = body === fileNames(files) && forwardedFiles(message).length === files.length
  return { author, at: writtenAt, text: isOnlyFiles ? '' : body }
}

/** The node lets a reader attach an existing file, so nothing is uploaded again. */
export const forwardedFiles = ({ files = [] }: Forwardable) =>
  files.filter(({ expired, held }) => !expired && !held)
