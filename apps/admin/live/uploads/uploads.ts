/**
 * Files on their way to the node, by place: a channel, whose next message gets them, or a message that waits for them.
 * They are uploaded in the order in which they were attached, a few at a time. A page that is loaded again goes on with them.
 */

import { Speed } from '@holdfast/api/client/speed'
import { plainFileName, plainMediaType } from '@holdfast/api/contract/file-name'
import { mediaTypeOf } from '@holdfast/api/contract/file-types'
import type { FileView } from '@holdfast/api/contract/files'
import { t } from '@lingui/core/macro'
import { messageOf } from '../../lib/text/error-text.ts'
import { renderNodeText } from '../../lib/text/node-text.ts'
import { type FileUpload, type SendFile, type SendOptions, viewOf } from './file-upload.ts'
import type { KeptUpload, UploadShelf } from './upload-shelf.ts'

/** More would share the same line, and the first would be there later. */
const uploadsAtOnce = 3
/** The files of a high-priority message may exceed that, so that large uploads do not block them. */
const priorityUploadsAtOnce = uploadsAtOnce + 1
/** How often progress is shown. */
const progressMs = 250

/** For a place without any: always the same, so that nothing draws again for it. */
const noUploads: readonly FileUpload[] = []
const notRunning = { sent: 0, rate: null, isPaused: false, delay: null, failure: null, picture: null }

type Shelf = Pick<UploadShelf, 'open' | 'close' | 'load' | 'content' | 'keep' | 'drop'>

export class Uploads {
  readonly #send: SendFile
  readonly #shelf: Shelf
  readonly #removeFile: (id: string) => void
  readonly #listeners = new Set<() => void>()
  readonly #running = new Map<number, AbortController>()
  readonly #prioritySlots = new Set<string>()
  #byDestination: ReadonlyMap<string, readonly FileUpload[]> = new Map()
  #nextKey = Date.now()
  #restored: Promise<void> | null = null
  #isStopped = true

