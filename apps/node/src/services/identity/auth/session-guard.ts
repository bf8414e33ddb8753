import { deviceRequired, mustChangePassword, proofMs } from '@holdfast/api/contract/access'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { factorRequired } from '@holdfast/api/contract/factors'
import type { SessionCutoffs } from '@holdfast/api/contract/session-expiry'
import type { RemoteCore } from '../../../data/standing.ts'
import type { FacilityTime } from '../../../log/facility-time.ts'
import { ReadBarrier } from '../../../log/read-barrier.ts'
import { addressesOf, Networks } from '../../../platform/networks.ts'
import { abilitiesOf } from '../../../state/abilities.ts'
import type { DeviceRecord, Directory, PersonRecord, SessionRecord } from '../../../state/directory.ts'
import { offlineLeaseMs } from '../../../state/facility-settings.ts'
import { factorDue, staffFactorDue } from '../../../state/factor-demand.ts'
import { newestToken } from '../../../state/newest-token.ts'
import { sessionCutoffs, sessionLife } from '../../../state/session-life.ts'
import type { DpopExpectation, DpopVerifier } from '../../../trust/dpop.ts'
import {
  hashToken,
  isFailoverToken,
  isSessionToken,
  looksLikeProgramToken,
  verifierOf,
} from '../../../trust/tokens.ts'
import type { SecurityEvents } from '../../audit/security-events.ts'
import { demandDevice, lacksDevice, lacksProof } from './device-policy.ts'
import { type BrowserFailover, invalidFailover } from './failover/browser-failover.ts'
import type { ProofsHere } from './proofs-here.ts'
import { addressRefused, pausedToken, unknownSession, unknownToken } from './session-errors.ts'
import type { SessionUse } from './session-use.ts'

/** The resolution of a proof's time. */
const proofResolutionMs = 1000

export interface HttpCredentials {
  token: string
  /** The browser's cookie brought it; the HTTP edge has checked the page's origin. */
  viaCookie: boolean
  proof: string | null
  method: string
  path: string
  /** The Origin header. */
  pageOrigin?: string | undefined
}

export interface SocketCredentials {
  token: string
  proof: string | null
  /** The nonce of the hello frame. */
  nonce: string
  remote: string
  /** The Origin header of the upgrade. */
  pageOrigin?: string | undefined
}

/** What an edge node shows of a client that has connected there. */
export interface EdgeCredentials {
  /** SHA-256 of the token, hex: only who had the token knows it. */
  tokenHash: string
  /** Of a session that is bound to a device: what the client answered to the edge's nonce, however long ago. */
  proof: string | null
  nonce: string
  remote: string
}

interface ExpectedProof extends Pick<DpopExpectation, 'method' | 'path' | 'nonce' | 'maxAgeMs'> {
  tokenHash: string
}

/** Somebody's connection, as it was admitted. */
export interface OpenConnection
  extends Pick<
    Caller,
    'sessionId' | 'personId' | 'deviceId' | 'role' | 'deviceMissing' | 'factorDue' | 'mustChange' | 'remote'
  > {
  /** It carries talk, which needs the proof of a device where policy demands one. */
  isChat?: boolean
  can?: Caller['can'] | undefined
}

export interface Verdict {
  error: HoldfastError
  /** The session is good: the client may come back at once, and finds what it may do now. */
  mayReturn: boolean
}

const clientPath = '/client/v1'

/**
 * Decides whether credentials are good, from memory, on every request. A session that is bound to a device is good only
 * with a proof of that device's key: a copied token alone is worth nothing, neither in a header nor in a cookie. (A program
 * can forge the Origin header that protects cookies in a browser.) A browser's own session is bound to no device.
 */
export class SessionGuard {
  private readonly directory: Directory
  private readonly dpop: DpopVerifier
  private readonly security: Pick<SecurityEvents, 'refused'>
  private readonly clock: Pick<FacilityTime, 'isOver' | 'now'>
  private readonly barrier: ReadBarrier
  private readonly restoredAt: () => number | null
  private readonly use: Pick<SessionUse, 'used' | 'shown'> | undefined
  private readonly proofs: Pick<ProofsHere, 'has'> | undefined
  private readonly remoteCore: Pick<RemoteCore, 'find' | 'offline' | 'proven'> | null
  private readonly failover: Pick<BrowserFailover, 'open'> | null

