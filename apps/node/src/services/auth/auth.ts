import { proofNeeded } from '@holdfast/api/contract/access'
import type {
  AuthApi,
  ChangePasswordInput,
  LoginInput,
  ProveInput,
  RecoverInput,
  SessionView,
  SignedIn,
} from '@holdfast/api/contract/auth'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { PasskeyLogin } from '@holdfast/api/contract/factors'
import { plainName } from '@holdfast/api/contract/name-text'
import type Database from 'better-sqlite3'
import type { Home } from '../../data/standing.ts'
import type { Proposer } from '../../log/proposer.ts'
import { isWithoutMajority } from '../../log/settle.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import { codeNeeded, unknownPasskey, wrongPassword } from '../../state/apply/auth.ts'
import type { ShownFactor } from '../../state/apply/session-payload.ts'
import { type Actor, callerActor } from '../../state/commands.ts'
import type { DeviceRecord, Directory, PersonRecord } from '../../state/directory.ts'
import { facilitySettings } from '../../state/facility-settings.ts'
import { factorDemand } from '../../state/factor-demand.ts'
import { sessionLife } from '../../state/session-life.ts'
import type { DpopVerifier } from '../../trust/dpop.ts'
import { checkPassword } from '../../trust/password-rules.ts'
import type { Passwords, Rank } from '../../trust/passwords.ts'
import { addressKey } from '../../trust/rate-limit.ts'
import { hashRecoveryCode, newRecoveryCodes } from '../../trust/recovery-codes.ts'
import { hashToken } from '../../trust/tokens.ts'
import { type FactorsService, time } from '../factors/factors.ts'
import { type Attempt, type Attempts, isWrong } from './attempts.ts'
import { LateRefusals } from './late-refusals.ts'
import { loginResult, newSession } from './new-session.ts'
import { cachedPasswordDiffers, offlineRefusal } from './offline/refusals.ts'
import type { ProofsHere } from './proofs-here.ts'
import { sessionViews } from './session-views.ts'
import { notYourKey, ownDevice, type ShownDevice } from './shown-device.ts'

export interface AuthOptions {
  directory: Directory
  /** Reads password hashes, which memory does not hold. */
  db: Database.Database
  proposer: Proposer
  attempts: Attempts
  passwords: Pick<Passwords, 'hash' | 'verify' | 'needsRehash'>
  dpop: DpopVerifier
  clock: Clock
  logger: Logger
  factors: Pick<FactorsService, 'prove' | 'ownerOf' | 'hasJustProven'>
  /** For proofs that cannot be stored. */
  proofs: Pick<ProofsHere, 'add'>
  /** Resolves when this node is up to date, or cannot be. */
  newest: () => Promise<unknown>
  /** Only at an edge node, which checks sign-ins itself only during an outage. */
  home?: { offline: Pick<Home['offline'], 'has' | 'leaseMs' | 'isLeaseOver'> } | null
}

/** Signing in and out. Every failure is an event of the audit log and counts towards the lock-out. */
export class AuthService implements AuthApi {
  private readonly o: AuthOptions
  private readonly passwordHash: Database.Statement
  private readonly browser: Database.Statement
  private readonly recoveryCode: Database.Statement
  private readonly lateRefusals = new LateRefusals()

  constructor(options: AuthOptions) {
    this.o = options
    this.passwordHash = options.db.prepare('SELECT passwordHash FROM person WHERE id = ?').pluck()
    this.browser = options.db.prepare('SELECT 1 FROM browser WHERE personId = ? AND hash = ?').pluck()
    this.recoveryCode = options.db
      .prepare('SELECT 1 FROM recovery_code WHERE personId = ? AND hash = ? AND usedAt IS NULL')
      .pluck()
  }

