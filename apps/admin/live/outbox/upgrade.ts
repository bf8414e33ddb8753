/** Moves what the pages of 0.5.0 and earlier left unsent into the outbox. It is deleted there only after the outbox has saved it. */
import { messageFrame } from '@holdfast/api/client/outgoing'
import { type MessageRef, targetFields } from '@holdfast/api/client/queued'
import { type FormerTab, readFormerTab } from '../../lib/storage/former-tab.ts'
import type { SharedTable } from '../../lib/storage/shared-table.ts'
import { readRows, writeRows } from '../offline/message-store.ts'
import type { Attachment } from '../uploads/file-upload.ts'
import { isEmptyDraft, type SavedDraft, type Urgency } from './draft.ts'
import type { OutboxFrame, StoredOperation } from './operation.ts'
import type { Outbox } from './outbox.ts'

interface FormerSend extends Urgency {
  id: string
  body: string
  reply: MessageRef | null
  fileIds?: string[]
  at: number
  failure: string | null
}

interface FormerAnswer {
  id: string
  alarm: { channel: string; from: string; id: string; seq?: number }
  answer: 'acknowledge' | 'safe' | 'help'
  shown?: string
}

interface FormerUnsent {
  person: string
  drafts: Record<string, string>
  urgencies?: Record<string, Urgency>
  alsoToChannel?: Record<string, true>
  replies?: Record<string, MessageRef>
  sends: Record<string, FormerSend[]>
}

type FormerUpload = Omit<Attachment, 'key' | 'metadata' | 'failure'> & {
  key: number
  /** A draft's place, or the ID of a message. */
  place: string
  photoPlace: Attachment['metadata']
}

function sendOf(channel: string, { id, body, at, failure, ...send }: FormerSend): StoredOperation {
  const { priority, reply, fileIds = [], ...options } = send
  const frame = messageFrame(channel, id, body, {
    ...options,
    ...((send.ack || priority !== 'normal') && { priority }),
    ...(reply !== null && { reply }),
    ...(fileIds.length > 0 && { files: fileIds }),
  }) as OutboxFrame
  return { frame, at, ...(failure !== null && { failure: { code: '', text: failure } }) }
}

function answerOf({ id, alarm: { channel, seq, ...alarm }, answer, shown }: FormerAnswer): StoredOperation {
  const target = { from: alarm.from, id: alarm.id }
  const fields = { ...targetFields(seq || target), shown, ...(answer !== 'acknowledge' && { answer }) }
  return { frame: { t: 'acknowledge', id, channel, ...fields }, at: 0, target }
}

/** @returns the keys of the attachments by place */
async function takeOverFiles(
  tab: FormerTab,
  outbox: Outbox,
  table: SharedTable,
): Promise<Map<string, string[]>> {
  const places = new Map<string, string[]>()
  for (const { upload, content } of await tab.uploads<FormerUpload>()) {
    const { place, photoPlace: metadata, ...fields } = upload
    const key = outbox.nextId()
    if (content !== null) table.setContent(`file ${key}`, content)
    table.set(`file ${key}`, { ...fields, key, metadata, failure: null } satisfies Attachment)
    places.set(place, [...(places.get(place) ?? []), key])
  }
  return places
}

export async function takeOver(outbox: Outbox, table: SharedTable): Promise<void> {
  const { person } = outbox
  const [tab, sends, drafts, answers] = await Promise.all([
    readFormerTab(person),
    readRows<{ channel: string; send: FormerSend }>(person, 'send').then((rows) => rows ?? []),
    readRows<SavedDraft & { key: string }>(person, 'draft').then((rows) => rows ?? []),
    readRows<FormerAnswer>(person, 'answer').then((rows) => rows ?? []),
    outbox.loaded,
  ])
  const files = await takeOverFiles(tab, outbox, table)
  const kept = tab.item<FormerUnsent>('holdfast-unsent')
  const own = kept?.person === person ? kept : undefined
  const tabAnswers = tab.item<Record<string, FormerAnswer[]>>('holdfast-unsent-answers')?.[person] ?? []
  const operations = [
    ...sends.map(({ channel, send }) => sendOf(channel, send)),
    ...Object.entries(own?.sends ?? {}).flatMap(([channel, all]) => all.map((send) => sendOf(channel, send))),
    ...[...answers, ...tabAnswers].map(answerOf),
  ]
  for (const operation of operations)
    table.set(`operation ${operation.frame.id}`, { ...operation, files: files.get(operation.frame.id) })
  for (const { frame } of operations) files.delete(frame.id)
  for (const { key, ...draft } of drafts) if (isEmptyDraft(outbox.draft(key))) outbox.changeDraft(key, draft)
  for (const [place, text] of Object.entries(own?.drafts ?? {})) {
    const [urgency, reply] = [own?.urgencies?.[place], own?.replies?.[place]]
    outbox.changeDraft(place, { text, urgency, reply, alsoToChannel: own?.alsoToChannel?.[place] })
  }
  for (const [place, keys] of files) outbox.changeDraft(place, { files: keys })
  while (outbox.state.status !== 'saved') await new Promise((resolve) => setTimeout(resolve, 100))
  const remove = (kind: 'send' | 'draft' | 'answer', ids: string[]) =>
    writeRows(
      person,
      kind,
      ids.map((id) => [id, null]),
    )
  await Promise.all([
    tab.remove(),
    remove(
      'send',
      sends.map(({ send }) => send.id),
    ),
    remove(
      'draft',
      drafts.map(({ key }) => key),
    ),
    remove(
      'answer',
      answers.map(({ id }) => id),
    ),
  ])
}