  constructor(options: {
    directory: Directory
    dpop: DpopVerifier
    security: Pick<SecurityEvents, 'refused'>
    clock: Pick<FacilityTime, 'isOver' | 'now'>
    /** Resolves when this node knows what every node had acknowledged before the call. */
    catchUp?: () => Promise<void>
    /** When a core node was restored from a backup, ms since 1970; null: none was. */
    restoredAt?: () => number | null
    /** Told of every session that is shown, and on which device. */
    use?: Pick<SessionUse, 'used' | 'shown'>
    /** Proofs that could not be stored. */
    proofs?: Pick<ProofsHere, 'has'>
    /** Of an edge node: home, which has the sessions. */
    remoteCore?: Pick<RemoteCore, 'find' | 'offline' | 'proven'> | null
    /** Of a cluster member. */
    failover?: Pick<BrowserFailover, 'open'> | null
  }) {
    this.failover = options.failover ?? null
    this.remoteCore = options.remoteCore ?? null
    this.use = options.use
    this.proofs = options.proofs
    this.barrier = new ReadBarrier(options.catchUp ?? (() => Promise.resolve()))
    this.restoredAt = options.restoredAt ?? (() => null)
    this.directory = options.directory
    this.dpop = options.dpop
    this.security = options.security
    this.clock = options.clock
  }

  /** @throws HoldfastError `session-ended`, `proof-invalid`, `device-revoked` */
  async authenticate(credentials: HttpCredentials, origin: Pick<Origin, 'remote'>): Promise<Caller> {
    const { token, method, path, proof } = credentials
    if (isFailoverToken(token)) {
      const { session, deviceId } = await this.failoverSession(credentials, origin.remote, { method, path })
      return this.caller(session, origin.remote, deviceId)
    }
    const session = await this.sessionOf(token, origin.remote)
    let { deviceId } = session
    if (deviceId !== null)
      await this.demandProof(session, origin.remote, proof, { tokenHash: hashToken(token), method, path })
    else if (proof !== null) deviceId = await this.shownDevice(session, proof, { method, path })
    const caller = this.caller(session, origin.remote, deviceId)
    if (caller.can !== undefined && this.remoteCore !== null) {
      const personNo = this.directory.people.get(caller.personId)?.no ?? 0
      this.remoteCore.proven({ personNo, tokenHash: hashToken(token), proof: null, nonce: '' }, null)
    }
    return caller
  }

  /** Whether an edge node may post a device's alarms, or escalations, as this program. Neither has a secret that it could present. */
  admitsAlarms({ id, can, status }: PersonRecord): boolean {
    if (id === this.directory.settings.get('alarms.sender')) return status === 'active'
    if (status !== 'active' || !can?.includes('device')) return false
    const token = newestToken(this.directory.sessions, id, this.clock.now())
    if (token !== undefined) this.use?.used(token)
    return token !== undefined
  }

  /**
   * For the client protocol. A session without a device, such as a browser's, may add a proof to show the device the browser is.
   * @throws HoldfastError as `authenticate`, and `device-required` when policy demands an approved device
   */
  async authenticateSocket(credentials: SocketCredentials): Promise<Caller> {
    const { token, proof, nonce, remote } = credentials
    if (isFailoverToken(token)) {
      const expected = { nonce, method: 'GET', path: clientPath }
      const { session, deviceId } = await this.failoverSession(credentials, remote, expected)
      return this.socketCaller(session, remote, deviceId)
    }
    const session = await this.sessionOf(token, remote)
    const caller = await this.admit(session, { proof, remote, nonce })
    const personNo = this.directory.people.get(caller.personId)?.no ?? 0
    this.remoteCore?.proven({ personNo, tokenHash: hashToken(token), proof, nonce }, caller.deviceId)
    return caller
  }

  /**
   * For an edge node that speaks for somebody: what their client proved there is proven here again.
   * @throws HoldfastError as `authenticateSocket`
   */
  async authenticateAtEdge({ tokenHash, ...shown }: EdgeCredentials): Promise<Caller> {
    return await this.admit(await this.find(tokenHash), { ...shown, maxAgeMs: Number.POSITIVE_INFINITY })
  }