  /**
   * @param caller who has signed in already, if anybody
   * @throws HoldfastError `code-needed`, `wrong-credentials`, `locked-out`, `rate-limited`, `device-revoked`, `proof-invalid`
   */
  async login(value: LoginInput, origin: Origin, caller: Caller | null = null): Promise<SignedIn> {
    // The result of every attempt is stored. Without a majority that is impossible, and clients ask again: then no hash is
    // computed and nothing is counted.
    this.o.proposer.admit()
    const shown = await this.shownDevice(value, 'auth.login')
    const known = this.knownPlace(value.name, { browser: origin.browser, shown })
    return this.judge({ name: value.name, remote: origin.remote, known }, async () => {
      this.admitOffline(value, shown, origin)
      const asked =
        known === null
          ? ({ rank: 'stranger', who: addressKey(origin.remote) } as const)
          : ({ rank: 'known', who: plainName(value.name) } as const)
      const { person, hash } = await this.personWith(value, asked)
      const device = ownDevice(shown, { person, isBrowser: value.cookie })
      const factor = await this.secondFactor(person, value, { origin, caller })
      const session = await this.openSession(person, device, {
        ...origin,
        isBrowser: value.cookie,
        passwordHash: hash,
        ...(factor && { factor }),
        ...(factor === 'session' && caller && { after: caller.sessionId }),
      })
      const mustChange = this.o.directory.people.get(person.id)?.mustChange ?? false
      // The same password again must not count as one that the person has chosen.
      if (person.pastClosedAt === null && !mustChange && this.o.passwords.needsRehash(hash))
        await this.rehash({ person, hash, password: value.password, sessionId: session.sessionId })
      return { ...session, mustChange }
    }).catch((error: unknown) => {
      throw this.o.home && isWrong(error) ? cachedPasswordDiffers() : error
    })
  }

  private admitOffline(
    { name, cookie }: LoginInput,
    { device, refusal }: ShownDevice,
    { remote }: Origin,
  ): void {
    const { home, logger } = this.o
    if (!home) return
    // An invalid proof has its own reason, such as a wrong clock.
    if (!cookie && refusal instanceof HoldfastError && refusal.message !== notYourKey) throw refusal
    const person = this.activePerson(name)
    const error = offlineRefusal(home.offline, {
      hasDevice: device?.status === 'approved' && device.personId === person?.id,
      hasPassword: this.passwordHash.get(person?.id ?? '') != null,
    })
    if (error === null) return
    logger.info({ name: person?.name ?? '', remote, reason: error.message }, 'offline sign-in refused')
    throw error
  }

  /** What the person shows besides the password; null for those who have no factor. */
  private async secondFactor(
    person: PersonRecord,
    { factor }: LoginInput,
    { origin, caller }: { origin: Origin; caller: Caller | null },
  ): Promise<ShownFactor | null> {
    const { factors, clock, directory } = this.o
    if (person.factors.length === 0) return null
    if (factors.hasJustProven(caller, person)) return 'session'
    const wantsPasskey =
      person.factors.includes('passkey') &&
      (!person.factors.includes('code') || factorDemand(directory, person) === 'passkey')
    if (factor === undefined || (wantsPasskey && factor.kind === 'code')) throw factorNeeded(wantsPasskey)
    if (await factors.prove(person, factor, origin)) return factor.kind
    throw wrong(wrongFactor[factor.kind](clock.now()))
  }

  /** @throws HoldfastError `proof-invalid`, `wrong-credentials`, `rate-limited` */
  async loginWithPasskey(value: PasskeyLogin, origin: Origin): Promise<SignedIn> {
    const { factor, cookie: isBrowser } = value
    const { factors, proposer } = this.o
    proposer.admit()
    const shown = await this.shownDevice(value, 'auth.loginWithPasskey')
    const person = await factors.ownerOf(factor)
    return this.unguessable({ name: person?.name ?? '', remote: origin.remote }, async () => {
      if (person?.status !== 'active' || !(await factors.prove(person, factor, origin)))
        throw wrong(unknownPasskey)
      const device = ownDevice(shown, { person, isBrowser })
      return this.openSession(person, device, { ...origin, isBrowser, factor: factor.kind })
    })
  }

  /**
   * A code has 80 random bits, so nothing holds up the owner of a good one, and a wrong one costs the same for every name.
   * @throws HoldfastError `wrong-credentials`, `rate-limited`, `weak-password`
   */
  async recover(value: RecoverInput, origin: Origin): Promise<SignedIn> {
    const { directory, proposer } = this.o
    proposer.admit()
    const settings = facilitySettings(directory)
    checkPassword(value.newPassword, {
      minLength: settings.passwordMinLength,
      notEqualTo: [value.name, settings.facility],
    })
    return this.unguessable({ name: value.name, remote: origin.remote }, () => this.useCode(value, origin))
  }

