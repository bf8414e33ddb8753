import type { FileView } from '@holdfast/api/contract/files'
import type { Entry } from '@holdfast/api/contract/frames'
import type { AnyMessage } from './queued.tsx'

export interface MessageActions {
  reply(message: AnyMessage): void
  edit(message: AnyMessage): void
  remove(message: AnyMessage): void
  jump(seq: number): void
  /** Shows a file in the viewer. @param seq of its message, unless that is queued */
  open(file: FileView, seq?: number): void
  activate(seq: number): void
}

export interface MessageMenuProps {
  /** A message that is queued at an edge node has no `seq`. */
  entry: Entry | AnyMessage
  mayReply: boolean
  actions: MessageActions
}