  /**
   * For an edge node at which somebody signed in while its link went down, in a session that the core does not know: their device stands for
   * them, for as long as that is possible.
   * @throws HoldfastError `proof-invalid`, `device-revoked`, `session-ended`
   */
  async deviceAtEdge({
    isOfEntry = false,
    ...shown
  }: {
    proof: string
    nonce: string
    /** It signs one entry, and is good however long that waits. */
    isOfEntry?: boolean
  }): Promise<DeviceRecord> {
    const { proof, nonce } = shown
    const [method, maxAgeMs] = isOfEntry
      ? ['POST', Number.POSITIVE_INFINITY]
      : ['GET', offlineLeaseMs(this.directory)]
    const expected = { nonce, method, path: clientPath, maxAgeMs }
    const { thumbprint, at } = await this.dpop.verify(proof, expected)
    const device = this.directory.devicesByThumbprint.get(thumbprint)
    if (device?.status !== 'approved')
      throw new HoldfastError('device-revoked', 'This device is not approved.')
    const person = this.directory.people.get(device.personId)
    // Somebody who was suspended or got another password since has to show again who they are.
    if (person?.status !== 'active' || person.updatedAt >= at + proofResolutionMs)
      throw new HoldfastError('session-ended', 'This account has changed; sign in again.')
    return device
  }

  private async admit(
    session: SessionRecord,
    { proof, remote, ...about }: { proof: string | null; remote: string; nonce: string; maxAgeMs?: number },
  ): Promise<Caller> {
    const expected = { ...about, method: 'GET', path: clientPath }
    let { deviceId } = session
    if (deviceId !== null)
      await this.demandProof(session, remote, proof, { ...expected, tokenHash: session.tokenHash })
    else if (proof !== null) deviceId = await this.shownDevice(session, proof, expected)
    return this.socketCaller(session, remote, deviceId)
  }

  /** The session of a failover token. The proof is by the token's key, or by an approved device of the same user. */
  private async failoverSession(
    { token, proof, pageOrigin }: Pick<HttpCredentials, 'token' | 'proof' | 'pageOrigin'>,
    remote: string,
    expected: Omit<ExpectedProof, 'tokenHash'>,
  ): Promise<{ session: SessionRecord; deviceId: string | null }> {
    if (this.failover === null) throw invalidFailover('this node is not a cluster member')
    const { sessionId, thumbprint } = this.failover.open(token, pageOrigin)
    const session = await this.lookUp(
      () => this.directory.sessions.get(sessionId),
      () => this.newest(),
    )
    try {
      if (proof === null) throw invalidFailover('it needs a DPoP proof')
      const boundKey = { thumbprint, owner: sessionId }
      const signer = await this.dpop.verify(proof, { ...expected, boundKey, tokenHash: hashToken(token) })
      const deviceId = signer.thumbprint === thumbprint ? null : this.deviceOf(session, signer.thumbprint)
      if (signer.thumbprint !== thumbprint && deviceId === null)
        throw invalidFailover('the device is not approved')
      if (session.deviceId !== null && session.deviceId !== deviceId)
        throw invalidFailover('the session is bound to another key')
      return { session, deviceId }
    } catch (error) {
      this.auditRefusedProof(session, remote, error)
      throw error
    }
  }

  private socketCaller(session: SessionRecord, remote: string, deviceId: string | null): Caller {
    demandDevice(this.directory, { personId: session.personId, deviceId })
    const caller = this.caller(session, remote, deviceId)
    if (caller.mustChange) throw mustChangePassword()
    if (caller.factorDue?.isOver) throw factorRequired()
    return caller
  }

  /** The caller that an open connection is now. @throws HoldfastError if its session has ended */
  callerOf(open: Pick<Caller, 'sessionId' | 'deviceId' | 'remote'>): Caller {
    const session = this.directory.sessions.get(open.sessionId)
    if (session === undefined) throw unknownSession(null, this.cutoffs())
    return this.caller(session, open.remote, open.deviceId)
  }

