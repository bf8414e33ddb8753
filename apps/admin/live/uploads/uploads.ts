/**
 * Uploads the outbox's attachments: oldest first and a few at a time.
 * A Web Lock gives each file to 1 tab. The tab that the user works in takes it over, because a hidden one may be frozen.
 */
import { passes } from '@holdfast/api/client/errors'
import { Speed } from '@holdfast/api/client/speed'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { t } from '@lingui/core/macro'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { signedOutCodes } from '../../lib/errors.ts'
import { messageOf } from '../../lib/text/error-text.ts'
import { renderNodeText } from '../../lib/text/node-text.ts'
import type { Outbox } from '../outbox/outbox.ts'
import { type Attachment, noProgress, type Progress, type SendFile, type SendOptions } from './file-upload.ts'

/** For each of 3 classes, so that none waits for another: messages that have a priority or may pass, other messages, and drafts. */
const uploadsAtOnce = 2
/** How often progress is shown. */
const progressMs = 250
/** After a failure that may pass, unless the connection returns sooner. */
const retryMs = 15_000

interface UploadsOptions {
  outbox: Outbox
  send: SendFile
  /** Has the node remove a file, or an upload that is not finished. */
  removeFile: (id: string) => void
}

const isDue = (file: Attachment | undefined): file is Attachment =>
  file?.id === null && file.failure === null && !file.isPaused

/** Whether the file itself is at fault, and not the network, the session or a busy node. */
function isFinal(error: Error): boolean {
  const cause = error instanceof HoldfastError ? error : error.cause
  return cause instanceof HoldfastError
    ? !passes(cause) && !signedOutCodes.has(cause.code)
    : cause === undefined
}

export class Uploads {
  /** By the attachment's key. */
  readonly progress: StoreApi<Readonly<Record<string, Progress>>> = createStore(() => ({}))
  readonly #o: UploadsOptions
  readonly #running = new Map<string, AbortController>()
  /** The files that this tab is sending, and not only waiting for. */
  readonly #sending = new Set<string>()
  /** The files that wait for their next attempt. */
  readonly #resting = new Map<string, ReturnType<typeof setTimeout>>()
  #isStopped = true

  constructor(options: UploadsOptions) {
    this.#o = options
  }

