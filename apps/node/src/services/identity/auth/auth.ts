import { proofNeeded, refusalOf } from '@holdfast/api/contract/access'
import type {
  AuthApi,
  ChangePasswordInput,
  Credential,
  LanguageInput,
  LoginInput,
  ProveInput,
  RecoverInput,
  SessionView,
  SignedIn,
} from '@holdfast/api/contract/auth'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { PasskeyLogin } from '@holdfast/api/contract/factors'
import type { IdentityProvider } from '@holdfast/api/contract/identities'
import { plainName } from '@holdfast/api/contract/name-text'
import type { AccountLanguages } from '@holdfast/api/contract/preferences'
import type { RemoteCore } from '../../../data/standing.ts'
import { callerActor } from '../../../state/commands.ts'
import { credentialsOf } from '../../../state/credentials.ts'
import type { DeviceRecord, PersonRecord } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { identityOf, providersOf } from '../../../state/identities/identity.ts'
import { refuseProviderAccount } from '../../../state/identities/local-password.ts'
import { accountLanguages } from '../../../state/preferences.ts'
import type { DpopVerifier } from '../../../trust/dpop.ts'
import { checkPassword } from '../../../trust/password-rules.ts'
import type { Rank } from '../../../trust/passwords.ts'
import { addressKey } from '../../../trust/rate-limit.ts'
import { newRecoveryCodes } from '../../../trust/recovery-codes.ts'
import { activePerson, directoryPerson, signInPerson } from './active-person.ts'
import { isWrong } from './attempts.ts'
import { lacksProof } from './device-policy.ts'
import { type LdapMatch, LdapMethod, type LdapMethodOptions } from './methods/ldap.ts'
import { PasskeyMethod, type PasskeyOptions } from './methods/passkey.ts'
import { PasswordMethod, type PasswordOptions } from './methods/password.ts'
import { RecoveryCodeMethod, type RecoveryCodeOptions } from './methods/recovery-code.ts'
import {
  requireStrongestFactor,
  SecondFactorMethod,
  type SecondFactorOptions,
} from './methods/second-factor.ts'
import { wrongCredentials } from './methods/wrong-credentials.ts'
import { cachedPasswordDiffers, offlineRefusal } from './offline/refusals.ts'
import { SessionLifecycle, type SessionLifecycleOptions, type SessionRequest } from './session-lifecycle.ts'
import { notYourKey, ownDevice, type ShownDevice, shownDevice } from './shown-device.ts'
import { Throttle, type ThrottleOptions } from './throttle.ts'

export type AuthOptions = PasswordOptions &
  LdapMethodOptions &
  PasskeyOptions &
  RecoveryCodeOptions &
  SecondFactorOptions &
  Omit<ThrottleOptions, 'isEdge'> &
  Omit<SessionLifecycleOptions, 'remoteCore'> & {
    dpop: DpopVerifier
    /** Set only on an edge node, which checks sign-ins itself only during an outage. */
    remoteCore?: { offline: Pick<RemoteCore['offline'], 'has' | 'leaseMs' | 'isLeaseOver'> } | null
  }

/** A directory account has a `method`, `loginNames` and no `hash`. */
type Identified = { person: PersonRecord; hash: string | null } & Partial<LdapMatch>

/** Orders the steps of each authentication call: throttling, the credential checks in `methods/`, then the session. */
export class AuthService implements AuthApi {
  private readonly o: AuthOptions
  private readonly password: PasswordMethod
  private readonly ldap: LdapMethod
  private readonly passkey: PasskeyMethod
  private readonly recoveryCode: RecoveryCodeMethod
  private readonly secondFactor: SecondFactorMethod
  private readonly throttle: Throttle
  private readonly lifecycle: SessionLifecycle

  constructor(options: AuthOptions) {
    this.o = options
    this.password = new PasswordMethod(options)
    this.ldap = new LdapMethod(options)
    this.passkey = new PasskeyMethod(options)
    this.recoveryCode = new RecoveryCodeMethod(options)
    this.secondFactor = new SecondFactorMethod(options)
    this.throttle = new Throttle({ ...options, isEdge: Boolean(options.remoteCore) })
    this.lifecycle = new SessionLifecycle(options)
  }