  /**
   * The one judgement of what is open, made in the turn of every commit that changed a session, person, device or the
   * policy. Null: it goes on.
   */
  judge(open: OpenConnection): Verdict | null {
    const ended = this.whyEnded(open)
    if (ended) return { error: ended, mayReturn: false }
    const { directory } = this
    const session = directory.sessions.get(open.sessionId)
    if (session === undefined) return null
    if (
      open.isChat
        ? lacksProof(directory, open)
        : !open.deviceMissing && lacksDevice(directory, session, open.deviceId)
    )
      return { error: deviceRequired(), mayReturn: !open.isChat }
    const person = directory.people.get(session.personId)
    if (person && !isAllowedFrom(person.networks, open.remote))
      return { error: addressRefused(open.remote), mayReturn: false }
    if (!open.factorDue?.isOver && person && factorDue(directory, person, this.remoteCore !== null)?.isOver)
      return { error: factorRequired(), mayReturn: !open.isChat }
    if (
      person === undefined ||
      (this.remoteCore?.offline.has(session.id) ? 'member' : person.role) !== open.role
    )
      return { error: new HoldfastError('session-ended', 'Your role has changed.'), mayReturn: true }
    if (open.can && open.can.length !== abilitiesOf(person)?.length)
      return { error: new HoldfastError('session-ended', 'Your permissions have changed.'), mayReturn: true }
    if (person.mustChange && !open.mustChange) return { error: mustChangePassword(), mayReturn: true }
    return null
  }

  /** Why nobody may use a session on a device any more, or null while session, person and device are good. */
  private whyEnded({
    sessionId,
    personId,
    deviceId,
  }: Pick<Caller, 'sessionId' | 'personId' | 'deviceId'>): HoldfastError | null {
    const session = this.directory.sessions.get(sessionId)
    const person = this.directory.people.get(personId)
    const device = deviceId === null ? null : this.directory.devices.get(deviceId)
    if (device === undefined || device?.status === 'revoked')
      return new HoldfastError('device-revoked', 'This device was revoked.')
    const life = session && sessionLife(this.directory, session)
    if (life === undefined || this.clock.isOver(life))
      return (person?.can ?? null) === null ? unknownSession(null, this.cutoffs()) : unknownToken()
    if (person?.status !== 'active') return new HoldfastError('session-ended', 'This account is suspended.')
    return abilitiesOf(person)?.length === 0 ? pausedToken() : null
  }

  private cutoffs(): SessionCutoffs {
    return sessionCutoffs(this.directory, this.clock.now(), this.restoredAt())
  }

  /** A session that another node has just opened may not be known here yet, so the newest is waited for before refusing. */
  private async sessionOf(token: string, remote: string): Promise<SessionRecord> {
    const unknown = () =>
      looksLikeProgramToken(token) ? unknownToken() : unknownSession(this.restoredAt(), this.cutoffs())
    if (!isSessionToken(token)) throw unknown()
    return await this.find(hashToken(token), unknown, remote)
  }

  /**
   * The live session of a token, by its hash.
   * @param remote whose budget it uses at an edge node when the core has to be asked
   * @throws HoldfastError
   */
  async find(tokenHash: string, unknown?: () => HoldfastError, remote = ''): Promise<SessionRecord> {
    const { sessionsByHash } = this.directory
    const find = () =>
      sessionsByHash.get(tokenHash) ??
      (this.remoteCore ? sessionsByHash.get(verifierOf(tokenHash)) : undefined)
    return await this.lookUp(find, () => this.remoteCore?.find(tokenHash, remote) ?? this.newest(), unknown)
  }

  /** @param refresh updates this node's sessions; false if it could not */
  private async lookUp(
    find: () => SessionRecord | undefined,
    refresh: () => Promise<boolean>,
    unknown = () => unknownSession(this.restoredAt(), this.cutoffs()),
  ): Promise<SessionRecord> {
    let session = find()
    if (session === undefined) {
      const certain = await refresh()
      session = find()
      if (session === undefined && !certain)
        throw new HoldfastError(
          'no-quorum',
          this.remoteCore
            ? 'The link to the core is down, so this site cannot verify your session or token. Try again when the link is restored. A person can try signing in here instead.'
            : 'This node cannot reach the other nodes to verify your session. Try another node.',
          { retryAfterMs: 1000 },
        )
    }
    if (session === undefined) throw unknown()
    const ended = this.whyEnded({ ...session, sessionId: session.id })
    if (ended) throw ended
    return session
  }

  /** Whether this node is up to date now. Callers share one request to the log, and wait for its answer within bounds. */
  newest(): Promise<boolean> {
    return this.barrier.attempt()
  }

  /**
   * Precedes the rejection of an unknown password, passkey or code. An edge node decides by its replica, because it must work during an outage.
   * @throws HoldfastError `no-quorum`
   */
  async requireNewest(): Promise<void> {
    await (this.remoteCore ? this.barrier.attempt() : this.barrier.require())
  }

