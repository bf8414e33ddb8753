import { kindOfFile } from '@holdfast/api/contract/file-types'
import type { FileView, SentFile } from '@holdfast/api/contract/files'
import { isViewable } from '../attachments/viewable.ts'

/** A file of a message. A message that is queued at an edge node has no `seq`. */
export interface FileRef {
  id: string
  seq?: number | undefined
}

export type ViewedFile = FileView & FileRef & Pick<SentFile, 'from' | 'at'>

export interface LoadedMessage extends Pick<ViewedFile, 'seq' | 'from' | 'at'> {
  writtenAt?: number | undefined
  files?: readonly FileView[] | undefined
}

export const isPhoto = ({ type }: FileView): boolean => kindOfFile(type) === 'picture'

/** A forwarded file is in several messages. A queued message keeps its place when it is stored. */
export const indexOfFile = (files: readonly FileRef[], { id, seq }: FileRef): number =>
  files.findLastIndex((file) => file.id === id && (seq === undefined || file.seq === seq))

/** The viewable files, oldest first. A loaded message is more current than the node's list, and is there without a connection. */
export function galleryOf(loaded: readonly LoadedMessage[], listed: readonly SentFile[]): ViewedFile[] {
  const known = new Set(loaded.map(({ seq }) => seq))
  const order = ({ seq = Number.MAX_SAFE_INTEGER }: FileRef) => seq
  return [
    ...listed.filter(({ seq }) => !known.has(seq)),
    ...loaded.flatMap(({ seq, from, at, writtenAt = at, files = [] }) =>
      files.map((file) => ({ ...file, seq, from, at: writtenAt })),
    ),
  ]
    .filter(isViewable)
    .sort((a, b) => order(a) - order(b))
}
