/**
 * Gives the outbox's due operations to this tab's connection, and notes what becomes of them. Every tab does so, because an elected
 * one could be frozen or disconnected. The node stores an ID once.
 */
import { type Client, ConnectionStoppedError } from '@holdfast/api/client'
import type { Refusal } from '@holdfast/api/client/errors'
import { hasEnded, type PendingFrame } from '@holdfast/api/client/queued'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import { messageOf } from '../../lib/text/error-text.ts'
import { renderNodeText } from '../../lib/text/node-text.ts'
import { isUrgent, type OutboxFrame, type UnsentOperation } from './operation.ts'
import type { Outbox } from './outbox.ts'

/** Another tab gets this long to send what was written in it. */
const takeOverMs = 3_000

export type SenderClient = Pick<Client, 'on' | 'perform' | 'state' | 'branch'>

/** An edit changes the text of an unsent message, and a failover the IDs of its files. */
const contentOf = ({ frame, attachments }: UnsentOperation): string =>
  [...attachments.map(({ id }) => id), 'body' in frame && frame.body].join()

export class Sender {
  readonly #client: SenderClient
  readonly #outbox: Outbox
  /** The operations that the client has, by ID. */
  readonly #given = new Map<string, { content: string; cancel: AbortController }>()
  /** Messages whose files were uploaded again after the node had dropped them. */
  readonly #reuploaded = new Set<string>()
  /** The node's timeline, and since when this tab has known it. */
  #branch: { id: string | null; since: number } = { id: null, since: Number.POSITIVE_INFINITY }
  #connectedAt = 0
  #takeOver: ReturnType<typeof setTimeout> | undefined
  #isStopped = false

  constructor(client: SenderClient, outbox: Outbox) {
    this.#client = client
    this.#outbox = outbox
  }

  /** @returns the function that stops it */
  start(): () => void {
    const client = this.#client
    const outbox = this.#outbox
    // An action is often several changes.
    const look = () => queueMicrotask(() => this.#look())
    const endings = [
      outbox.store.subscribe(look),
      client.on('state', () => {
        this.#connectedAt = performance.now()
        outbox.setConnected(client.state === 'live' || client.state === 'read-only')
        look()
      }),
      client.on('entry', (entry) => outbox.settle([entry])),
      client.on('pending', (frame) => this.#queuedAtSite(frame)),
    ]
    look()
    return () => {
      this.#isStopped = true
      clearTimeout(this.#takeOver)
      for (const end of endings) end()
    }
  }

  #look(isTakingOver = false): void {
    if (this.#isStopped) return
    const { operations, isLoaded } = this.#outbox.state
    for (const [id, { content, cancel }] of this.#given) {
      const operation = this.#outbox.find(id)
      if (operation && operation.turn !== 'failed' && contentOf(operation) === content) continue
      this.#given.delete(id)
      cancel.abort()
    }
    if (!['syncing', 'live', 'read-only'].includes(this.#client.state)) return
    if (this.#client.branch !== this.#branch.id) this.#branch = { id: this.#client.branch, since: Date.now() }
    // Earlier operations may still be in the store.
    const due = operations.filter(
      (each) => each.turn === 'due' && !this.#given.has(each.frame.id) && (isLoaded || isUrgent(each)),
    )
    const isOwn = performance.now() - Math.max(this.#outbox.actedAt, this.#connectedAt) < takeOverMs
    if (isTakingOver || isOwn || due.some(({ at }) => Date.now() - at >= takeOverMs))
      for (const operation of due) void this.#submit(operation)
    else if (due.length > 0)
      this.#takeOver ??= setTimeout(() => {
        this.#takeOver = undefined
        this.#look(true)
      }, takeOverMs)
  }

  #frameOf({ frame, at, target, attachments }: UnsentOperation): OutboxFrame {
    const files = attachments.flatMap(({ id }) => id ?? [])
    const whole = files.length === 0 ? frame : { ...frame, files }
    // A sequence number holds only on the timeline on which the user saw it.
    if (target === undefined || at >= this.#branch.since) return whole
    return { ...whole, queued: target, ...(frame.t === 'send' ? { reply: undefined } : { seq: 0 }) }
  }

  async #submit(operation: UnsentOperation): Promise<void> {
    const outbox = this.#outbox
    const { id } = operation.frame
    const cancel = new AbortController()
    this.#given.set(id, { content: contentOf(operation), cancel })
    const onDelayed = ({ message, text, spooled }: Refusal) => {
      const fields = { delay: renderNodeText(text ?? message), isSpooled: spooled === true }
      const known = outbox.find(id)
      if (known?.delay !== fields.delay || known.isSpooled !== fields.isSpooled) outbox.update(id, fields)
    }
    try {
      const options = { id, signal: cancel.signal, onDelayed }
      const { duplicate } = await this.#client.perform(this.#frameOf(operation), options)
      if (duplicate) outbox.remove(id)
      else outbox.markStored(id)
    } catch (error) {
      // The session has ended, not the operation: it stays queued for the next sign-in.
      if (!(error instanceof ConnectionStoppedError || cancel.signal.aborted)) this.#refused(operation, error)
    }
    if (this.#given.get(id)?.cancel === cancel && this.#client.state !== 'stopped') this.#given.delete(id)
  }

  #refused({ frame, attachments, isAutomatic, target }: UnsentOperation, error: unknown): void {
    const outbox = this.#outbox
    const { id } = frame
    const code = error instanceof HoldfastError ? error.code : 'internal'
    const isWithdrawn = error instanceof Error && error.message === withdrawnText
    if (isAutomatic || isWithdrawn || (frame.t === 'delete' && code === 'not-found')) outbox.remove(id)
    else if (code === 'not-found' && attachments.length > 0 && !this.#reuploaded.has(id)) {
      // The node drops a file that no message has claimed for a day.
      this.#reuploaded.add(id)
      for (const { key } of attachments) outbox.updateAttachment(key, { id: null, begun: null })
    } else {
      this.#reuploaded.delete(id)
      const failure = { code, text: messageOf(error) }
      // A change that an edge node had queued has left the outbox, and the core has refused it since.
      if (outbox.find(id) === undefined && frame.t !== 'send') outbox.add(frame, { target, failure })
      else outbox.update(id, { failure })
    }
  }

  #queuedAtSite(pending: PendingFrame): void {
    const operation = pending.from === this.#outbox.person ? this.#outbox.find(pending.id) : undefined
    if (operation === undefined) return
    this.#outbox.settleEdit(pending)
    // A message stays, so that it is shown without a connection too. The node lists a refused one as undelivered.
    if (operation.frame.t === 'send' && !hasEnded(pending)) {
      if (!operation.isAtSite) this.#outbox.update(pending.id, { isAtSite: true })
      return
    }
    // The client keeps it for its signature and its answer.
    this.#given.delete(pending.id)
    this.#outbox.remove(pending.id)
  }
}
