import type { Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { closeCodes } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { WebSocket } from 'ws'
import * as z from 'zod'
import {
  type CoreFrame,
  edgePath,
  maxUnrecorded,
  mostStale,
  type ReplicaPosition,
} from '../../../../edge/link/protocol.ts'
import { nodeBehind } from '../../../../log/read-barrier.ts'
import type { Clock } from '../../../../platform/clock.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { randomToken } from '../../../../platform/random.ts'
import { allowPings } from '../../../../platform/socket-guard.ts'
import { takeUpTo } from '../../../../platform/socket-payload.ts'
import type { VersionGuard } from '../../../../platform/version-window.ts'
import type { Directory, EdgeRecord } from '../../../../state/directory.ts'
import { mostMissingPictures } from '../../../../state/profiles.ts'
import type { DpopVerifier } from '../../../../trust/dpop.ts'
import { addressKey, RateLimiter } from '../../../../trust/rate-limit.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import type { Budgets } from '../../../messaging/budgets/budgets.ts'

/** Lines that have not shown yet whose they are. */
const mostStrangers = 50
/** One message of an edge node: entries that were written there. */
const messageBytes = 8 * 1024 * 1024

/** The log says of an address at most so often that nobody there can follow. */
const noteEvery = { burst: 1, perSecond: 1 / 60, maxKeys: 1000 }

const followSchema = z.object({
  t: z.literal('follow'),
  edge: z.string().max(40),
  version: z.string().max(40),
  proof: z.string().max(4096),
})
export const positionSchema = z.object({
  t: z.literal('place'),
  place: z.object({
    index: z.int().min(0),
    version: z.string().max(40),
    branch: z.string().max(limits.branchLength),
    heads: z.array(z.tuple([z.int().min(0), z.int().min(0)])),
    at: z.number().optional(),
    edgeVersion: z.string().max(40).optional(),
    copiedFor: z.string().max(40).optional(),
    profiles: z
      .object({ isEmpty: z.boolean(), missingPictures: z.array(z.string().max(64)).max(mostMissingPictures) })
      .optional(),
    wordings: z.array(z.string().max(64)).optional(),
    left: z.array(z.int().min(0)).optional(),
    stale: z.array(z.int().min(0)).max(mostStale).optional(),
    unrecorded: z.array(z.string().length(64)).max(maxUnrecorded).optional(),
    newest: z.tuple([z.int().min(0), z.int().min(0), z.string().max(100)]).optional(),
  }),
})

export const notKnown = () => new HoldfastError('forbidden', 'this edge node is not registered')

export const notOurs = () =>
  new HoldfastError('forbidden', 'This edge node is not registered. It may have been removed long ago.')

/** The connection below a WebSocket, which counts its bytes. */
export type Wire = { readonly bytesWritten: number }

export interface AuthenticatedLink {
  socket: WebSocket
  wire: Wire
  edge: EdgeRecord
  version: string
  remote: string
  place: ReplicaPosition
}

export interface LinkHandshakeOptions {
  budgets: Pick<Budgets, 'hold'>
  directory: Directory
  dpop: DpopVerifier
  sessions: Pick<SessionGuard, 'newest'>
  clock: Clock
  logger: Logger
  version: string
  versionGuard: Pick<VersionGuard, 'check'>
  /** Takes over a line that has shown whose it is. */
  onKnown: (line: AuthenticatedLink) => Promise<void>
}

/** Where lines begin: 1. hello · 2. the edge node shows whose the line is, and may say little until then · 3. it says what it has. */
export class LinkHandshake {
  readonly #o: LinkHandshakeOptions
  readonly #notes: RateLimiter
  #strangers = 0

  constructor(options: LinkHandshakeOptions) {
    this.#o = options
    this.#notes = new RateLimiter(noteEvery, options.clock)
  }

  /** Takes over an upgraded WebSocket. */
  accept(socket: WebSocket, { remote }: Pick<Origin, 'remote'>, wire: Wire): void {
    const known = this.#takeStranger(remote)
    if (known === null) {
      socket.close(closeCodes.tooMany)
      return
    }
    const late = setTimeout(() => socket.terminate(), limits.authTimeoutMs)
    socket.once('close', () => {
      clearTimeout(late)
      known()
    })
    void this.#lead(socket, remote, known)
      .then((line) => {
        clearTimeout(late)
        // Not `revoked`: an edge node must go on queuing messages and signing users in, as during an outage.
        if (line === null) socket.close(closeCodes.shuttingDown, 'this node is too old; update it')
        else return this.#o.onKnown({ ...line, wire })
      })
      .catch((error: Error) => {
        if (this.#notes.take(addressKey(remote)))
          this.#o.logger.warn({ remote, why: error.message }, 'an edge node could not connect')
        const isUnknown = error instanceof HoldfastError && error.code === 'forbidden'
        socket.close(isUnknown ? closeCodes.revoked : closeCodes.shuttingDown, error.message.slice(0, 40))
      })
  }

  /**
   * @returns null if its version is too old
   * @throws HoldfastError `forbidden` when it is none of the facility's, others when this node cannot say
   */
  async #lead(
    socket: WebSocket,
    remote: string,
    known: () => void,
  ): Promise<Omit<AuthenticatedLink, 'wire'> | null> {
    const { dpop, directory, sessions, clock, version, versionGuard } = this.#o
    const nonce = randomToken(18)
    const first = followSchema.parse(await answerTo(socket, { t: 'hello', nonce, at: clock.now(), version }))
    // The nonce makes the proof fresh. Its time is the facility's, which may differ from the verifier's machine clock.
    const expected = { method: 'GET', path: edgePath, nonce, maxAgeMs: Number.POSITIVE_INFINITY }
    const { thumbprint } = await dpop.verify(first.proof, expected)
    // It may have joined at another node a moment ago.
    if (directory.edges.get(first.edge)?.key !== thumbprint && !(await sessions.newest())) throw nodeBehind()
    const edge = directory.edges.get(first.edge)
    if (edge === undefined || edge.key !== thumbprint) throw notKnown()
    known()
    if (versionGuard.check(edge.id, { name: edge.name, version: first.version }) !== null) return null
    takeUpTo(socket, messageBytes)
    allowPings(socket)
    const { place: position } = positionSchema.parse(await answerTo(socket, { t: 'known' }))
    return { socket, edge, version: first.version, remote, place: position }
  }

  /** Counts a line that has not shown whose it is, until what is returned is called; null: there are too many. */
  #takeStranger(remote: string): (() => void) | null {
    if (this.#strangers >= mostStrangers) return null
    try {
      const release = this.#o.budgets.hold('edgeLines', addressKey(remote))
      this.#strangers += 1
      let isStranger = true
      return () => {
        if (isStranger) this.#strangers -= 1
        isStranger = false
        release()
      }
    } catch {
      return null
    }
  }
}

async function answerTo(socket: WebSocket, frame: CoreFrame): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  socket.once('message', (data) => resolve(String(data)))
  const onClose = () => reject(new Error('the link was closed'))
  socket.once('close', onClose)
  socket.send(JSON.stringify(frame))
  return JSON.parse(await promise.finally(() => socket.off('close', onClose)))
}
