/** A message before it is sent, and its conversion into the messages of the outbox. */
import type { MessageRef } from '@holdfast/api/client/queued'
import { isTimeCritical, withFileNotice } from '@holdfast/api/client/text-first'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import { voiceNoteSeconds } from '@holdfast/api/contract/file-types'
import type { ForwardRef } from '@holdfast/api/contract/forwarding'
import type { Priority } from '@holdfast/api/contract/names'
import { plural, t } from '@lingui/core/macro'
import type { FileUpload } from '../uploads/file-upload.ts'
import type { PendingSend } from './sends.ts'

/** The setting of the composer's Alarm control. */
export interface Urgency {
  priority: Priority
  /** Asks the recipients for acknowledgement. */
  ack?: AckRequest | undefined
}

/** The composer's content. Without `urgency`, it is a normal message. */
export interface SavedDraft {
  text: string
  urgency?: Urgency | undefined
  /** In a thread: "Also send to channel". */
  alsoToChannel?: true | undefined
  /** The message that the draft answers. */
  reply?: MessageRef | undefined
}

export const isEmptyDraft = ({ text, urgency, alsoToChannel, reply }: SavedDraft): boolean =>
  text === '' && urgency === undefined && !alsoToChannel && reply === undefined

export interface Draft extends Urgency {
  body: string
  reply: MessageRef | null
  threadOnly?: boolean
  format?: 'markdown' | undefined
  /** The place of its uploads, by default the channel. */
  place?: string
  /** Files that the node already has, instead of uploads. */
  fileIds?: string[]
  forward?: ForwardRef
}

type Attachment = Pick<FileUpload, 'id' | 'name' | 'type'>

interface SendContext {
  files: readonly Attachment[]
  /** The sender's ID. */
  from: string
  nextId: () => string
  /** Whether a message may wait until other nodes have its files. False only while connected to a single node. */
  replicatesFiles: boolean
}

const isVoiceNote = (files: readonly Attachment[]): boolean =>
  files.length === 1 && files.every((file) => voiceNoteSeconds(file) !== null)

function fileNotice(files: readonly Attachment[]): string {
  if (isVoiceNote(files)) return t`A voice note follows.`
  const names = fileNames(files)
  return plural(files.length, { one: `# file follows: ${names}`, other: `# files follow: ${names}` })
}

/** Usually 1 message. If files could delay an alarm or urgent message, they become a reply to its text. */
export function sendsOf(draft: Draft, { files, from, nextId, replicatesFiles }: SendContext): PendingSend[] {
  const withFiles = files.length > 0
  const pending = { at: Date.now(), failure: null }
  // A draft is Markdown unless it has the field `format`, as a forwarded plain text does.
  const whole: PendingSend = { format: 'markdown', ...draft, ...pending, id: nextId(), withFiles }
  if (!isTimeCritical(draft) || !files.some(({ id }) => id === null || replicatesFiles)) return [whole]
  const names = fileNames(files)
  const body = withFileNotice(draft.body === names ? '' : draft.body, fileNotice(files))
  // A voice note is the alarm's content. It joins its announcement by key, and so needs an acknowledgement of its own.
  if (draft.ack !== undefined && isVoiceNote(files)) {
    const keyed = { ...whole, alarmKey: `voice-note-${whole.id}` }
    return [
      { ...keyed, body, withFiles: false },
      { ...keyed, id: nextId() },
    ]
  }
  return [
    { ...whole, body, withFiles: false },
    { ...pending, id: nextId(), body: names, priority: 'high', reply: { from, id: whole.id }, withFiles },
  ]
}
