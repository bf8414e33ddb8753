/**
 * Requests that an edge node hands on to home within its line, as they came and with the credentials of their senders: home checks these,
 * and the edge is not believed. While the line is cut, the edge answers what can be read from its copy, and says of the rest that it has to wait.
 */
import {
  type ClientRequest,
  request as httpRequest,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http'
import type { Duplex, Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { answeredAtEdge } from '@holdfast/api/contract/policy'
import * as z from 'zod'
import type { SignedIn } from '../services/auth/site-sign-in.ts'
import { answerRaw } from './answers.ts'
import { apiPrefix } from './api.ts'
import { clientAddress } from './client-address.ts'
import { downloadPrefix } from './downloads.ts'
import { filesPrefix } from './file-transfers.ts'
import { hooksPrefix } from './hooks.ts'
import { putThrough } from './put-through.ts'
import { decodePath, onwardHeaders, pathOf } from './request.ts'
import { trpcPrefix } from './trpc-http.ts'

const signInPath = `${trpcPrefix}auth.login`
/** A request to sign in, and its answer, are far smaller. */
const signInBytes = 64 * 1024

export interface HomeRequestsOptions {
  /** A connection to home; null while the line is cut. @throws HoldfastError `busy` when it may carry no more for now */
  connect: (about: { from: string; isFile: boolean }) => Duplex | null
  /** Whether the line is there. */
  isOpen: () => boolean
  /** Tells when nothing comes from home, until what is returned is called. */
  whenSilent: (onSilence: () => void) => () => void
  /** Home has accepted somebody's password; their answer ends when this does. Null: nothing of it is kept here. */
  onSignIn: ((signedIn: SignedIn) => Promise<void>) | null
}

export class HomeRequests {
  readonly #o: HomeRequestsOptions
  readonly #uploading = new WeakSet<Duplex>()

  constructor(options: HomeRequestsOptions) {
    this.#o = options
  }

  /** Whether a request is handed on. Calls are answered here while the line is cut, if only to say so. */
  answers(path: string): boolean {
    // What this machine's own programs ask is about this node. Nothing else gets past home in one batch with it.
    if (path.startsWith(trpcPrefix))
      return this.#o.isOpen() && !proceduresOf(path).every((procedure) => procedure.startsWith('local.'))
    return [filesPrefix, downloadPrefix, apiPrefix, hooksPrefix].some((prefix) => path.startsWith(prefix))
  }

  /** Whether a file goes home over a connection. That may take long; home cuts it when nothing comes any more. */
  isUploading(socket: Duplex): boolean {
    return this.#uploading.has(socket)
  }

  /** Why a call is not carried out at an edge that is cut off; null: this edge can answer it. */
  refusalOf(path: string): HoldfastError | null {
    return proceduresOf(path).every((procedure) => answeredAtEdge.has(procedure)) ? null : cutOff()
  }

  /** @returns why home does not answer; null: the request is answered; undefined: it is to be answered here after all */
  async handOn(
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<HoldfastError | null | undefined> {
    const path = pathOf(request)
    const isKnownHere =
      request.method === 'GET' && path.startsWith(trpcPrefix) && this.refusalOf(path) === null
    let asked: ClientRequest
    try {
      asked = this.#ask(request)
    } catch (error) {
      if (error instanceof HoldfastError) return isKnownHere ? undefined : error
      throw error
    }
    const question = path === signInPath ? gather(request) : null
    response.once('close', () => {
      if (!response.writableFinished) asked.destroy()
    })
    const { socket } = request
    if (path.startsWith(filesPrefix)) this.#uploading.add(socket)
    const endWait = isKnownHere ? this.#o.whenSilent(() => asked.destroy()) : null
    const answer = await new Promise<IncomingMessage | null>((resolve) => {
      asked.once('response', resolve)
      asked.once('error', () => resolve(null))
      if (isKnownHere) asked.end()
      else request.pipe(asked)
    })
    endWait?.()
    this.#uploading.delete(socket)
    if (answer === null) return isKnownHere ? undefined : cutOff()
    const said = question === null ? null : gather(answer)
    // The connection that it came over was for this answer alone.
    const { connection: _, 'keep-alive': __, ...headers } = answer.headers
    // As at home, another request then costs another connection, of which an address has few.
    if (answer.statusCode === errorStatus['rate-limited']) response.setHeader('Connection', 'close')
    // With it the client would not wait for the end.
    if (question !== null) delete headers['content-length']
    response.writeHead(answer.statusCode ?? 502, headers)
    // A client may leave in the middle.
    await pipeline(answer, response, { end: question === null }).catch(() => response.destroy())
    const signedIn = question && said && signInOf(question(), said())
    if (signedIn) await this.#o.onSignIn?.(signedIn)
    response.end()
    return null
  }

  /** Subscriptions of the pages. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', ignore)
    let asked: ClientRequest
    try {
      asked = this.#ask(request, 'Upgrade')
    } catch (error) {
      answerRaw(socket, 503, (error as Error).message)
      return
    }
    asked.once('error', () => answerRaw(socket, 503, cutOff().message))
    asked.once('response', ({ statusCode = 502 }) =>
      answerRaw(socket, statusCode, 'Home refused this connection.'),
    )
    putThrough(asked, socket, head)
    asked.end()
  }

  #ask(request: IncomingMessage, connection = 'close'): ClientRequest {
    const { method = 'GET', url: path = '/' } = request
    const isFile = [filesPrefix, downloadPrefix].some((prefix) => path.startsWith(prefix))
    const line = this.#o.connect({ from: clientAddress(request.socket), isFile })
    if (line === null) throw cutOff()
    return httpRequest({
      method,
      path,
      createConnection: () => line,
      headers: { ...onwardHeaders(request), connection },
    })
  }
}

const proceduresOf = (path: string): string[] => decodePath(path.slice(trpcPrefix.length)).split(',')

/** Not `no-quorum`, which would say that nobody can write here. */
const cutOff = () =>
  new HoldfastError('busy', 'This site is cut off from home; this works again when the line is back.', {
    retryAfterMs: 5000,
  })

/** What passes, as text, once it has passed; empty if it was too long. */
function gather(stream: Readable): () => string {
  const chunks: Buffer[] = []
  let bytes = 0
  stream.on('data', (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes <= signInBytes) chunks.push(chunk)
  })
  return () => (bytes <= signInBytes ? Buffer.concat(chunks).toString() : '')
}

const questionSchema = z.object({ password: z.string() })
const answerSchema = z.object({
  result: z.object({
    data: z.object({ person: z.object({ id: z.string() }), token: z.string().optional() }),
  }),
})

/** Who has signed in with which password; null: nobody. */
function signInOf(question: string, answer: string): SignedIn | null {
  const [asked, said] = [questionSchema.safeParse(firstOf(question)), answerSchema.safeParse(firstOf(answer))]
  if (!asked.success || !said.success) return null
  const { person, token } = said.data.result.data
  return { personId: person.id, password: asked.data.password, token }
}

/** The value, or the first of a batch of calls. */
function firstOf(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && '0' in value ? value[0] : value
  } catch {
    return null
  }
}

function ignore(): void {}
