import type { HoldfastError } from '@holdfast/api/contract/errors'

/** A file of a draft or an unsent message, as all tabs know it. */
export interface Attachment {
  /** Of this browser; it grows with time. */
  key: string
  name: string
  /** Media type. */
  type: string
  /** Bytes. */
  size: number
  isPaused: boolean
  /** Why the node has refused it, in words. */
  failure: string | null
  /** What becomes of an image's metadata, such as its location; null: it has none. */
  metadata: 'removed' | 'kept' | null
  /** What the node has begun to take; null: nothing. */
  begun: Begun | null
  /** The file's id at the node, once all of it is there. */
  id: string | null
}

/** What the uploading tab knows in addition. */
export interface Progress {
  /** Bytes. */
  sent: number
  /** Bytes per second; null while it is not known. */
  rate: number | null
  /** Why the node does not take it for now, in words; it is tried again by itself. */
  delay: string | null
  /** Address of a picture for this page; null for other files. */
  picture: string | null
}

export const noProgress: Progress = { sent: 0, rate: null, delay: null, picture: null }

export interface Begun {
  /** Address of the upload. */
  address: string
  /** Id of the preview, which was uploaded before. */
  preview?: string
}

export interface SendOptions {
  name: string
  type: string
  /** Whether an image goes as it is. */
  keepsMetadata: boolean
  /** What an earlier try has begun. */
  begun: Begun | null
  /** Called once it is known what is sent: whether the image has metadata to remove, and a picture to show beside it. */
  onFound: (found: { hasMetadata: boolean; picture: Blob | null }) => void
  onBegun: (begun: Begun) => void
  onProgress: (sent: number) => void
  /** Called when nothing goes on for a while, with the node's reason if it gave one. */
  onBreak: (reason?: string, refusal?: HoldfastError) => void
  /** With the reason `paused` the node keeps what it has. */
  signal: AbortSignal
}

/** @returns the file's id @throws whatever the person is to read beside the file */
export type SendFile = (content: Blob, options: SendOptions) => Promise<string>