  /**
   * @param caller the request's existing session, if any
   * @throws HoldfastError `code-needed`, `wrong-credentials`, `locked-out`, `rate-limited`, `device-revoked`, `proof-invalid`
   */
  async login(value: LoginInput, origin: Origin, caller: Caller | null = null): Promise<SignedIn> {
    // Without a quorum the result cannot be stored and clients retry, so fail before hashing or counting the attempt.
    this.o.proposer.admit()
    const shown = await shownDevice(this.o, value.proof, 'auth.login')
    const { remoteCore } = this.o
    const { name, loginName } = await this.resolveName(value.name, origin)
    const known = this.throttle.knownSource(name, { browser: origin.browser, device: shown.device })
    const signIn = async () => {
      this.admitOffline({ ...value, name }, shown, origin)
      const queue =
        known === null
          ? ({ rank: 'stranger', who: addressKey(origin.remote) } as const)
          : ({ rank: 'known', who: plainName(name) } as const)
      const { person, hash, method, loginNames }: Identified = remoteCore
        ? await this.password.identify({ ...value, name }, queue)
        : await this.identify(value, loginName, { queue, remote: origin.remote })
      const device = ownDevice(shown, { person, isBrowser: value.cookie })
      const factor = await this.secondFactor.verify(person, value.factor, { origin, caller })
      const session = await this.lifecycle.open(person, device, {
        ...origin,
        isBrowser: value.cookie,
        ...(hash !== null && { passwordHash: hash }),
        ...(method && { method }),
        ...(factor && { factor }),
        ...(factor === 'session' && caller && { after: caller.sessionId }),
      })
      const mustChange = this.o.directory.people.get(person.id)?.mustChange ?? false
      const signedIn = { ...session, mustChange, ...(loginNames && { loginNames }) }
      if (hash !== null) await this.password.rehashIfOutdated({ person, hash }, value.password, signedIn)
      return signedIn
    }
    try {
      return await this.throttle.guessable({ name, remote: origin.remote, known }, signIn)
    } catch (error) {
      throw remoteCore && isWrong(error) ? cachedPasswordDiffers() : error
    }
  }

  /** @throws HoldfastError `proof-invalid`, `wrong-credentials`, `rate-limited` */
  async loginWithPasskey(value: PasskeyLogin, origin: Origin): Promise<SignedIn> {
    const { factor, cookie: isBrowser } = value
    this.o.proposer.admit()
    const shown = await shownDevice(this.o, value.proof, 'auth.loginWithPasskey')
    const claimed = await this.passkey.claimedOwner(factor)
    return this.throttle.unguessable({ name: claimed?.name ?? '', remote: origin.remote }, async () => {
      const person = await this.passkey.identify(factor, claimed, origin)
      const device = ownDevice(shown, { person, isBrowser })
      return this.lifecycle.open(person, device, { ...origin, isBrowser, factor: factor.kind })
    })
  }

  /**
   * A recovery code has 80 random bits, so a valid one is accepted even during a lockout.
   * @throws HoldfastError `wrong-credentials`, `rate-limited`, `weak-password`
   */
  async recover(value: RecoverInput, origin: Origin): Promise<SignedIn> {
    const { directory, proposer, passwords } = this.o
    proposer.admit()
    const settings = facilitySettings(directory)
    checkPassword(value.newPassword, {
      minLength: settings.passwordMinLength,
      notEqualTo: [value.name, settings.facility],
    })
    return this.throttle.unguessable({ name: value.name, remote: origin.remote }, async () => {
      const { person, codeHash } = await this.recoveryCode.identify(value)
      refuseProviderAccount(person)
      const request = { ...origin, isBrowser: value.cookie }
      const hashNewPassword = () => passwords.hash(value.newPassword, person.name)
      return this.lifecycle.openByRecovery(person, request, { codeHash, hashNewPassword })
    })
  }

  /** Opens a session without a credential check, for the owner that initial set-up has just created. */
  openSession(person: PersonRecord, device: DeviceRecord | null, request: SessionRequest): Promise<SignedIn> {
    return this.lifecycle.open(person, device, request)
  }

