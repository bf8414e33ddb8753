import { type ErrorCode, errorFrame, HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Standing } from '../data/standing.ts'
import { coreLinkState } from '../data/standing.ts'
import type { Clock } from '../platform/clock.ts'
import type { SessionGuard } from '../services/identity/auth/session-guard.ts'
import type { ChannelViews } from '../services/messaging/channels/channel-views.ts'
import type { Directory } from '../state/directory.ts'
import { knownKinds } from '../state/operations/placeholders.ts'
import { type Connection, textFrame } from './connection.ts'
import { type FrameOf, type Frames, listens, takesPart } from './frames.ts'
import type { Gateway } from './gateway.ts'
import { knowsPreferences, preferencesFrame } from './preference-frames.ts'
import { SoundProbe } from './sound-probe.ts'
import { WriteOrder } from './write-order.ts'

/** In a cluster, each idle browser asks for one every 2 s. */
const pong = textFrame(JSON.stringify({ t: 'pong' }))

export interface SessionFramesOptions {
  gateway: Gateway
  directory: Directory
  sessions: SessionGuard
  channelViews: ChannelViews
  clock: Clock
  standing: Pick<Standing, 'shown'>
}

/** Frames about the connection itself. */
export class SessionFrames {
  readonly frames: Frames = {
    ping: (connection, { id }) =>
      id === undefined && connection.keepsUp()
        ? connection.sendFrame(pong)
        : connection.send({ t: 'pong', ...(id !== undefined && { id }) }),
    auth: (connection, frame) => this.auth(connection, frame),
  }
  private readonly o: SessionFramesOptions

  constructor(options: SessionFramesOptions) {
    this.o = options
  }

  private async auth(connection: Connection, frame: FrameOf<'auth'>): Promise<void> {
    const { gateway, sessions, directory, clock } = this.o
    try {
      if (connection.personNo !== 0)
        throw new HoldfastError('conflict', 'This connection is already authenticated.')
      const { nonce } = connection
      if (nonce === '') throw new HoldfastError('conflict', 'Send only one auth frame at a time.')
      connection.nonce = ''
      const token = frame.token ?? connection.meta.cookieToken
      if (token === null)
        throw new HoldfastError('unauthenticated', 'Sign in first: the auth frame has no token.')
      const caller = await sessions.authenticateSocket({
        token,
        proof: frame.proof ?? null,
        nonce,
        remote: connection.meta.remote,
        pageOrigin: connection.meta.pageOrigin,
      })
      if (connection.closed) return
      if (frame.branch !== undefined) this.o.standing.shown(frame.branch)
      const person = directory.people.get(caller.personId)
      if (person === undefined)
        throw new HoldfastError('session-ended', 'This session has ended; sign in again.')
      if (gateway.fanOut.ofPerson(person.no).size >= limits.connectionsPerPerson)
        throw new HoldfastError(
          'too-many',
          `A user can have at most ${limits.connectionsPerPerson} connections at a time.`,
        )
      connection.personNo = person.no
      connection.personId = person.id
      connection.sessionId = caller.sessionId
      connection.deviceId = caller.deviceId
      connection.hasCookie = frame.token === undefined
      connection.client = frame.client ?? connection.meta.userAgent
      if (frame.ordered) connection.order = new WriteOrder()
      if (frame.probes) connection.probe = new SoundProbe(() => connection.send({ t: 'probe' }))
      connection.watchesMembers = frame.memberChanges ?? true
      connection.hasPreviews = frame.previews === true
      connection.kinds = knownKinds(frame.kinds)
      connection.role = caller.role
      connection.can = caller.can
      connection.isOffline = caller.accountRole !== undefined
      connection.edge = directory.edgeOf(connection.meta.remote)?.no
      connection.listens = listens(person)
      connection.timeline = this.o.channelViews.timeline()
      connection.groups = this.o.directory.groupIdsOf(person.id)
      const { remoteCore } = gateway
      const nodes = gateway.nodesFor(connection.meta.host)
      gateway.ready(connection, {
        t: 'ready',
        person: {
          id: person.id,
          name: person.name,
          displayName: person.displayName,
          role: caller.role,
          groups: connection.groups,
        },
        session: caller.sessionId,
        device: caller.deviceId,
        channels: takesPart(person.role)
          ? this.o.channelViews[frame.previews ? 'allWithLast' : 'all'](person, frame.branch)
          : [],
        at: clock.now(),
        quorum: gateway.readOnly === null,
        branch: connection.timeline,
        ...(frame.branch !== undefined && this.o.channelViews.keeps(frame.branch) && { whole: true }),
        ...(nodes.length > 0 && { nodes }),
        ...(remoteCore !== null && { home: coreLinkState(remoteCore.state) }),
      })
      if (knowsPreferences(connection)) connection.send(preferencesFrame(this.o.channelViews, person.id))
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      const frame = errorFrame(error)
      connection.send({ ...frame, fatal: true })
      gateway.close(connection, closeCodeOf(frame.code), frame.message)
    }
  }
}

function closeCodeOf(code: ErrorCode): number {
  if (code === 'device-revoked' || code === 'session-ended') return 4403
  if (code === 'too-many' || code === 'rate-limited') return 4429
  return 4401
}
