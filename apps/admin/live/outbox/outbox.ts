/** Everything that the user has written and no node has yet: operations, drafts and their attachments, in the table that all tabs share. */
import { createMessageIds } from '@holdfast/api/client/message-id'
import type { NewOperation } from '@holdfast/api/client/outbox'
import { type Identified, isSameMessage, refOf, targetFields } from '@holdfast/api/client/queued'
import { fileNames, plainFileName, plainMediaType } from '@holdfast/api/contract/file-name'
import { mediaTypeOf } from '@holdfast/api/contract/file-types'
import { replaceEqualDeep } from '@tanstack/react-query'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { shallow } from 'zustand/vanilla/shallow'
import type { SharedTable, TableState } from '../../lib/storage/shared-table.ts'
import type { Attachment } from '../uploads/file-upload.ts'
import { emptyDraft, isEmptyDraft, joinDrafts, type SavedDraft } from './draft.ts'
import type { OutboxFrame, StoredOperation, UnsentOperation } from './operation.ts'
import { withTurns } from './turns.ts'

/** Beyond this number, the composer takes only alarms and urgent messages. */
export const outboxOperationsMax = 2_000
/** An entry can follow its acknowledgement, above all at an edge node. */
const entryWaitMs = 1_000

export interface OutboxState extends Pick<TableState, 'isLoaded' | 'status'> {
  /** In the order of writing. */
  operations: readonly UnsentOperation[]
  /** Operations that have left the outbox, and are shown until their entries come. */
  stored: readonly UnsentOperation[]
  /** By place: a channel's ID, followed in a thread by its root. */
  drafts: Readonly<Record<string, SavedDraft>>
  attachments: Readonly<Record<string, Attachment>>
}

export type Details = Omit<StoredOperation, 'frame' | 'at'>
type Change<Frame = OutboxFrame> = Frame extends { seq: number }
  ? Omit<Frame, 'id' | 'channel' | 'seq'>
  : never
type Message = Identified & { channel: string }

function rowsOf<Row>(rows: TableState['rows'], kind: string): Record<string, Row> {
  const own = [...rows].filter(([key]) => key.startsWith(`${kind} `))
  return Object.fromEntries(own.map(([key, row]) => [key.slice(kind.length + 1), row as Row]))
}

/** Whatever is unchanged since `before` keeps its identity, so that it is not drawn again. */
function stateOf({ rows, isLoaded, status }: TableState, before?: OutboxState): Omit<OutboxState, 'stored'> {
  const attachments = rowsOf<Attachment>(rows, 'file')
  const operations = Object.values(rowsOf<StoredOperation>(rows, 'operation'))
    .sort((a, b) => (a.frame.id < b.frame.id ? -1 : 1))
    .map((operation) => {
      const own = (operation.files ?? []).flatMap((key) => attachments[key] ?? [])
      const text = own.find(({ failure }) => failure !== null)?.failure
      return { ...operation, attachments: own, ...(text && { failure: { code: 'upload', text } }) }
    })
  const known = new Map(before?.operations.map((each) => [each.frame.id, each]))
  const placed = withTurns(operations).map((each) => replaceEqualDeep(known.get(each.frame.id), each))
  return {
    operations: before && shallow(before.operations, placed) ? before.operations : placed,
    drafts: replaceEqualDeep(before?.drafts, rowsOf<SavedDraft>(rows, 'draft')),
    attachments: replaceEqualDeep(before?.attachments, attachments),
    ...{ isLoaded, status },
  }
}

export class Outbox {
  readonly person: string
  readonly store: StoreApi<OutboxState>
  /** Resolves when the first attempt to read the stored outbox is over. */
  readonly loaded: Promise<void>
  /** When the user last acted in this tab, by `performance.now()`. */
  actedAt = 0
  readonly #table: SharedTable
  #isConnected = false
  /** Later than every queued operation, also if the clock was set back since. */
  readonly #now = () => Math.max(Date.now(), (this.state.operations.at(-1)?.at ?? 0) + 1)
  readonly nextId: () => string = createMessageIds({
    now: this.#now,
    random: (bytes) => void crypto.getRandomValues(bytes),
  })