  /**
   * Re-authenticates the caller. It works without a quorum, so that an owner can recover the cluster.
   * @throws HoldfastError `code-needed`, `passkey-needed`, `wrong-credentials`, `locked-out`, `rate-limited`
   */
  async prove(value: ProveInput, caller: Caller): Promise<void> {
    const person = this.o.directory.people.get(caller.personId)
    if (person === undefined || person.factors.length === 0) {
      if (value.kind !== 'password') throw wrongCredentials('You have no second factor; enter your password.')
      await this.confirmPassword(value.password, caller)
    } else {
      const proof = requireStrongestFactor(person, value)
      await this.throttleBySession(caller, () => this.secondFactor.confirm(person, proof, caller))
    }
    await this.lifecycle.markReauthenticated(caller)
  }

  /** Empty while a core node could not revoke them with a password change. */
  credentials({ personId, sessionId }: Caller): Credential[] {
    const { db, directory, clock } = this.o
    const person = directory.people.get(personId)
    if (person === undefined || !coreSupports(directory, 'passwordChange')) return []
    const rows = { all: <T>(sql: string, ...args: unknown[]) => db.prepare(sql).all(...args) as T[] }
    return credentialsOf({ rows, directory, at: clock.now() }, person, sessionId)
  }

  /** A password alone must not remove a second factor, nor anything from a session that may not list the credentials. */
  private admitRevocation(keep: readonly string[], caller: Caller): void {
    const refusal = refusalOf('auth.credentials', caller)
    if (refusal !== null) throw refusal
    const ended = this.credentials(caller).filter(({ id }) => !keep.includes(id))
    if (!caller.isProven && ended.some(({ kind }) => kind === 'code' || kind === 'passkey'))
      throw proofNeeded()
  }

  /** @throws HoldfastError `wrong-credentials`, `locked-out`, `rate-limited`, `weak-password`, `proof-needed` */
  async changePassword(value: ChangePasswordInput, caller: Caller): Promise<void> {
    const { passwords, directory, proposer } = this.o
    refuseProviderAccount(directory.people.get(caller.personId))
    await this.confirmSelf(value.current, caller)
    const settings = facilitySettings(directory)
    checkPassword(value.next, {
      minLength: settings.passwordMinLength,
      notEqualTo: [caller.name, caller.displayName, settings.facility],
    })
    if (value.next === value.current)
      throw new HoldfastError('weak-password', 'The new password is the same as the old one; choose another.')
    const { keep = null } = value
    if (keep !== null) this.admitRevocation(keep, caller)
    const [actor, session] = [callerActor(caller), caller.sessionId]
    const passwordHash = await passwords.hash(value.next, caller.name)
    if (coreSupports(directory, 'passwordChange'))
      await proposer.propose('person.changePassword', actor, { passwordHash, session, keep })
    else {
      const password = { id: actor.id, passwordHash, mustChange: false, keepSession: session }
      await proposer.propose('person.setPassword', actor, password)
    }
  }

  /** @throws HoldfastError `wrong-credentials`, `locked-out`, `rate-limited`, `proof-needed` */
  async renewRecoveryCodes(
    { password }: { password?: string | undefined },
    caller: Caller,
  ): Promise<{ recoveryCodes: string[] }> {
    // A recovery code can replace any second factor, so the password alone is not enough.
    if (this.hasFactor(caller) && !caller.isProven) throw proofNeeded()
    await this.confirmSelf(password, caller)
    const codes = newRecoveryCodes()
    await this.o.proposer.propose('factor.renewRecoveryCodes', callerActor(caller), {
      codeHashes: codes.map(({ hash }) => hash),
      session: caller.sessionId,
    })
    return { recoveryCodes: codes.map(({ code }) => code) }
  }

  signedInAt(caller: Caller): number | null {
    return this.lifecycle.signedInAt(caller)
  }

  languages(caller: Caller): AccountLanguages {
    return accountLanguages(this.o.db, caller.personId)
  }

  async setLanguage(value: LanguageInput, caller: Caller): Promise<void> {
    await this.o.proposer.propose('preference.setLanguage', callerActor(caller), value)
  }

  storeUntil(caller: Caller): number | null {
    return this.lifecycle.storeUntil(caller)
  }

  endsSoonAt(caller: Caller): number | null {
    return this.lifecycle.endsSoonAt(caller)
  }

  needsDevice({ personId }: Caller): boolean {
    return lacksProof(this.o.directory, { personId, deviceId: null })
  }