  /** Has something judged that nobody can guess; wrong ones are written into the audit log within bounds. */
  private unguessable<T>(from: Omit<Attempt, 'known'>, judge: () => Promise<T>): Promise<T> {
    return this.lateRefusals.of(async () => {
      try {
        return await judge()
      } catch (error) {
        if (isWrong(error)) {
          this.o.attempts.noteWrongCode(from.remote)
          await this.noteFailure(from)
        }
        throw error
      }
    })
  }

  private async useCode(
    { name, code, newPassword, cookie }: RecoverInput,
    origin: Origin,
  ): Promise<SignedIn> {
    const codeHash = hashRecoveryCode(code)
    const person = await this.personWithCode(name, codeHash)
    if (person === undefined || codeHash === null) throw wrong(wrongRecovery)
    const { session, secrets } = newSession(person, null, { ...origin, ...this.life(), isBrowser: cookie })
    await this.o.proposer.propose('auth.recover', actorOf(person, origin), {
      personId: person.id,
      codeHash,
      passwordHash: await this.o.passwords.hash(newPassword, person.name),
      session,
    })
    return { ...secrets, ...loginResult(person, session, null), mustChange: false }
  }

  /** A new session of a person whose identity has been shown. */
  async openSession(
    person: PersonRecord,
    device: DeviceRecord | null,
    origin: Origin & { isBrowser: boolean; passwordHash?: string; factor?: ShownFactor; after?: string },
  ): Promise<SignedIn> {
    const { session, secrets } = newSession(person, device, { ...origin, ...this.life() })
    const { proposer, directory, home } = this.o
    await proposer.propose('session.create', actorOf(person, origin), session)
    const isOffline = home?.offline.has(session.id) === true
    return {
      ...secrets,
      ...loginResult(isOffline ? { ...person, role: 'member' } : person, session, device),
      // A site that is cut off gives it less time.
      expiresAt: directory.sessions.get(session.id)?.expiresAt ?? session.expiresAt,
      ...(isOffline && { isOfSite: true }),
    }
  }

  /**
   * It works without a majority, too: who is left decides then how the cluster goes on.
   * @throws HoldfastError `code-needed`, `passkey-needed`, `wrong-credentials`, `locked-out`, `rate-limited`
   */
  async prove(value: ProveInput, caller: Caller): Promise<void> {
    const { directory, factors, clock, proposer, proofs } = this.o
    const person = directory.people.get(caller.personId)
    if (person === undefined || person.factors.length === 0) {
      if (value.kind !== 'password') throw wrong('You have no second factor; enter your password.')
      await this.confirmPassword(value.password, caller)
    } else {
      const isStrongest =
        value.kind !== 'password' && !(value.kind === 'code' && person.factors.includes('passkey'))
      if (!isStrongest) throw factorNeeded(person.factors.includes('passkey'))
      const { name, remote, sessionId: known } = caller
      await this.judge({ name, remote, known }, async () => {
        if (!(await factors.prove(person, value, caller, 'log-or-node')))
          throw wrong(wrongFactor[value.kind](clock.now()))
      })
    }
    try {
      await proposer.propose('session.prove', callerActor(caller), { id: caller.sessionId })
    } catch (error) {
      if (!isWithoutMajority(error)) throw error
      proofs.add(caller.sessionId)
    }
  }

  storeUntil({ sessionId }: Caller): number | null {
    const { directory } = this.o
    const session = directory.sessions.get(sessionId)
    if (session === undefined || !facilitySettings(directory).browserStorage) return null
    return sessionLife(directory, session).expiresAt
  }

  async logout(caller: Caller): Promise<void> {
    await this.o.proposer.propose('session.end', callerActor(caller), {
      id: caller.sessionId,
      reason: 'signed out',
    })
  }