  constructor(person: string, table: SharedTable) {
    this.person = person
    this.#table = table
    // The keys of all other rows are unique.
    table.merge = (stored, own) =>
      'text' in stored ? joinDrafts(stored as SavedDraft, own as SavedDraft | null) : own
    this.store = createStore<OutboxState>(() => ({ ...stateOf(table.store.getState()), stored: [] }))
    const { promise, resolve } = Promise.withResolvers<void>()
    this.loaded = promise
    table.store.subscribe((next, before) => {
      const { isLoaded, status } = next
      const changed = next.rows === before.rows ? { isLoaded, status } : stateOf(next, this.state)
      const { operations } = this.state
      if (!shallow(this.state, { ...this.state, ...changed })) this.store.setState(changed)
      if (!this.#isConnected && operations !== this.state.operations) this.#keepSent(operations)
      if (isLoaded) resolve()
    })
  }

  get state(): OutboxState {
    return this.store.getState()
  }

  find(id: string): UnsentOperation | undefined {
    return this.state.operations.find(({ frame }) => frame.id === id)
  }

  add(operation: NewOperation<OutboxFrame> & { id?: string }, details: Details = {}): void {
    const id = operation.id ?? this.nextId()
    this.actedAt = performance.now()
    this.#table.set(`operation ${id}`, { frame: { ...operation, id }, at: this.#now(), ...details })
  }

  /** Queues an operation on a stored or queued message. */
  change(message: Message, change: Change, details: Details = {}): void {
    const { channel, from, id } = message
    const operation = { ...change, channel, ...targetFields(refOf(message)) }
    this.add(operation, { target: { from, id }, ...details })
  }

  /**
   * Replaces the text of a message and of its queued edits. An unsent message leaves with the new text. The edit still follows it,
   * in case the node has the earlier text already.
   */
  edit(message: Message, edit: Omit<Extract<Change, { t: 'edit' }>, 't'>, details?: Details): void {
    for (const { frame } of this.#editsOf(message)) this.remove(frame.id)
    const unsent = message.from === this.person ? this.find(message.id) : undefined
    const isUnsent = unsent?.frame.t === 'send' && !unsent.isAtSite && !unsent.frame.forward
    if (isUnsent) this.update(message.id, { frame: { ...unsent.frame, body: edit.body } as OutboxFrame })
    this.change(message, { t: 'edit', ...edit, ...(unsent && { seen: undefined }) }, isUnsent ? {} : details)
  }

  #editsOf(message: Identified): UnsentOperation[] {
    return this.state.operations.filter(
      ({ frame, target }) => frame.t === 'edit' && target !== undefined && isSameMessage(target, message),
    )
  }

  /** Drops the queued edit of a message that a node has taken with that very text. */
  settleEdit(message: Identified & { body: string }): void {
    for (const { frame } of this.#editsOf(message))
      if (frame.queued && 'body' in frame && frame.body === message.body) this.remove(frame.id)
  }

  update(id: string, fields: Partial<StoredOperation>): void {
    this.#table.update(`operation ${id}`, fields)
  }

  /** Sends a failed operation again under its ID, so that the node cannot store it twice. */
  retry(id: string): void {
    this.actedAt = performance.now()
    for (const { key } of this.find(id)?.attachments ?? []) this.updateAttachment(key, { failure: null })
    const frame = this.find(id)?.frame
    // The user has been told of the other edit.
    if (frame?.t === 'edit') this.update(id, { frame: { ...frame, seen: undefined } })
    this.update(id, { failure: undefined, delay: undefined, isSpooled: undefined, isAtSite: undefined })
  }

  /** Lets a message pass the files of earlier ones in its conversation. The texts between them go with it, in order. */
  letPass(id: string): void {
    this.actedAt = performance.now()
    const channel = this.find(id)?.frame.channel
    for (const { frame, attachments, turn } of this.state.operations) {
      const isBetween =
        frame.channel === channel && frame.id < id && turn === 'held' && attachments.length === 0
      if (frame.id === id || (isBetween && !frame.queued)) this.update(frame.id, { isPassing: true })
    }
  }

  /** Takes an operation and its attachments out of the outbox. */
  remove(id: string): void {
    const files = this.find(id)?.files ?? []
    if (this.find(id) !== undefined) this.#table.set(`operation ${id}`, null)
    for (const key of files) this.#table.set(`file ${key}`, null)
    const { stored } = this.state
    if (stored.some(({ frame }) => frame.id === id))
      this.store.setState({ stored: stored.filter(({ frame }) => frame.id !== id) })
  }

  /** Removes the operations that these entries show to be stored. */
  settle(entries: readonly (Identified & { body: string })[]): void {
    if (!this.state.isLoaded) void this.loaded.then(() => this.settle(entries))
    for (const entry of entries) {
      if (entry.from !== this.person) continue
      this.settleEdit(entry)
      this.remove(entry.id)
    }
  }

  /** Removes an acknowledged operation, and keeps showing it until its entry settles it. */
  markStored(id: string): void {
    const operation = this.find(id)
    if (operation === undefined) return
    this.remove(id)
    this.#showStored(operation)
  }

  /** Entries come only over a connection. Without one, a sent message would vanish from the screen as if it were lost. */
  setConnected(isConnected: boolean): void {
    this.#isConnected = isConnected
    for (const { frame } of this.state.stored) this.#awaitEntry(frame.id)
  }

  #showStored(operation: UnsentOperation): void {
    this.store.setState({ stored: [...this.state.stored, { ...operation, turn: 'stored' }] })
    this.#awaitEntry(operation.frame.id)
  }

  #awaitEntry(id: string): void {
    if (this.#isConnected) setTimeout(() => this.#isConnected && this.remove(id), entryWaitMs)
  }

  /** Keeps showing the messages that another tab has sent. It replaces a withdrawn one with a deletion. */
  #keepSent(before: readonly UnsentOperation[]): void {
    const known = new Set(
      this.state.operations.flatMap(({ frame }) => [frame.id, frame.t === 'delete' && frame.queued?.id]),
    )
    for (const each of before)
      if (each.frame.t === 'send' && each.turn !== 'failed' && !known.has(each.frame.id))
        this.#showStored(each)
  }

