/** Reasons that end an upload although the node accepts it. */
import { HoldfastError } from '../contract/errors.ts'
import { sizeText } from '../contract/size-text.ts'

/** The source no longer has the content that the upload announced. */
export class FileChangedError extends HoldfastError {
  constructor(name = 'The file', options?: ErrorOptions) {
    super(
      'bad-request',
      `${name} changed or became unreadable during the upload, and was not sent. Send it again, or send a copy.`,
      options,
    )
    this.name = 'FileChangedError'
  }
}

/** HTTP 413 without a node's error code: a proxy limits the size of request bodies. */
export class ProxyLimitError extends HoldfastError {
  constructor() {
    super(
      'too-large',
      `A proxy in front of the node rejects uploads as too large (HTTP 413), even in parts of ${sizeText(smallestPartBytes)}. Ask an administrator to raise its request size limit (client_max_body_size in nginx).`,
    )
    this.name = 'ProxyLimitError'
  }
}

/** The first part size after a 413. Each further 413 halves it, which reaches nginx's default limit of 1 MB exactly. */
const largestPartBytes = 4 * 1024 * 1024
const smallestPartBytes = 32 * 1024

/** The next part size after a proxy rejected a request of `rejectedBytes`; null: no smaller size is left. */
export function smallerPart(rejectedBytes: number): number | null {
  let bytes = largestPartBytes
  while (bytes >= rejectedBytes && bytes >= smallestPartBytes) bytes /= 2
  return bytes < smallestPartBytes ? null : bytes
}