  /** @throws HoldfastError `wrong-credentials`, `locked-out`, `rate-limited`, `weak-password` */
  async changePassword(value: ChangePasswordInput, caller: Caller): Promise<void> {
    const { passwords, directory, proposer } = this.o
    await this.confirmSelf(value.current, caller)
    const settings = facilitySettings(directory)
    checkPassword(value.next, {
      minLength: settings.passwordMinLength,
      notEqualTo: [caller.name, caller.displayName, settings.facility],
    })
    if (value.next === value.current)
      throw new HoldfastError('weak-password', 'The new password is the same as the old one; choose another.')
    await proposer.propose('person.setPassword', callerActor(caller), {
      id: caller.personId,
      passwordHash: await passwords.hash(value.next, caller.name),
      mustChange: false,
      keepSession: caller.sessionId,
    })
  }

  /** @throws HoldfastError `wrong-credentials`, `locked-out`, `rate-limited`, `proof-needed` */
  async renewRecoveryCodes(
    { password }: { password?: string | undefined },
    caller: Caller,
  ): Promise<{ recoveryCodes: string[] }> {
    // A code stands for every factor.
    if (this.hasFactor(caller) && !caller.isProven) throw proofNeeded()
    await this.confirmSelf(password, caller)
    const codes = newRecoveryCodes()
    await this.o.proposer.propose('factor.renewRecoveryCodes', callerActor(caller), {
      codeHashes: codes.map(({ hash }) => hash),
      session: caller.sessionId,
    })
    return { recoveryCodes: codes.map(({ code }) => code) }
  }

  async sessions(caller: Caller): Promise<SessionView[]> {
    return sessionViews(this.o.directory, caller.personId, caller.sessionId)
  }

  async endSession({ id }: { id: string }, caller: Caller): Promise<void> {
    if (this.o.directory.sessions.get(id)?.personId !== caller.personId)
      throw new HoldfastError('not-found', 'This session was not found.')
    await this.o.proposer.propose('session.end', callerActor(caller), { id, reason: 'ended by its owner' })
  }

  /** By the password; who has a second factor may have shown that within the last minutes instead. */
  private async confirmSelf(password: string | undefined, caller: Caller): Promise<void> {
    this.o.proposer.admit()
    if (password !== undefined) return this.confirmPassword(password, caller)
    if (!caller.isProven || !this.hasFactor(caller)) throw proofNeeded()
  }

  private hasFactor({ personId }: Caller): boolean {
    return this.o.directory.people.get(personId)?.factors.length !== 0
  }

  /** The thief of a session must not find out the password; nor can they keep its owner from signing in. */
  private async confirmPassword(
    password: string,
    { name, remote, sessionId, personId }: Caller,
  ): Promise<void> {
    await this.judge({ name, remote, known: sessionId }, async () => {
      const hash = (this.passwordHash.get(personId) as string | null) ?? null
      if (!(await this.o.passwords.verify(hash, password, { who: name }))) throw wrong(wrongPassword)
    })
  }

  /** Has an attempt judged within its bounds, and writes each wrong one into the audit log. */
  private judge<T>(attempt: Attempt, judge: () => Promise<T>): Promise<T> {
    return this.lateRefusals.of(() =>
      this.o.attempts.judge(attempt, async () => {
        try {
          return await judge()
        } catch (error) {
          if (isWrong(error)) await this.noteFailure(attempt)
          throw error
        }
      }),
    )
  }

  private async noteFailure({ name, remote }: Omit<Attempt, 'known'>): Promise<void> {
    const person = this.activePerson(name)
    // What nobody is called may be a password in the wrong field.
    const known = person?.name ?? ''
    const { proposer, directory, attempts, logger, home } = this.o
    if (home)
      return logger.warn({ name: known, remote }, 'offline sign-in refused: the cached password differs')
    try {
      await proposer.propose(
        'login.failed',
        { id: 'anonymous', name: known, remote },
        {
          name: known,
          personId: person?.id ?? null,
          attempts: facilitySettings(directory).lockoutAttempts,
          count: 1,
          waitMs: attempts.waitMs(name),
        },
      )
    } catch (error) {
      // The attempt counts all the same.
      if (!isWithoutMajority(error)) throw error
      logger.warn({ name: known, remote }, 'a failed sign-in could not be audited: no quorum')
    }
  }

