/** A file that takes 1 upload at a time. A new upload replaces the previous one, and an interrupted one resumes, also after a restart. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { UploadReceiver } from '@holdfast/api/contract/upload-receiver'
import { appendPart, bytesOf } from './partial-file.ts'
import { newId } from './random.ts'

export interface UploadSlotOptions {
  file: string
  /** What the file is, for people: "backup". */
  what: string
  /** Called just before each change of the file. It throws to refuse the change. */
  beforeChange: () => void
}

export class UploadSlot implements UploadReceiver {
  readonly #o: UploadSlotOptions
  /** Holds the ID of the current upload, which ends with its size. */
  readonly #idFile: string
  /** Changes run one after another, so that a part cannot land in the file of the next upload. */
  #queue: Promise<unknown> = Promise.resolve()

  constructor(options: UploadSlotOptions) {
    this.#o = options
    this.#idFile = `${options.file}.id`
  }

  begin(size: number): Promise<string> {
    return this.#inTurn(async () => {
      this.#o.beforeChange()
      this.clear()
      const id = `${newId('up')}.${size}`
      mkdirSync(dirname(this.#idFile), { recursive: true, mode: 0o700 })
      writeFileSync(this.#idFile, id, { mode: 0o600 })
      return id
    })
  }

  progress(id: string): Promise<{ offset: number; size: number }> {
    return this.#inTurn(async () => {
      this.#demandCurrent(id)
      return { offset: bytesOf(this.#o.file), size: Number(id.split('.').at(-1)) }
    })
  }

  append(id: string, offset: number, bytes: Uint8Array): Promise<void> {
    return this.#inTurn(async () => {
      const { file, what, beforeChange } = this.#o
      this.#demandCurrent(id)
      beforeChange()
      await appendPart(file, { offset, bytes, what })
    })
  }

  cancel(id: string): Promise<void> {
    return this.#inTurn(async () => {
      this.#demandCurrent(id)
      this.#o.beforeChange()
      this.clear()
    })
  }

  /** Deletes the file, and ends its upload. */
  clear(): void {
    for (const path of [this.#idFile, this.#o.file]) rmSync(path, { force: true })
  }

  #demandCurrent(id: string): void {
    if (bytesOf(this.#idFile) > 0 && readFileSync(this.#idFile, 'utf8') === id) return
    throw new HoldfastError(
      'not-found',
      `This upload was replaced by another one, or was begun at another node. Upload the ${this.#o.what} again.`,
    )
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work)
    this.#queue = result.catch(() => {})
    return result
  }
}
