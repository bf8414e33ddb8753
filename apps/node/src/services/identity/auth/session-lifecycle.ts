import type { SessionView, SignedIn } from '@holdfast/api/contract/auth'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { isWithoutMajority } from '../../../log/settle.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { ShownFactor } from '../../../state/apply/session-payload.ts'
import { type Actor, callerActor } from '../../../state/commands.ts'
import type { DeviceRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { sessionLife, sessionWarningAt } from '../../../state/session-life.ts'
import { loginResult, newSession } from './new-session.ts'
import type { ProofsHere } from './proofs-here.ts'
import { sessionViews } from './session-views.ts'

export interface SessionLifecycleOptions {
  directory: Directory
  proposer: Proposer
  clock: Clock
  /** Holds re-authentications in memory while there is no quorum. */
  proofs: Pick<ProofsHere, 'add'>
  /** Set only on an edge node. */
  remoteCore?: { offline: Pick<RemoteCore['offline'], 'has'> } | null
}

export type SessionRequest = Origin & {
  isBrowser: boolean
  passwordHash?: string
  factor?: ShownFactor
  after?: string
  method?: 'ldap' | 'ldap-cache'
  sso?: { isFresh: boolean }
}

/** Opens, lists and ends the sessions of authenticated users. It checks no credentials. */
export class SessionLifecycle {
  readonly #o: SessionLifecycleOptions

  constructor(options: SessionLifecycleOptions) {
    this.#o = options
  }

  async open(person: PersonRecord, device: DeviceRecord | null, request: SessionRequest): Promise<SignedIn> {
    const { session, secrets } = newSession(person, device, { ...request, ...this.#lifetime() })
    const { proposer, directory, remoteCore } = this.#o
    await proposer.propose('session.create', actorOf(person, request), session)
    const isOffline = remoteCore?.offline.has(session.id) === true
    return {
      ...secrets,
      ...loginResult(isOffline ? { ...person, role: 'member' } : person, session, device),
      // An edge node shortens the lifetime during an outage.
      expiresAt: directory.sessions.get(session.id)?.expiresAt ?? session.expiresAt,
      ...(isOffline && { isOfSite: true }),
    }
  }

  /** One command consumes the recovery code, sets the new password and opens the session. */
  async openByRecovery(
    person: PersonRecord,
    request: Origin & { isBrowser: boolean },
    { codeHash, hashNewPassword }: { codeHash: string; hashNewPassword: () => Promise<string> },
  ): Promise<SignedIn> {
    const { session, secrets } = newSession(person, null, { ...request, ...this.#lifetime() })
    await this.#o.proposer.propose('auth.recover', actorOf(person, request), {
      personId: person.id,
      codeHash,
      passwordHash: await hashNewPassword(),
      session,
    })
    return { ...secrets, ...loginResult(person, session, null), mustChange: false }
  }

  /** Without a quorum, the re-authentication is valid on this node only. */
  async markReauthenticated(caller: Caller): Promise<void> {
    try {
      await this.#o.proposer.propose('session.prove', callerActor(caller), { id: caller.sessionId })
    } catch (error) {
      if (!isWithoutMajority(error)) throw error
      this.#o.proofs.add(caller.sessionId)
    }
  }

  signedInAt({ sessionId }: Caller): number | null {
    return this.#o.directory.sessions.get(sessionId)?.createdAt ?? null
  }

  storeUntil({ sessionId }: Caller): number | null {
    const { directory } = this.#o
    const session = directory.sessions.get(sessionId)
    if (session === undefined || !facilitySettings(directory).browserStorage) return null
    return sessionLife(directory, session).expiresAt
  }

  endsSoonAt({ sessionId }: Caller): number | null {
    const { directory, clock } = this.#o
    const session = directory.sessions.get(sessionId)
    if (session === undefined || clock.now() < sessionWarningAt(directory, session)) return null
    return sessionLife(directory, session).expiresAt
  }

  list(caller: Caller): SessionView[] {
    return sessionViews(this.#o.directory, caller.personId, caller.sessionId)
  }

  async signOut(caller: Caller): Promise<void> {
    await this.#o.proposer.propose('session.end', callerActor(caller), {
      id: caller.sessionId,
      reason: 'signed out',
    })
  }

  /** @throws HoldfastError `not-found` unless the session belongs to the caller */
  async end(id: string, caller: Caller): Promise<void> {
    if (this.#o.directory.sessions.get(id)?.personId !== caller.personId)
      throw new HoldfastError('not-found', 'This session was not found.')
    await this.#o.proposer.propose('session.end', callerActor(caller), { id, reason: 'ended by its owner' })
  }

  #lifetime(): { now: number; days: number } {
    return { now: this.#o.clock.now(), days: facilitySettings(this.#o.directory).sessionDays }
  }
}

const actorOf = (person: PersonRecord, origin: Origin): Actor => ({
  id: person.id,
  name: person.name,
  remote: origin.remote,
})