  /** Whose name and password these are. @throws HoldfastError `wrong-credentials`, after the same work for every name */
  private async personWith(
    { name, password }: LoginInput,
    asked: { rank: Rank; who: string },
  ): Promise<{ person: PersonRecord; hash: string }> {
    const find = () => {
      const person = this.activePerson(name)
      return { person, hash: person ? ((this.passwordHash.get(person.id) as string | null) ?? null) : null }
    }
    const { passwords, newest } = this.o
    const first = find()
    if ((await passwords.verify(first.hash, password, asked)) && first.person && first.hash !== null)
      return { person: first.person, hash: first.hash }
    // Another node may have given the password a moment ago: the newest is waited for before anybody is refused.
    await newest()
    const { person, hash } = find()
    if (
      person === undefined ||
      hash === null ||
      hash === first.hash ||
      !(await passwords.verify(hash, password, asked))
    )
      throw wrong(wrongPassword)
    return { person, hash }
  }

  private async personWithCode(name: string, codeHash: string | null): Promise<PersonRecord | undefined> {
    const find = () => {
      const person = this.activePerson(name)
      return this.recoveryCode.get(person?.id ?? '', codeHash ?? '') === 1 ? person : undefined
    }
    const known = find()
    if (known !== undefined || codeHash === null) return known
    await this.o.newest()
    return find()
  }

  private activePerson(name: string): PersonRecord | undefined {
    const person = this.o.directory.personNamed(name)
    return person?.status === 'active' ? person : undefined
  }

  /** The browser or device from which the person with this name has signed in before; null: a stranger asks. */
  private knownPlace(
    name: string,
    { browser, shown }: { browser: string | undefined; shown: ShownDevice },
  ): string | null {
    const person = this.activePerson(name)
    if (person === undefined) return null
    const { device } = shown
    if (device && device.personId === person.id && device.status !== 'revoked') return device.id
    if (browser === undefined) return null
    const hash = hashToken(browser)
    return this.browser.get(person.id, hash) === 1 ? hash : null
  }

  /** The device whose key signed the proof. What is wrong with it is told to those only who know the password. */
  private async shownDevice({ proof }: Pick<LoginInput, 'proof'>, call: string): Promise<ShownDevice> {
    if (proof === undefined) return {}
    try {
      const { thumbprint } = await this.o.dpop.verify(proof, { method: 'POST', path: `/trpc/${call}` })
      const device = this.o.directory.devicesByThumbprint.get(thumbprint)
      return device ? { device } : { refusal: new HoldfastError('proof-invalid', notYourKey) }
    } catch (error) {
      return { refusal: error }
    }
  }

  private life(): { now: number; days: number } {
    return { now: this.o.clock.now(), days: facilitySettings(this.o.directory).sessionDays }
  }

  /** The session is open already: if this fails, it is done at the next sign-in. */
  private async rehash(signedIn: {
    person: PersonRecord
    hash: string
    password: string
    sessionId: string
  }): Promise<void> {
    const { person, hash, password, sessionId } = signedIn
    try {
      const passwordHash = await this.o.passwords.hash(password, person.name)
      // Changed meanwhile: the old password must not come back.
      if (this.passwordHash.get(person.id) !== hash) return
      await this.o.proposer.propose(
        'person.setPassword',
        { id: person.id, name: person.name, remote: '' },
        { id: person.id, passwordHash, mustChange: person.mustChange, keepSession: sessionId },
      )
    } catch (error) {
      this.o.logger.warn({ err: error, person: person.id }, 'a password could not be rehashed')
    }
  }
}

const actorOf = (person: PersonRecord, origin: Origin): Actor => ({
  id: person.id,
  name: person.name,
  remote: origin.remote,
})

const wrongRecovery = 'The name or recovery code is wrong, or the code was already used.'
const wrongFactor = {
  passkey: () => 'This passkey belongs to another user.',
  ticket: () => 'The passkey confirmation has expired or belongs to another user. Use your passkey again.',
  code: (now: number) =>
    `The code is wrong or was already used. Compare your authenticator app's clock with the node's time, ${time(now)}, or wait for the next code.`,
  'recovery-code': () => 'The recovery code is wrong or was already used.',
}
const factorNeeded = (isPasskey: boolean) =>
  isPasskey
    ? new HoldfastError(
        'passkey-needed',
        'Your passkey is also required. Version 0.1 clients do not support passkeys and must be updated.',
      )
    : new HoldfastError('code-needed', codeNeeded)
const wrong = (message: string) => new HoldfastError('wrong-credentials', message)
