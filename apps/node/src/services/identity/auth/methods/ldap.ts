import type { LoginInput } from '@holdfast/api/contract/auth'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ProviderMapping } from '@holdfast/api/contract/identities'
import type { Clock } from '../../../../platform/clock.ts'
import { wrongPassword } from '../../../../state/apply/auth.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { PersonRecord } from '../../../../state/directory.ts'
import { identityOf, loginKey } from '../../../../state/identities/identity.ts'
import type { Passwords, Rank } from '../../../../trust/passwords.ts'
import { type ProvisionOptions, provision } from '../../identities/provision.ts'
import { LdapError } from '../../ldap/ldap-error.ts'
import type { LdapAuthentication, LdapSource } from '../../ldap/ldap-source.ts'
import type { LdapVerdict } from '../../ldap/session.ts'
import { directoryPerson } from '../active-person.ts'
import { type CachedSignIn, cachedLoginName, cachedSignIn, encodeCachedHash } from './ldap-cache.ts'
import { wrongCredentials } from './wrong-credentials.ts'

export interface LdapMethodOptions extends ProvisionOptions {
  ldap: Pick<LdapSource, 'config' | 'authenticate' | 'loginNameOf'>
  passwords: Pick<Passwords, 'hash' | 'verify' | 'needsRehash'>
  clock: Clock
}

export interface LdapMatch {
  person: PersonRecord
  method: 'ldap' | 'ldap-cache'
  /** Every name with which the user can sign in. */
  loginNames: string[]
}

interface Queue {
  rank?: Rank
  who: string
}

const hourMs = 3_600_000

/** The same for every name, so that an outage does not reveal which accounts exist. */
const unreachable =
  'The name or password is wrong, or could not be checked: the directory is unreachable. Until it is back, a directory account needs the password of its last sign-in.'

/** Checks a password against the directory, or against the last successful sign-in while the directory is unreachable. */
export class LdapMethod {
  readonly #o: LdapMethodOptions

  constructor(options: LdapMethodOptions) {
    this.#o = options
  }

  get isEnabled(): boolean {
    return this.#o.ldap.config() !== null
  }