  /** Gives up a message, with the changes to it. Its replies stay, as ordinary messages. */
  withdraw(id: string): void {
    const message = this.find(id)
    if (message === undefined) return
    for (const { frame } of this.state.operations.filter((each) => each.frame.queued?.id === id)) {
      if (frame.t !== 'send') this.remove(frame.id)
      else this.update(frame.id, { frame: { ...frame, queued: undefined, threadOnly: undefined } })
    }
    this.remove(id)
    // Its acknowledgement may have been lost, so only the node knows whether it has the message.
    if (message.frame.t === 'send' && message.turn !== 'failed')
      this.change(
        { channel: message.frame.channel, from: this.person, id },
        { t: 'delete' },
        { isAutomatic: true },
      )
  }

  draft(place: string): SavedDraft {
    return this.state.drafts[place] ?? emptyDraft
  }

  /** The attachments that a change drops belong to the caller. */
  changeDraft(place: string, change: Partial<SavedDraft>): void {
    const draft = { ...this.draft(place), ...change }
    this.#table.set(`draft ${place}`, isEmptyDraft(draft) ? null : draft)
  }

  /** @returns the key by which a draft or message must name the file in the same task */
  attach(content: File): string {
    const key = this.nextId()
    const name = plainFileName(content.name)
    const type = mediaTypeOf(name, plainMediaType(content.type))
    const progress = { isPaused: false, failure: null, metadata: null, begun: null, id: null }
    this.#table.setContent(`file ${key}`, content)
    this.#table.set(`file ${key}`, { key, name, type, size: content.size, ...progress } satisfies Attachment)
    return key
  }

  attachToDraft(place: string, files: readonly File[]): void {
    const added = files.map((file) => this.attach(file))
    this.changeDraft(place, { files: [...(this.draft(place).files ?? []), ...added] })
  }

  updateAttachment(key: string, fields: Partial<Attachment>): void {
    this.#table.update(`file ${key}`, fields)
  }

  /** Takes a file out of its draft or message. A message that was only this file goes with it. */
  detach(key: string): void {
    for (const [place, { files }] of Object.entries(this.state.drafts))
      if (files?.includes(key)) this.changeDraft(place, { files: files.filter((each) => each !== key) })
    const message = this.state.operations.find(({ files }) => files?.includes(key))
    if (message?.frame.t === 'send') {
      const { frame, attachments } = message
      const left = attachments.filter((each) => each.key !== key)
      const body = frame.body === fileNames(attachments) ? fileNames(left) : frame.body
      if (body === '') this.withdraw(frame.id)
      else this.update(frame.id, { frame: { ...frame, body }, files: left.map((each) => each.key) })
    }
    this.#table.set(`file ${key}`, null)
  }

  /** Saves this tab's changes, and reads what other tabs have saved about an attachment. */
  refreshAttachment(key: string): Promise<void> {
    return this.#table.refresh(`file ${key}`)
  }

  contentSettled(key: string): Promise<void> {
    return this.#table.contentSettled(`file ${key}`)
  }

  /** @returns null if the browser does not have all of it */
  content(file: Pick<Attachment, 'key' | 'size' | 'type'>): Promise<Blob | null> {
    return this.#table.content(`file ${file.key}`, file)
  }
}
