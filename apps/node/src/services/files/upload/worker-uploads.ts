/**
 * Uploads from the main process to the worker process that runs the files service: mail attachments, and the queued files of edge
 * nodes. Each call has its own connection to a Unix socket. A process that can open it can also read the node's keys, so the worker
 * trusts the caller that a request names.
 *
 * 1. The main process sends the request as a line of JSON, and then any content until it half-closes the connection.
 * 2. The worker answers with a line of JSON.
 */
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import type { Caller } from '@holdfast/api/contract/calls'
import { type ErrorCode, errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import * as z from 'zod'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import { socketFolder } from '../../../log/worker/protocol.ts'
import { FileCall } from '../site/link-calls.ts'
import type { FileUploads, WantedUpload } from './file-uploads.ts'

/** Longer than the malware scanner's timeout. */
const idleMs = 5 * 60_000

export type Uploads = Pick<FileUploads, 'begin' | 'resume' | 'append' | 'drop'>

type Request =
  | { t: 'begin'; wanted: WantedUpload; caller: Caller }
  | { t: 'resume'; wanted: WantedUpload & { id: string }; caller: Caller }
  | { t: 'append'; id: string; from: number; caller: Caller }
  | { t: 'drop'; id: string }
type Result<T extends keyof Uploads> = Awaited<ReturnType<Uploads[T]>>

/** Both processes run the same version. */
const requestSchema = z.custom<Request>()
const replySchema = z.object({
  result: z.unknown().optional(),
  error: z
    .object({
      code: z.enum(Object.keys(errorStatus) as ErrorCode[]),
      message: z.string(),
      text: optionalNodeText,
    })
    .optional(),
})

const socketOf = (dataDir: string): string => join(socketFolder(dataDir), 'upload.sock')

/** The main process's end. Its calls throw `busy` while the worker is down. */
export function workerUploads(dataDir: string): Uploads {
  async function ask<R extends Request>(request: R, content = Readable.from([])): Promise<Result<R['t']>> {
    const socket = connect(socketOf(dataDir)).on('error', () => {})
    socket.setTimeout(idleMs, () => socket.destroy())
    using call = new FileCall(socket)
    socket.write(`${JSON.stringify(request)}\n`)
    content.on('error', () => socket.destroy()).pipe(socket)
    const reply = await call.receive(replySchema).catch(() => null)
    content.unpipe(socket)
    if (content.errored) throw content.errored
    if (reply === null)
      throw new HoldfastError('busy', 'The worker process for the files service does not answer.')
    if (reply.error) throw new HoldfastError(reply.error.code, reply.error.text ?? reply.error.message)
    return reply.result as Result<R['t']>
  }
  return {
    begin: (wanted, caller, content) => ask({ t: 'begin', wanted, caller }, content),
    resume: (wanted, caller) => ask({ t: 'resume', wanted, caller }),
    append: (id, from, content, caller) => ask({ t: 'append', id, from, caller }, content),
    drop: (id) => ask({ t: 'drop', id }),
  }
}

/** The worker's end. */
export function workerUploadsPart(
  { folder, logger }: Pick<Authority, 'folder' | 'logger'>,
  uploads: Uploads,
): Part {
  const sockets = new Set<Socket>()
  const server = createServer({ allowHalfOpen: true }, async (socket) => {
    sockets.add(socket.on('error', () => {}).once('close', () => sockets.delete(socket)))
    // Iterating over the socket itself would destroy it at the end of the content.
    const call = new FileCall(socket, socket.iterator({ destroyOnReturn: false }))
    const reply = await serve(call, uploads).then(
      (result) => ({ result }),
      (err: unknown) => {
        if (err instanceof HoldfastError)
          return { error: { code: err.code, message: err.message, text: err.text } }
        logger.error({ err }, 'an upload from the main process failed')
        return {
          error: { code: 'busy', message: 'The files service failed. Check the log of its worker process.' },
        }
      },
    )
    socket.write(`${JSON.stringify(reply)}\n`)
    call.end()
  })
  return {
    name: 'worker-uploads',
    async start() {
      rmSync(socketOf(folder.path), { force: true })
      await once(server.listen(socketOf(folder.path)), 'listening')
    },
    stop() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}

async function serve(call: FileCall, uploads: Uploads): Promise<unknown> {
  const request = await call.receive(requestSchema)
  const content = Readable.from(call.rest())
  switch (request?.t) {
    case 'begin':
      return await uploads.begin(request.wanted, request.caller, content)
    case 'resume':
      return await uploads.resume(request.wanted, request.caller)
    case 'append':
      return await uploads.append(request.id, request.from, content, request.caller)
    case 'drop':
      return await uploads.drop(request.id)
    default:
      throw new HoldfastError('bad-request', 'The upload request is not valid.')
  }
}
