import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { FileView } from '@holdfast/api/contract/files'

/** A file on its way to the node. */
export interface FileUpload {
  /** Of this browser; the node's id comes when the file is there. */
  key: number
  name: string
  /** Media type. */
  type: string
  /** Bytes. */
  size: number
  /** Bytes. */
  sent: number
  /** Bytes per second; null while it is not known. */
  rate: number | null
  isPaused: boolean
  /** Why the node does not take it for now, in words; it is tried again by itself. */
  delay: string | null
  /** Why it stopped, in words. */
  failure: string | null
  /** What becomes of the place where a photo was taken; null: it has none. */
  photoPlace: 'removed' | 'kept' | null
  /** What the node has begun to take; null: nothing. */
  begun: Begun | null
  /** The file's id at the node, once all of it is there. */
  id: string | null
  /** Address of a picture for this page; null for other files. */
  picture: string | null
}

export interface Begun {
  /** Address of the upload. */
  address: string
  /** Id of the preview, which was uploaded before. */
  preview?: string
}

export interface SendOptions {
  name: string
  type: string
  /** Whether a photo goes with the place where it was taken. */
  keepsPlace: boolean
  /** What an earlier try has begun. */
  begun: Begun | null
  /** Called once it is known what is sent: whether the photo has a place, and a picture to show beside it. */
  onFound: (found: { hasPlace: boolean; picture: Blob | null }) => void
  onBegun: (begun: Begun) => void
  onProgress: (sent: number) => void
  /** Called when nothing goes on for a while, with the node's reason if it gave one. */
  onBreak: (reason?: string, refusal?: HoldfastError) => void
  /** With the reason `paused` the node keeps what it has. */
  signal: AbortSignal
}

/** @returns the file's id @throws whatever the person is to read beside the file */
export type SendFile = (content: Blob, options: SendOptions) => Promise<string>

/** As the message will show it; null: it is not there yet. */
export function viewOf({ id, name, size, type, begun }: FileUpload): FileView | null {
  if (id === null) return null
  return { id, name, size, type, ...(begun?.preview !== undefined && { preview: begun.preview }) }
}
