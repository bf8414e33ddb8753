/**
 * Requests that an edge node has admitted (onward.ts) and forwards to the core within its link, as they came and with the credentials of their senders: the core checks these,
 * and the edge is not believed. While the line is cut, the edge answers what can be read from its copy, and says of the rest that it has to wait.
 */
import { type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http'
import type { Duplex, Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { answeredAtEdge } from '@holdfast/api/contract/policy'
import * as z from 'zod'
import type { Meter, StreamAbout } from '../../edge/link/link-streams.ts'
import type { SignedIn } from '../../services/identity/auth/offline/edge-sign-ins.ts'
import type { LinkQuota, StreamPurpose } from '../../services/messaging/budgets/link-quota.ts'
import { apiPrefix } from '../api/api.ts'
import { hooksPrefix } from '../api/hooks.ts'
import { trpcPrefix } from '../api/trpc-http.ts'
import { decodePath, onwardHeaders, pathOf } from '../request.ts'
import { whenOver } from '../server/answers.ts'
import { clientAddress } from '../server/client-address.ts'
import { downloadPrefix } from '../transfers/downloads.ts'
import { filesPrefix } from '../transfers/file-transfers.ts'
import type { Admitted, CoreProxy } from './upstream.ts'

const signInPath = `${trpcPrefix}auth.login`
const signOutPath = `${trpcPrefix}auth.logout`
/** A request to sign in, and its answer, are far smaller. */
const signInBytes = 64 * 1024

/** What an answer takes at least. */
const answerHeadBytes = 1024

/** A request that the core has begun to answer. */
interface Sent {
  answer: IncomingMessage
  /** The text of a request to sign in; null: it is another one. */
  question: (() => string) | null
}

export interface CoreRequestsOptions {
  quota: LinkQuota
  /** A connection to the core; null while the link is down. @throws HoldfastError `busy` when it may carry no more for now */
  connect: (about: StreamAbout, meter?: Meter) => Duplex | null
  /** Whether the line is there. */
  isOpen: () => boolean
  /** Tells when nothing comes from the core, until what is returned is called. */
  whenSilent: (onSilence: () => void) => () => void
  /** Home has accepted somebody's password; their answer ends when this does. Null: nothing of it is kept here. */
  onSignIn: ((signedIn: SignedIn) => Promise<void>) | null
}

export class CoreRequests implements CoreProxy {
  readonly #o: CoreRequestsOptions
  readonly #uploading = new WeakSet<Duplex>()

  constructor(options: CoreRequestsOptions) {
    this.#o = options
  }

  /** Whether a request is handed on. Calls are answered here while the line is cut, if only to say so. */
  answers(path: string): boolean {
    // What this machine's own programs ask is about this node. Nothing else gets past the core in one batch with it.
    if (path.startsWith(trpcPrefix))
      return this.#o.isOpen() && !proceduresOf(path).every((procedure) => procedure.startsWith('local.'))
    return isForSessions(path)
  }

  /** Whether a file goes to the core over a connection. That may take long; the core cuts it when nothing comes any more. */
  isUploading(socket: Duplex): boolean {
    return this.#uploading.has(socket)
  }

  /** Why a call is not carried out at an edge that is cut off; null: this edge can answer it. */
  refusalOf(path: string): HoldfastError | null {
    return proceduresOf(path).every((procedure) => answeredAtEdge.has(procedure)) ? null : cutOff()
  }

  /** A good token without its proof, or from the wrong place: home has the last word, and the audit log. */
  judges({ code }: HoldfastError): boolean {
    return code === 'proof-invalid' || code === 'forbidden'
  }

  async handOn(admitted: Admitted): Promise<HoldfastError | null | undefined> {
    const { request, response, openBody } = admitted
    const path = pathOf(request)
    const isKnownHere =
      request.method === 'GET' && path.startsWith(trpcPrefix) && this.refusalOf(path) === null
    try {
      // The small quota of unauthenticated clients is for signing in.
      if (openBody !== null && isKnownHere && this.#o.quota.hasCap) return undefined
      using slot = new DisposableStack()
      if (openBody !== null) slot.use(await this.#o.quota.takeSlot(clientAddress(request.socket)))
      if (response.closed) return null
      const sent = await this.#send(admitted, isKnownHere)
      slot.dispose()
      await this.#answer(admitted, sent)
      return null
    } catch (error) {
      if (error instanceof HoldfastError) return isKnownHere ? undefined : error
      throw error
    }
  }

  /** Resolves when the answer begins. @throws HoldfastError why the core does not answer */
  async #send(
    { request, response, openBody, body, personId, tap, isUrgent }: Admitted,
    isKnownHere: boolean,
  ): Promise<Sent> {
    const path = pathOf(request)
    const use = isKnownHere ? 'replicated' : path === signOutPath ? 'signOut' : 'call'
    const asked = this.#ask(request, personId, isUrgent ? 'urgent' : use)
    const question = path === signInPath ? (openBody ? () => String(openBody) : gather(request)) : null
    const endWithClient = () =>
      whenOver(response, () => {
        if (!response.writableFinished) asked.destroy()
      })
    if (openBody === null) endWithClient()
    const { socket } = request
    if (path.startsWith(filesPrefix)) this.#uploading.add(socket)
    const endWait = isKnownHere ? this.#o.whenSilent(() => asked.destroy()) : null
    const answer = await new Promise<IncomingMessage | null>((resolve) => {
      asked.once('response', resolve)
      asked.once('error', () => resolve(null))
      if (openBody !== null) asked.end(openBody)
      else if (isKnownHere || body) asked.end(body)
      else (tap?.request ? request.pipe(tap.request) : request).pipe(asked)
    })
    // Not before: a stranger who leaves at once would get any number of questions on their way.
    if (openBody !== null) endWithClient()
    endWait?.()
    this.#uploading.delete(socket)
    if (answer !== null) return { answer, question }
    throw (!isFile(path) && !isUrgent && this.#o.quota.refusal(personId)) || cutOff()
  }

  async #answer({ response, tap }: Admitted, { answer, question }: Sent): Promise<void> {
    const received = question === null ? null : gather(answer)
    // The connection that it came over was for this answer alone.
    const { connection: _, 'keep-alive': __, ...headers } = answer.headers
    // As at the core, another request then costs another connection, of which an address has few.
    if (answer.statusCode === errorStatus['rate-limited']) response.setHeader('Connection', 'close')
    // With it the client would not wait for the end.
    if (question !== null) delete headers['content-length']
    const copying = tap && (await tap.answer(answer))
    response.writeHead(answer.statusCode ?? 502, headers)
    // A client may leave in the middle.
    await (copying
      ? pipeline(answer, copying, response)
      : pipeline(answer, response, { end: question === null })
    ).catch(() => response.destroy())
    const signedIn = question && received && signInOf(question(), received())
    if (signedIn) await this.#o.onSignIn?.(signedIn)
    response.end()
  }

  /** @throws HoldfastError why it does not go to the core */
  #ask(request: IncomingMessage, personId: string | null, use: StreamPurpose | 'urgent'): ClientRequest {
    const { method = 'GET', url: path = '/' } = request
    const line = this.#connect(request, personId, use)
    if (line === null) throw cutOff()
    return httpRequest({
      method,
      path,
      createConnection: () => line,
      headers: { ...onwardHeaders(request), connection: 'close' },
    })
  }

  #connect(request: IncomingMessage, personId: string | null, use: StreamPurpose | 'urgent'): Duplex | null {
    const { connect, quota } = this.#o
    const { headers, socket } = request
    const about = { from: clientAddress(socket), isFile: isFile(pathOf(request)) }
    if (about.isFile) return connect(about)
    if (use === 'urgent') return connect({ ...about, isUrgent: true })
    const minBytes = headBytes(request) + Number(headers['content-length'] ?? 0) + answerHeadBytes
    return connect(about, quota.admitStream(personId, use, minBytes))
  }
}

const isFile = (path: string): boolean => path.startsWith(filesPrefix) || path.startsWith(downloadPrefix)

/** Whether a path is served to nobody without a session. */
const isForSessions = (path: string): boolean =>
  [filesPrefix, downloadPrefix, apiPrefix, hooksPrefix].some((prefix) => path.startsWith(prefix))

const headBytes = ({ url = '', rawHeaders }: IncomingMessage): number =>
  rawHeaders.reduce((sum, text) => sum + text.length + 2, url.length)

const proceduresOf = (path: string): string[] => decodePath(path.slice(trpcPrefix.length)).split(',')

/** Not `no-quorum`, which would say that nobody can write here. */
const cutOff = () =>
  new HoldfastError('busy', msg`The link to the core is down. Try again when the link is restored.`, {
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

const questionSchema = z.object({ name: z.string(), password: z.string() })
const answerSchema = z.object({
  result: z.object({
    data: z.object({
      person: z.object({ id: z.string() }),
      token: z.string().optional(),
      loginNames: z.array(z.string()).optional(),
    }),
  }),
})

/** Who has signed in with which password; null: nobody. */
function signInOf(question: string, answer: string): SignedIn | null {
  const [asked, received] = [
    questionSchema.safeParse(firstOf(question)),
    answerSchema.safeParse(firstOf(answer)),
  ]
  if (!asked.success || !received.success) return null
  const { person, token, loginNames } = received.data.result.data
  return { personId: person.id, ...asked.data, token, loginNames }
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
