/** What is known of uploads that are not finished: one small file for each, beside what there is of its content. */
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { atomicWriteFile, ensureDir } from '../../../platform/files.ts'

const ending = '.json'
const uploadSchema = z.object({
  id: z.string(),
  personId: z.string(),
  size: z.int().min(0),
  name: z.string(),
  type: z.string(),
  /** Id of a file that is a small picture of this one. */
  preview: z.string().optional(),
  /** Milliseconds since 1970 by this node's clock; until then it can be continued. */
  expiresAt: z.int(),
})
export type Upload = z.output<typeof uploadSchema>

export class UploadRecords {
  readonly folder: string
  readonly #uploads = new Map<string, Upload>()

  constructor(folder: string) {
    this.folder = folder
  }

  /** Reads those that an earlier process left. */
  async load(): Promise<void> {
    await ensureDir(this.folder)
    for (const name of await readdir(this.folder)) {
      // What `renew` had not finished.
      if (name.startsWith('.')) await rm(join(this.folder, name), { force: true })
      if (!name.endsWith(ending)) continue
      const text = await readFile(join(this.folder, name), 'utf8')
      const upload = uploadSchema.safeParse(parsed(text)).data
      if (upload !== undefined) this.#uploads.set(upload.id, upload)
      else await rm(join(this.folder, name))
    }
  }

  get(id: string): Upload | undefined {
    return this.#uploads.get(id)
  }

  all(): Upload[] {
    return [...this.#uploads.values()]
  }

  /** Bytes that were announced and are still to come: for uploads of this person, and of everybody else. */
  async promised(personId: string): Promise<{ own: number; others: number }> {
    const promised = { own: 0, others: 0 }
    for (const { id, personId: by, size } of this.all()) {
      // A whole one lies among the files.
      const there = await stat(join(this.folder, id)).catch(() => ({ size }))
      promised[by === personId ? 'own' : 'others'] += Math.max(0, size - there.size)
    }
    return promised
  }

  /** Not flushed, which would cost a small file more than its content: after a power cut a new upload begins again. */
  async add(upload: Upload): Promise<void> {
    await writeFile(this.#path(upload.id), JSON.stringify(upload), { mode: 0o600 })
    this.#uploads.set(upload.id, upload)
  }

  /** Replaces a record as a whole: hours of content may hang on it by now. */
  async renew(upload: Upload): Promise<void> {
    this.#uploads.set(upload.id, upload)
    await atomicWriteFile(this.#path(upload.id), JSON.stringify(upload))
  }

  /** Counts an upload that comes at once, until the end of what is returned. */
  hold(upload: Upload): Disposable {
    this.#uploads.set(upload.id, upload)
    return { [Symbol.dispose]: () => void this.#uploads.delete(upload.id) }
  }

  async remove(id: string): Promise<void> {
    this.#uploads.delete(id)
    await rm(this.#path(id), { force: true })
  }

  readonly #path = (id: string): string => join(this.folder, id + ending)
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}