  /** The login name for `CORP\kari` or `kari@corp.example`; null for an unknown user or another domain. */
  async loginNameOf(typed: string): Promise<string | null> {
    try {
      return await this.#o.ldap.loginNameOf(typed)
    } catch (error) {
      if (!(error instanceof LdapError)) throw error
      return cachedLoginName(this.#o.db, typed)
    }
  }

  /**
   * Creates or updates the user's account on success.
   * @throws HoldfastError `wrong-credentials`; `name-taken` or `forbidden`, only for the right password
   */
  async identify(
    { name, password }: Pick<LoginInput, 'name' | 'password'>,
    { queue, remote }: { queue: Queue; remote: string },
  ): Promise<LdapMatch> {
    const { directory, ldap, passwords } = this.#o
    const answer = await ldap.authenticate(name, password)
    const config = ldap.config()
    if (config === null) throw wrongCredentials(wrongPassword)
    const subject =
      answer.outcome === 'ok' ? answer.user.subject : 'subject' in answer ? answer.subject : null
    const person =
      subject === null ? directoryPerson(directory, name) : directory.personWithSubject('ldap', subject)
    const cached = this.#cached(person)
    const isCached = await passwords.verify(cached?.hash ?? null, password, queue)
    if (answer.outcome === 'unreachable') {
      if (!isCached || !cached || person?.status !== 'active') throw wrongCredentials(unreachable)
      this.#requireRecent(cached)
      return { person, method: 'ldap-cache', loginNames: [loginKey(name), ...cached.qualifiedNames] }
    }
    if (person && cached && outdatesCache(answer, isCached))
      await this.#o.proposer.propose('identity.dropCachedPassword', systemActor, { personId: person.id })
    // Only someone who knows the password learns of a lockout, which would reveal that the account exists.
    if (answer.outcome === 'locked' && !isCached) throw wrongCredentials(wrongPassword)
    if (answer.outcome !== 'ok') throw rejection(answer)
    const isReusable = cached !== undefined && isCached && !passwords.needsRehash(cached.hash)
    const hash =
      config.offlineHours === 0 ? null : isReusable ? cached.hash : await passwords.hash(password, queue.who)
    const { qualifiedNames = [] } = answer
    const cachedHash = hash && encodeCachedHash(hash, qualifiedNames)
    const mappings = usableMappings(config.mappings, answer, this.#heldGroups())
    const account = await provision(this.#o, 'ldap', answer.user, { mappings, remote, cachedHash })
    return { person: account, method: 'ldap', loginNames: [loginKey(answer.user.name), ...qualifiedNames] }
  }

  /** Checks the password of a signed-in user, with or without a quorum. @throws HoldfastError `wrong-credentials`, `forbidden` */
  async confirm(person: PersonRecord, password: string): Promise<void> {
    const { ldap, passwords } = this.#o
    const identity = identityOf(person, 'ldap')
    const answer = await ldap.authenticate(identity?.name ?? '', password)
    if (answer.outcome === 'ok' && answer.user.subject === identity?.subject) return
    // The login name may have passed to another user since the last sync.
    if (answer.outcome === 'ok' || answer.outcome === 'unknown')
      throw wrongCredentials(
        'The directory no longer knows your login name. Sign out, and sign in with your current one.',
      )
    if (answer.outcome !== 'unreachable') throw rejection(answer)
    const cached = this.#cached(person)
    if (!cached || !(await passwords.verify(cached.hash, password, { who: person.name })))
      throw wrongCredentials(unreachable)
    this.#requireRecent(cached)
  }

  #requireRecent({ signedInAt }: CachedSignIn): void {
    const hours = this.#o.ldap.config()?.offlineHours ?? 0
    if (hours > 0 && this.#o.clock.now() - signedInAt < hours * hourMs) return
    const reason =
      hours === 0
        ? 'cached sign-in is turned off'
        : `it last confirmed your password more than ${hours} h ago`
    throw new HoldfastError(
      'forbidden',
      `The directory is unreachable, and ${reason}. Try again later, or tell an administrator.`,
    )
  }

  #cached(person: PersonRecord | undefined): CachedSignIn | undefined {
    return cachedSignIn(this.#o.db, person?.id ?? '')
  }

  #heldGroups(): string[] {
    return this.#o.directory.settings.get('ldap.sync').hold?.emptiedGroups?.map(({ id }) => id) ?? []
  }
}

/** @param isCached the entered password is the cached one */
function outdatesCache(answer: LdapVerdict, isCached: boolean): boolean {
  switch (answer.outcome) {
    case 'ok':
      return !isCached
    // Anyone can guess wrongly and cause a lockout, which must not lock the user out of the next outage.
    case 'wrong':
      return isCached
    case 'locked':
      return false
    case 'restricted':
      return answer.reason !== 'logon-hours' || !isCached
    case 'disabled':
    case 'unknown':
      return true
  }
}

/**
 * A renamed directory group must not remove users from its Holdfast group, because they would lose the history of its private
 * channels. Its role is withdrawn, since correcting the mapping restores that. The same applies to a group that a held sync
 * would empty.
 */
function usableMappings(
  mappings: readonly ProviderMapping[],
  { user, missingGroups = [] }: Extract<LdapAuthentication, { outcome: 'ok' }>,
  heldGroups: readonly string[],
): ProviderMapping[] {
  const undecided = new Set([
    ...heldGroups,
    ...mappings.filter(({ external }) => missingGroups.includes(external)).map(({ group }) => group),
  ])
  return mappings.filter(({ external, group }) => user.groups.includes(external) || !undecided.has(group))
}

const restrictions = {
  'password-expired':
    'Your directory password has expired or must be changed. Change it in the directory, then sign in again.',
  'logon-hours':
    'Your directory account may not sign in at this time. Try again during your logon hours, or ask a directory administrator.',
  workstation:
    'Your directory account may sign in only at certain computers. Ask a directory administrator to add the domain controllers to its "Log On To" list.',
  locked:
    'Your directory account is locked after too many wrong passwords. Try again later, or ask a directory administrator to unlock it.',
}

/** A disabled account is reported like a wrong password, because the directory has not checked the password. */
function rejection(answer: LdapVerdict): HoldfastError {
  if (answer.outcome === 'restricted') return new HoldfastError('forbidden', restrictions[answer.reason])
  if (answer.outcome === 'locked') return new HoldfastError('forbidden', restrictions.locked)
  return wrongCredentials(wrongPassword)
}