  /** The approved device whose key a session without one shows; null while the device waits for its approval. */
  private async shownDevice(
    session: SessionRecord,
    proof: string,
    expected: Omit<ExpectedProof, 'tokenHash'>,
  ): Promise<string | null> {
    return this.deviceOf(session, (await this.dpop.verify(proof, expected)).thumbprint)
  }

  private deviceOf(session: SessionRecord, thumbprint: string): string | null {
    const device = this.directory.devicesByThumbprint.get(thumbprint)
    if (device === undefined || device.personId !== session.personId)
      throw new HoldfastError(
        'proof-invalid',
        'This key does not belong to any of your devices. Enrol this device first.',
      )
    if (device.status === 'revoked')
      throw new HoldfastError('device-revoked', `The device ${device.name} was revoked.`)
    this.use?.shown(session, device.id)
    return device.status === 'approved' ? device.id : null
  }

  /** A token without its device's proof is what a thief has: it is refused, and the audit log says so. */
  private async demandProof(
    session: SessionRecord,
    remote: string,
    proof: string | null,
    expected: ExpectedProof,
  ): Promise<void> {
    try {
      await this.checkProof(session.deviceId ?? '', proof, expected)
    } catch (error) {
      this.auditRefusedProof(session, remote, error)
      throw error
    }
  }

  private auditRefusedProof(session: SessionRecord, remote: string, error: unknown): void {
    const name = this.directory.people.get(session.personId)?.name ?? ''
    const why = error instanceof Error ? error.message : String(error)
    this.security.refused({ id: session.personId, name, remote }, 'proof', why)
  }

  private async checkProof(deviceId: string, proof: string | null, expected: ExpectedProof): Promise<void> {
    if (proof === null)
      throw new HoldfastError(
        'proof-invalid',
        'This session is bound to a device. Each request needs a DPoP proof from that device.',
      )
    const { thumbprint } = await this.dpop.verify(proof, expected)
    const device = this.directory.devices.get(deviceId)
    if (device === undefined || device.thumbprint !== thumbprint)
      throw new HoldfastError(
        'proof-invalid',
        "The DPoP proof was not signed with this device's enrolled key.",
      )
    if (device.status !== 'approved')
      throw new HoldfastError('device-revoked', `The device ${device.name} is ${device.status}.`)
  }

  /** A token that is used where it should not be has been copied: the audit log says so. */
  demandNetwork({ id, name, networks }: PersonRecord, remote: string): void {
    if (isAllowedFrom(networks, remote)) return
    const why = `This token is not good from ${remote}.`
    this.security.refused({ id, name, remote }, 'token', why)
    throw addressRefused(remote)
  }

  private caller(session: SessionRecord, remote: string, deviceId: string | null): Caller {
    // It may have ended while the proof was verified.
    const ended = this.whyEnded({ personId: session.personId, sessionId: session.id, deviceId })
    if (ended) throw ended
    const person = this.directory.people.get(session.personId)
    if (person === undefined)
      throw new HoldfastError('session-ended', 'This session has ended; sign in again.')
    this.demandNetwork(person, remote)
    this.use?.used(session)
    const due = factorDue(this.directory, person, this.remoteCore !== null)
    // The core decides privileged actions.
    const staffDue = this.remoteCore ? null : staffFactorDue(this.directory, person, this.clock.now())
    const can = abilitiesOf(person)
    const isOffline = this.remoteCore?.offline.has(session.id) === true
    const isProven =
      can === null &&
      !isOffline &&
      (this.clock.now() - (session.provenAt ?? session.createdAt) < proofMs || this.proofs?.has(session.id))
    return {
      sessionId: session.id,
      personId: person.id,
      name: person.name,
      displayName: person.displayName,
      // Neither the core nor a second factor has vouched for an offline session.
      ...(isOffline ? { role: 'member', accountRole: person.role } : { role: person.role }),
      ...(can !== null && { can }),
      deviceId,
      remote,
      ...(isProven && { isProven }),
      ...(person.mustChange && { mustChange: true as const }),
      ...(lacksDevice(this.directory, session, deviceId) && { deviceMissing: true as const }),
      ...(due && { factorDue: due }),
      ...(staffDue && { staffFactorDue: staffDue }),
    }
  }
}

function isAllowedFrom(networks: readonly string[], remote: string): boolean {
  if (networks.length === 0) return true
  // An edge node forwards refused requests for the audit log, so its client's address must match too.
  const [known, told = known] = addressesOf(remote)
  const allowed = new Networks(networks)
  return allowed.has(known) && allowed.has(told)
}