  /** @param removeFile has the node remove a file, or an upload that is not finished */
  constructor(send: SendFile, shelf: Shelf, removeFile: (id: string) => void) {
    this.#removeFile = removeFile
    this.#send = send
    this.#shelf = shelf
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Goes on with what this tab has not finished, until `stop`. */
  start(): void {
    this.#isStopped = false
    this.#shelf.open()
    this.#restored ??= this.#restore()
    this.#pump()
  }

  /** Nothing is lost: the node keeps what it has, and the browser the rest. */
  stop(): void {
    this.#isStopped = true
    for (const running of this.#running.values()) running.abort('paused')
    this.#running.clear()
    this.#shelf.close()
  }

  at(place: string): readonly FileUpload[] {
    return this.#byDestination.get(place) ?? noUploads
  }

  /** The places that have files. */
  get destinations(): string[] {
    return [...this.#byDestination.keys()]
  }

  add(place: string, files: readonly File[]): void {
    const added = files.map((content): FileUpload => {
      const name = plainFileName(content.name)
      const about = { name, type: mediaTypeOf(name, plainMediaType(content.type)) }
      const key = this.#nextKey
      this.#nextKey += 1
      const file = {
        ...notRunning,
        ...about,
        key,
        size: content.size,
        photoPlace: null,
        begun: null,
        id: null,
      }
      this.#shelf.keep(keptOf(place, file), content)
      return file
    })
    this.#set(place, [...this.at(place), ...added])
    this.#pump()
  }

  remove(place: string, key: number): void {
    const files = this.at(place)
    this.#takeBack(key)
    this.#forget(files.filter((file) => file.key === key))
    this.#set(
      place,
      files.filter((file) => file.key !== key),
    )
    this.#pump()
  }

  /** Tries again what has failed, at one place or at all. */
  retry(place?: string): void {
    for (const [each, files] of this.#byDestination)
      if (place === undefined || each === place)
        for (const { key, failure } of files) if (failure !== null) this.#change(key, { failure: null })
    this.#pump()
  }

  /** After a reconnect: restarts running uploads at the node's offset, because they may be in a backoff or on a dead connection. */
  resume(): void {
    for (const key of [...this.#running.keys()]) this.#halt(key, 'paused')
    this.retry()
  }

  /** After a failover: uploads again what was sent to the lost node, which may have the only copy. */
  restartFrom(node: string): void {
    for (const { key, begun, id } of [...this.#byDestination.values()].flat()) {
      if (begun === null ? id !== null : !begun.address.startsWith(`${node}/`)) continue
      this.#halt(key, 'paused')
      this.#change(key, { id: null, begun: null, sent: 0, rate: null, failure: null })
    }
    this.#pump()
  }

  /** Uploads the files of a place before all others. */
  prioritize(place: string): void {
    this.#prioritySlots.add(place)
    this.#pump()
  }

  pause(key: number, isPaused: boolean): void {
    if (isPaused) this.#halt(key, 'paused')
    this.#change(key, { isPaused, rate: null })
    this.#pump()
  }

  /** Sends a photo again, with the place where it was taken or without it. */
  keepPhotoPlace(key: number, keeps: boolean): void {
    this.#takeBack(key)
    this.#halt(key)
    const photoPlace = keeps ? 'kept' : 'removed'
    this.#change(key, { photoPlace, id: null, begun: null, sent: 0, rate: null, failure: null })
    this.#pump()
  }

  /** Hands the files of one place to another. @returns whether there were any */
  move(from: string, to: string): boolean {
    const files = this.at(from)
    if (files.length === 0) return false
    for (const file of files) this.#shelf.keep(keptOf(to, file))
    this.#set(from, [])
    this.#set(to, files)
    return true
  }

  /** Has the node remove what it has of the files at a place, which no message is to carry. */
  withdraw(place: string): void {
    for (const { key } of this.at(place)) this.#takeBack(key)
  }

  /** Gives up what is at a place. */
  drop(place: string): void {
    this.#prioritySlots.delete(place)
    this.#forget(this.at(place))
    this.#set(place, [])
    this.#pump()
  }

  /** The files of a place as soon as all of them are at the node. @throws Error when nothing is at the place any more */
  async arrived(place: string): Promise<FileView[]> {
    await this.#restored
    return new Promise((resolve, reject) => {
      const look = () => {
        const files = this.at(place)
        const views = files.map(viewOf).filter((view) => view !== null)
        if (views.length < files.length) return
        end()
        if (views.length > 0) resolve(views)
        else reject(new Error(t`The browser no longer has the files of this message. Attach them again.`))
      }
      const end = this.subscribe(look)
      look()
    })
  }

  async #restore(): Promise<void> {
    for (const { place, ...kept } of await this.#shelf.load())
      this.#set(place, [...this.at(place), { ...notRunning, ...kept }])
    this.#pump()
  }

  #pump(): void {
    if (this.#isStopped) return
    for (const place of this.#prioritySlots) this.#startDue(this.at(place), priorityUploadsAtOnce)
    this.#startDue([...this.#byDestination.values()].flat(), uploadsAtOnce)
  }

  #startDue(files: readonly FileUpload[], limit: number): void {
    for (const file of files) {
      if (this.#running.size >= limit) return
      const isDue = file.id === null && file.failure === null && !file.isPaused
      if (isDue && !this.#running.has(file.key)) void this.#run(file)
    }
  }

  async #run(file: FileUpload): Promise<void> {
    const { key, name, type, size, photoPlace, begun } = file
    const running = new AbortController()
    this.#running.set(key, running)
    const { signal } = running
    const change = (next: Partial<FileUpload>) => {
      if (!signal.aborted) this.#change(key, next)
    }
    change({ delay: null })
    let speed = new Speed()
    let shownAt = 0
    const options: SendOptions = {
      name,
      type,
      begun,
      signal,
      keepsPlace: photoPlace === 'kept',
      onFound: ({ hasPlace, picture }) =>
        change({
          photoPlace: hasPlace ? (photoPlace ?? 'removed') : null,
          picture: picture === null ? null : URL.createObjectURL(picture),
        }),
      onBegun: (next) => change({ begun: next }),
      onProgress: (sent) => {
        const now = performance.now()
        if (now - shownAt < progressMs) return
        shownAt = now
        change({ sent, rate: speed.at(sent, now), ...(sent > 0 && sent < size && { delay: null }) })
      },
      // The time until it goes on says nothing of the line.
      onBreak: (reason, refusal) => {
        speed = new Speed()
        change({ rate: null, delay: reason === undefined ? null : renderNodeText(refusal?.text ?? reason) })
      },
    }
    try {
      const content = await this.#shelf.content({ key, size, type })
      if (content === null) throw new Error(t`The browser no longer has this file. Attach it again.`)
      change({ id: await this.#send(content, options), sent: size, rate: null })
    } catch (error) {
      change({ failure: messageOf(error), rate: null })
    } finally {
      if (this.#running.get(key) === running) this.#running.delete(key)
      this.#pump()
    }
  }

  /** Otherwise it would count for a day against what the person may have. */
  #takeBack(key: number): void {
    const { id, begun } = [...this.#byDestination.values()].flat().find((file) => file.key === key) ?? {}
    // One that runs is removed when it is stopped; a whole one takes its preview along.
    const address = this.#running.has(key) ? undefined : begun?.address
    const ids = id == null ? [address?.split('/').at(-1), begun?.preview] : [id]
    for (const each of ids) if (each !== undefined) this.#removeFile(each)
  }

  /** Stops an upload that runs; without a reason the node forgets it. */
  #halt(key: number, reason?: 'paused'): void {
    this.#running.get(key)?.abort(reason)
    this.#running.delete(key)
  }

  #forget(files: readonly FileUpload[]): void {
    for (const { key, picture } of files) {
      this.#halt(key)
      this.#shelf.drop(key)
      if (picture !== null) URL.revokeObjectURL(picture)
    }
  }

  #change(key: number, change: Partial<FileUpload>): void {
    for (const [place, files] of this.#byDestination) {
      const known = files.find((file) => file.key === key)
      if (known === undefined) continue
      if (known.picture !== null && change.picture !== undefined) URL.revokeObjectURL(known.picture)
      const next = { ...known, ...change }
      if (['id', 'begun', 'photoPlace', 'isPaused'].some((fact) => fact in change))
        this.#shelf.keep(keptOf(place, next))
      this.#set(
        place,
        files.map((file) => (file === known ? next : file)),
      )
    }
  }

  #set(place: string, files: readonly FileUpload[]): void {
    const destinations = new Map(this.#byDestination)
    if (files.length > 0) destinations.set(place, files)
    else destinations.delete(place)
    this.#byDestination = destinations
    for (const listener of this.#listeners) listener()
  }
}

const keptOf = (place: string, file: FileUpload): KeptUpload => {
  const { key, name, type, size, photoPlace, isPaused, begun, id } = file
  return { place, key, name, type, size, photoPlace, isPaused, begun, id }
}