  /** @returns the function that stops it. Nothing is lost: the node keeps what it has, and the outbox the rest. */
  start(): () => void {
    this.#isStopped = false
    const unsubscribe = this.#o.outbox.store.subscribe(({ attachments, operations }, before) => {
      if (attachments !== before.attachments || operations !== before.operations) this.#pump()
    })
    this.#pump()
    return () => {
      this.#isStopped = true
      unsubscribe()
      this.resume()
    }
  }

  /** Ends the wait for the next attempt. */
  retry(): void {
    for (const timer of this.#resting.values()) clearTimeout(timer)
    this.#resting.clear()
    this.#pump()
  }

  /** After a reconnect: restarts running uploads at the node's offset, because they may be in a backoff or on a dead connection. */
  resume(): void {
    for (const key of [...this.#running.keys()]) this.#halt(key, 'paused')
    this.retry()
  }

  /** Takes over the uploads of other tabs. */
  takeOver(): void {
    for (const key of [...this.#running.keys()]) {
      if (this.#sending.has(key)) continue
      this.#halt(key)
      void this.#run(key, true)
    }
  }

  /** After a failover: uploads again what was sent to the lost node, which may have the only copy. */
  restartFrom(node: string): void {
    for (const { key, begun, id } of Object.values(this.#o.outbox.state.attachments)) {
      if (begun === null ? id === null : begun.address.startsWith(`${node}/`)) this.#restart(key, 'paused')
    }
  }

  /** Sends an image again, as it is or without its metadata. */
  keepMetadata(file: Attachment, keeps: boolean): void {
    this.takeBack([file])
    this.#restart(file.key, undefined, { metadata: keeps ? 'kept' : 'removed' })
  }

  /** Has the node remove what it has of these files, which would otherwise count for a day against the user's quota. */
  takeBack(files: readonly Attachment[]): void {
    for (const { key, id, begun } of files) {
      // One that runs is removed when it is stopped; a whole one takes its preview along.
      const address = this.#sending.has(key) ? undefined : begun?.address
      const ids = id === null ? [address?.split('/').at(-1), begun?.preview] : [id]
      for (const each of ids) if (each !== undefined) this.#o.removeFile(each)
    }
  }

  #restart(key: string, reason?: 'paused', fields?: Partial<Attachment>): void {
    this.#halt(key, reason)
    clearTimeout(this.#resting.get(key))
    this.#resting.delete(key)
    this.#show(key, { sent: 0, rate: null })
    this.#o.outbox.updateAttachment(key, { ...fields, id: null, begun: null, failure: null })
    this.#pump()
  }

  #pump(): void {
    const { attachments, operations } = this.#o.outbox.state
    for (const key of [...this.#running.keys()])
      if (!isDue(attachments[key])) this.#halt(key, key in attachments ? 'paused' : undefined)
    const shown = Object.entries(this.progress.getState())
    const gone = shown.filter(([key]) => !(key in attachments))
    for (const [, { picture }] of gone) if (picture !== null) URL.revokeObjectURL(picture)
    if (gone.length > 0)
      this.progress.setState(Object.fromEntries(shown.filter(([key]) => key in attachments)), true)
    if (this.#isStopped) return
    const awaited = operations.filter(({ turn }) => turn !== 'failed')
    const filesOf = (isFirst: boolean) =>
      awaited.flatMap(({ frame, isPassing = false, attachments }) =>
        ('priority' in frame || isPassing) === isFirst ? attachments : [],
      )
    const [urgent, queued] = [filesOf(true), filesOf(false)]
    const keys = new Set([...urgent, ...queued].map(({ key }) => key))
    for (const files of [urgent, queued, Object.values(attachments).filter(({ key }) => !keys.has(key))]) {
      const due = files.filter((file) => isDue(file) && !this.#resting.has(file.key))
      for (const { key } of due.slice(0, uploadsAtOnce)) if (!this.#running.has(key)) void this.#run(key)
    }
  }

  async #run(key: string, steal = false): Promise<void> {
    const { outbox } = this.#o
    const running = new AbortController()
    const { signal } = running
    this.#running.set(key, running)
    await outbox.contentSettled(key)
    if (!signal.aborted)
      await navigator.locks
        .request(`holdfast-upload ${key}`, steal ? { steal } : { signal }, async () => {
          // The tab that had the lock may have finished it.
          await outbox.refreshAttachment(key)
          await this.#upload(key, signal)
          await outbox.refreshAttachment(key)
        })
        // Another tab has taken it over.
        .catch(() => running.abort('paused'))
    if (this.#running.get(key) === running) this.#halt(key, 'paused')
    this.#pump()
  }

  async #upload(key: string, signal: AbortSignal): Promise<void> {
    const { outbox, send } = this.#o
    const file = outbox.state.attachments[key]
    if (signal.aborted || !isDue(file)) return
    this.#sending.add(key)
    const update = (fields: Partial<Attachment>) => signal.aborted || outbox.updateAttachment(key, fields)
    const show = (fields: Partial<Progress>) => signal.aborted || this.#show(key, fields)
    const { name, type, size, metadata, begun } = file
    let speed = new Speed()
    let shownAt = 0
    const options: SendOptions = {
      ...{ name, type, begun, signal, keepsMetadata: metadata === 'kept' },
      onFound: ({ hasMetadata, picture }) => {
        if (hasMetadata && metadata === null) update({ metadata: 'removed' })
        if (picture !== null && !this.progress.getState()[key]?.picture)
          show({ picture: URL.createObjectURL(picture) })
      },
      onBegun: (next) => update({ begun: next }),
      onProgress: (sent) => {
        const now = performance.now()
        if (now - shownAt < progressMs) return
        shownAt = now
        show({ sent, rate: speed.at(sent, now), ...(sent > 0 && sent < size && { delay: null }) })
      },
      // The time until it goes on says nothing of the line.
      onBreak: (reason, refusal) => {
        speed = new Speed()
        show({ rate: null, delay: reason === undefined ? null : renderNodeText(refusal?.text ?? reason) })
      },
    }
    show({ delay: null })
    try {
      const content = await outbox.content(file)
      if (content === null) update({ failure: t`The browser no longer has this file. Attach it again.` })
      else update({ id: await send(content, options) })
    } catch (error) {
      if (signal.aborted) return
      show({ rate: null })
      if (error instanceof Error && isFinal(error)) update({ failure: messageOf(error) })
      else {
        show({ delay: messageOf(error) })
        this.#resting.set(
          key,
          setTimeout(() => this.retry(), retryMs),
        )
      }
    }
  }

  /** Stops an upload that runs; without a reason the node forgets it. */
  #halt(key: string, reason?: 'paused'): void {
    this.#running.get(key)?.abort(reason)
    this.#running.delete(key)
    this.#sending.delete(key)
  }

  #show(key: string, fields: Partial<Progress>): void {
    this.progress.setState((all) => ({ [key]: { ...(all[key] ?? noProgress), ...fields } }))
  }
}