  providers({ personId }: Caller): IdentityProvider[] {
    return providersOf(this.o.directory.people.get(personId))
  }

  async sessions(caller: Caller): Promise<SessionView[]> {
    return this.lifecycle.list(caller)
  }

  logout(caller: Caller): Promise<void> {
    return this.lifecycle.signOut(caller)
  }

  endSession({ id }: { id: string }, caller: Caller): Promise<void> {
    return this.lifecycle.end(id, caller)
  }

  /**
   * @returns `name`: the account's name, by which attempts are counted and edge nodes cache passwords, whatever the spelling.
   *   `loginName`: the directory's name for a user who was entered with a domain.
   */
  private async resolveName(
    typed: string,
    { remote }: Origin,
  ): Promise<{ name: string; loginName: string | null }> {
    const { directory, remoteCore } = this.o
    const person = signInPerson(directory, typed)
    if (person || remoteCore || !this.ldap.isEnabled || !/[\\@]/.test(typed))
      return { name: person?.name ?? typed, loginName: null }
    const loginName = await this.throttle.lookup(remote, () => this.ldap.loginNameOf(typed))
    if (loginName === null) return { name: typed, loginName }
    return { name: directoryPerson(directory, loginName)?.name ?? loginName, loginName }
  }

  /** Tries the local password, then the directory. A name with a domain never refers to a local account. */
  private async identify(
    value: LoginInput,
    loginName: string | null,
    request: { queue: { rank: Rank; who: string }; remote: string },
  ): Promise<Identified> {
    if (loginName !== null)
      return { ...(await this.ldap.identify({ ...value, name: loginName }, request)), hash: null }
    const local = this.o.directory.personNamed(value.name)
    // The password of an owner or a service never reaches the directory, not even a mistyped one.
    if (!this.ldap.isEnabled || local?.role === 'owner' || local?.kind === 'service')
      return this.password.identify(value, request.queue)
    try {
      return await this.password.identify(value, request.queue)
    } catch (error) {
      if (!isWrong(error)) throw error
      return { ...(await this.ldap.identify(value, request)), hash: null }
    }
  }

  private admitOffline(
    { name, cookie }: LoginInput,
    { device, refusal }: ShownDevice,
    { remote }: Origin,
  ): void {
    const { remoteCore, directory, logger } = this.o
    if (!remoteCore) return
    // An invalid proof has its own reason, such as a wrong clock.
    if (!cookie && refusal instanceof HoldfastError && refusal.message !== notYourKey) throw refusal
    const person = activePerson(directory, name)
    const error = offlineRefusal(remoteCore.offline, {
      hasDevice: device?.status === 'approved' && device.personId === person?.id,
      hasPassword: this.password.isSet(person?.id ?? ''),
    })
    if (error === null) return
    logger.info({ name: person?.name ?? '', remote, reason: error.message }, 'offline sign-in refused')
    throw error
  }

  /** Requires the password, or a recent re-authentication if the user has a second factor or an identity provider. */
  private async confirmSelf(password: string | undefined, caller: Caller): Promise<void> {
    this.o.proposer.admit()
    if (password !== undefined) return this.confirmPassword(password, caller)
    if (!caller.isProven || !(this.hasFactor(caller) || this.providers(caller).length > 0))
      throw proofNeeded()
  }

  private hasFactor({ personId }: Caller): boolean {
    return this.o.directory.people.get(personId)?.factors.length !== 0
  }

  private async confirmPassword(password: string, caller: Caller): Promise<void> {
    const person = this.o.directory.people.get(caller.personId)
    if (person && identityOf(person, 'ldap') && this.ldap.isEnabled)
      return this.throttleBySession(caller, () => this.ldap.confirm(person, password))
    if (identityOf(person, 'oidc'))
      throw new HoldfastError(
        'conflict',
        'Your account has no password. Re-authenticate with single sign-on.',
      )
    return this.throttleBySession(caller, () => this.password.confirm(caller, password))
  }

  /** Counts failures per session, so an attacker with a stolen session can neither guess freely nor lock the user out. */
  private throttleBySession({ name, remote, sessionId }: Caller, check: () => Promise<void>): Promise<void> {
    return this.throttle.guessable({ name, remote, known: sessionId }, check)
  }
}
