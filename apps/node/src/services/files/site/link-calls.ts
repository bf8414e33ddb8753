/**
 * File transfers that an edge node makes on its own behalf, each on one stream of the link.
 *
 * 1. The edge node sends a request, as one line of JSON.
 * 2. The core sends a reply in the same way. For `get`, the content follows.
 * 3. For `put`, the edge node sends the content from the reply's offset on, and the core replies again when it has checked the file.
 */
import type { Duplex } from 'node:stream'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import { parseJson } from '../../../platform/parse-json.ts'

/** Holds the largest queued message with its proof. */
const maxLineBytes = 256 * 1024
export const downloadsPerReport = 500

const fileId = z.string().regex(/^f_[0-9a-z]{20}$/)

export const requestSchema = z.discriminatedUnion('t', [
  /** Downloads that the cache served. */
  z.object({
    t: z.literal('report'),
    downloads: z
      .array(z.object({ fileId, personId: z.string().max(40), at: z.int().min(0) }))
      .max(downloadsPerReport),
  }),
  z.object({ t: z.literal('get'), id: fileId, maxBytes: z.number() }),
  z.object({
    t: z.literal('put'),
    file: z.object({
      id: fileId,
      size: z.int().min(0),
      name: z.string().max(1024),
      type: z.string().max(255),
      preview: fileId.nullable(),
    }),
    /** The queued message that carries the file, as in a `say` frame. It authorizes the upload. */
    write: z.unknown(),
  }),
])
export type FileRequest = z.output<typeof requestSchema>

export const replySchema = z.object({
  /** `isFinal`: repeating the request cannot succeed. */
  refusal: z.object({ message: z.string(), isFinal: z.boolean() }).optional(),
  offset: z.int().min(0).optional(),
  size: z.int().min(0).optional(),
  digest: z.string().max(64).optional(),
})
export type FileReply = z.output<typeof replySchema>

export class FileCall implements Disposable {
  readonly #stream: Duplex
  readonly #chunks: AsyncIterator<Buffer>
  #unread: Buffer = Buffer.alloc(0)

  constructor(stream: Duplex, chunks: AsyncIterator<Buffer> = stream[Symbol.asyncIterator]()) {
    this.#stream = stream
    this.#chunks = chunks
  }

  send(line: FileRequest | FileReply): Promise<void> {
    return this.write(Buffer.from(`${JSON.stringify(line)}\n`))
  }

  /** Resolves when the link has taken the bytes. */
  write(bytes: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      const closed = () => reject(interrupted())
      this.#stream.once('close', closed).write(bytes, (error) => {
        this.#stream.off('close', closed)
        if (error) closed()
        else resolve()
      })
    })
  }

  /** @returns null if the line is not of this protocol */
  async receive<T>(schema: z.ZodType<T>): Promise<T | null> {
    while (!this.#unread.includes('\n')) {
      if (this.#unread.length > maxLineBytes) return null
      await this.#more()
    }
    const end = this.#unread.indexOf('\n')
    return schema.safeParse(parseJson(this.#take(end + 1).toString())).data ?? null
  }

  /** The next `bytes` bytes, in chunks that the caller owns. */
  async *content(bytes: number): AsyncGenerator<Buffer> {
    for (let left = bytes; left > 0;) {
      if (this.#unread.length === 0) await this.#more()
      const chunk = Buffer.from(this.#take(left))
      left -= chunk.length
      yield chunk
    }
  }

  /** Like `content`, until the stream ends or breaks. */
  async *rest(): AsyncGenerator<Buffer> {
    try {
      yield* this.content(Number.POSITIVE_INFINITY)
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
    }
  }

  /** Sends the last line, and keeps the stream until the other end has closed it. */
  end(line?: FileReply): void {
    if (line === undefined) this.#stream.end()
    else this.#stream.end(`${JSON.stringify(line)}\n`)
    const drain = async () => {
      while ((await this.#chunks.next()).done !== true);
    }
    drain().catch(() => {})
  }

  [Symbol.dispose](): void {
    this.#stream.destroy()
  }

  #take(bytes: number): Buffer {
    const taken = this.#unread.subarray(0, bytes)
    this.#unread = this.#unread.subarray(bytes)
    return taken
  }

  async #more(): Promise<void> {
    const next = await this.#chunks.next().catch(() => null)
    if (next === null || next.done === true) throw interrupted()
    this.#unread = Buffer.concat([this.#unread, next.value])
  }
}

const interrupted = () => new HoldfastError('busy', 'The transfer over the link was interrupted.')
