/**
 * Backups as files. A download that broke off goes on where it ended: one range of bytes (RFC 9110, section 14), under the
 * condition that the file is still the same.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { lengthOfAll, readParts } from '../../services/operations/backup/backup-files.ts'
import { admitCaller } from '../api/trpc-context.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { notServed } from '../errors.ts'
import { httpBounds } from '../limits/bounds.ts'
import { decodePath } from '../request.ts'
import { answer, answerRefusal } from '../server/answers.ts'

export const downloadPrefix = '/backups/'

export interface Range {
  start: number
  /** Inclusive. */
  end: number
}

/** The range that a request asks for; null: the whole file; `none`: one that the file does not have. */
export function rangeOf(header: string | undefined, size: number): Range | null | 'none' {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(header?.trim() ?? '') ?? []
  if (first === undefined || last === undefined || (first === '' && last === '')) return null
  const start = first === '' ? Math.max(0, size - Number(last)) : Number(first)
  const end = first === '' || last === '' ? size - 1 : Math.min(Number(last), size - 1)
  if (first !== '' && last !== '' && Number(last) < Number(first)) return null
  return start > end ? 'none' : { start, end }
}

export class Downloads {
  readonly #dependencies: HttpDependencies
  readonly #running = new Map<ServerResponse, Caller>()

  constructor(dependencies: HttpDependencies) {
    this.#dependencies = dependencies
  }

  /** Cuts those whose session ended. */
  closeSessions(ended: (caller: Caller) => boolean): void {
    for (const [response, caller] of this.#running) if (ended(caller)) response.destroy()
  }

  async handle(request: IncomingMessage, response: ServerResponse, path: string): Promise<void> {
    try {
      const caller = await admitCaller(this.#dependencies, request, 'backups.download')
      if (this.#running.size >= httpBounds.downloads)
        throw new HoldfastError('busy', 'Too many backups are being downloaded; try again in a moment.')
      this.#running.set(response, caller)
      await this.#send(request, response, { caller, file: decodePath(path.slice(downloadPrefix.length)) })
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      answerRefusal(response, error)
    } finally {
      this.#running.delete(response)
    }
  }

  async #send(
    request: IncomingMessage,
    response: ServerResponse,
    { caller, file }: { caller: Caller; file: string },
  ): Promise<void> {
    const { backups } = this.#dependencies
    if (backups === undefined) throw notServed('backups')
    using backup = await backups.find(file)
    // The first part is the backup itself, the others are files of messages.
    const isAlone = new URLSearchParams(request.url?.split('?')[1]).get('files') === 'no'
    const parts = isAlone ? backup.parts.slice(0, 1) : backup.parts
    const size = lengthOfAll(parts)
    const etag = parts.length === 1 ? `"${backup.sha256}"` : `"${backup.sha256}-${size}"`
    const isSame = [undefined, etag].includes(request.headers['if-range']?.toString())
    const range = isSame ? rangeOf(request.headers.range, size) : null
    response.setHeader('Accept-Ranges', 'bytes')
    response.setHeader('ETag', etag)
    if (range === 'none') {
      response.setHeader('Content-Range', `bytes */${size}`)
      return answer(response, { status: 416, body: `The backup has ${size} bytes.\n` })
    }
    const { start, end } = range ?? { start: 0, end: size - 1 }
    response.statusCode = range === null ? 200 : 206
    if (range !== null) response.setHeader('Content-Range', `bytes ${start}-${end}/${size}`)
    response.setHeader('Content-Type', 'application/octet-stream')
    // Without a name here the last part of the address is it.
    response.setHeader('Content-Disposition', 'attachment')
    response.setHeader('Content-Length', end - start + 1)
    if (request.method === 'HEAD') return void response.end()
    try {
      await pipeline(
        readParts(parts, { start, end: end + 1, chunkBytes: httpBounds.downloadChunkBytes }),
        response,
      )
    } catch {
      // The client went away, or the disk failed: this connection carries no whole answer.
      response.destroy()
      return
    }
    if (end === size - 1) await backups.downloaded(backup, caller)
  }
}
