/** A message before it is sent, and its conversion into the operations of the outbox. */
import { messageFrame } from '@holdfast/api/client/outgoing'
import type { Identified, MessageRef } from '@holdfast/api/client/queued'
import { isTimeCritical, withFileNotice } from '@holdfast/api/client/text-first'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import { voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import type { ForwardRef } from '@holdfast/api/contract/forwarding'
import type { Priority } from '@holdfast/api/contract/names'
import { plural, t } from '@lingui/core/macro'
import type { Attachment } from '../uploads/file-upload.ts'
import type { OutboxFrame, StoredOperation } from './operation.ts'

/** The setting of the composer's Alarm control. */
export interface Urgency {
  priority: Priority
  /** Asks the recipients for acknowledgement. */
  ack?: AckRequest | undefined
}

/** A correction that the user has begun. The rest of the draft waits meanwhile. */
export interface EditDraft {
  message: Identified
  text: string
  /** The body of the message without a caption, if it has files. */
  withoutCaption: string
  isAlarm: boolean
  isUrgent: boolean
}

/** The composer's content. Without `urgency`, it is a normal message. */
export interface SavedDraft {
  text: string
  urgency?: Urgency | undefined
  /** In a thread: "Also send to channel". */
  alsoToChannel?: true | undefined
  /** The message that the draft answers. */
  reply?: MessageRef | undefined
  /** The keys of its attachments. */
  files?: readonly string[] | undefined
  edit?: EditDraft | undefined
}

export const emptyDraft: SavedDraft = { text: '' }

/** Whether the user would miss it. */
export const hasContent = ({ text, files = [], edit }: SavedDraft): boolean =>
  text.trim() !== '' || files.length > 0 || edit !== undefined

export const isEmptyDraft = (draft: SavedDraft): boolean =>
  !hasContent(draft) &&
  draft.text === '' &&
  !draft.urgency &&
  !draft.alsoToChannel &&
  draft.reply === undefined

/** Keeps both a stored draft and what the user typed before the store had opened. */
export const joinDrafts = (stored: SavedDraft, typed: SavedDraft | null): SavedDraft => ({
  ...stored,
  ...typed,
  text: [stored.text, typed?.text].filter(Boolean).join('\n'),
  files: [...(stored.files ?? []), ...(typed?.files ?? [])],
})

export interface Draft extends Urgency {
  body: string
  reply: MessageRef | null
  threadOnly?: boolean
  format?: 'markdown' | undefined
  /** The keys of its attachments. */
  files?: readonly string[] | undefined
  /** Files that the node already has. */
  fileIds?: string[]
  forward?: ForwardRef
}

type File = Pick<Attachment, 'key' | 'id' | 'name' | 'type'>

interface SendContext {
  channel: string
  files: readonly File[]
  /** The sender's ID. */
  from: string
  nextId: () => string
  /** Whether a message may wait until other nodes have its files. False only while connected to a single node. */
  replicatesFiles: boolean
}

const isVoiceNote = (files: readonly File[]): boolean =>
  files.length === 1 && files.every((file) => voiceNoteSeconds(file) !== null)

function fileNotice(files: readonly File[]): string {
  if (isVoiceNote(files)) return t`A voice note follows.`
  const names = fileNames(files)
  return plural(files.length, { one: `# file follows: ${names}`, other: `# files follow: ${names}` })
}

/** Usually 1 message. If files could delay an alarm or urgent message, they become a reply to its text. */
export function sendsOf(
  draft: Draft,
  { channel, files, from, nextId, replicatesFiles }: SendContext,
): Pick<StoredOperation, 'frame' | 'files'>[] {
  const { priority, reply, files: _, fileIds = [], ...fields } = draft
  const options = {
    // A draft is Markdown unless it has the field `format`.
    format: 'markdown' as const,
    ...fields,
    // An alarm without a priority would be urgent.
    ...((draft.ack || priority !== 'normal') && { priority }),
    ...(reply !== null && { reply }),
    ...(fileIds.length > 0 && { files: fileIds }),
  }
  const frameOf = (id: string, body: string, more: object = options) =>
    messageFrame(channel, id, body, more) as OutboxFrame
  const id = nextId()
  const keys = files.map(({ key }) => key)
  if (!isTimeCritical(draft) || !files.some((file) => file.id === null || replicatesFiles))
    return [{ frame: frameOf(id, draft.body), files: keys }]
  const names = fileNames(files)
  const body = withFileNotice(draft.body === names ? '' : draft.body, fileNotice(files))
  // A voice note is the alarm's content. It joins its announcement by key, and so needs an acknowledgement of its own.
  if (draft.ack !== undefined && isVoiceNote(files)) {
    const keyed = { ...options, alarmKey: `voice-note-${id}` }
    return [{ frame: frameOf(id, body, keyed) }, { frame: frameOf(nextId(), draft.body, keyed), files: keys }]
  }
  return [
    { frame: frameOf(id, body) },
    { frame: frameOf(nextId(), names, { priority: 'high', reply: { from, id } }), files: keys },
  ]
}
