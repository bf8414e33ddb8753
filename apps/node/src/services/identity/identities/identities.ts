import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type ExternalUser,
  type IdentitiesApi,
  type IdentitiesQuery,
  type IdentityLink,
  type IdentityProvider,
  type IdentityUnlink,
  type IdentityView,
  identityLimits,
  type LinkResult,
  type UnlinkResult,
} from '@holdfast/api/contract/identities'
import { limits } from '@holdfast/api/contract/limits'
import { linkRefusal } from '../../../state/apply/identities.ts'
import type { RowReader } from '../../../state/authors.ts'
import { callerActor } from '../../../state/commands.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import type { RefusedChange } from '../../../state/identities/account-change.ts'
import { credentialsSince, linkCutoff, unlinkCutoff } from '../../../state/identities/holder-credentials.ts'
import { identityOf, loginKey } from '../../../state/identities/identity.ts'
import { oidcSettingOf } from '../../../state/identities/oidc.ts'
import { accountName, printable } from './plan-account.ts'
import type { ProvisionOptions } from './provision.ts'

export interface IdentitiesOptions extends ProvisionOptions {
  /** All users of the directory. @throws HoldfastError if it is not set up or its answer is incomplete */
  directoryUsers: () => Promise<readonly ExternalUser[]>
}

type Wanted = Exclude<IdentityLink['people'], string>[number]
type Target = Pick<LinkResult['linked'][number], 'name' | 'displayName' | 'subject'>

/** Lists, links and unlinks the identities of existing accounts. */
export class IdentitiesService implements IdentitiesApi {
  readonly #o: IdentitiesOptions
  readonly #rows: RowReader = {
    all: <T>(sql: string, ...values: unknown[]) => this.#o.db.prepare(sql).all(...values) as T[],
  }

  constructor(options: IdentitiesOptions) {
    this.#o = options
  }

  async list({ provider, personId }: IdentitiesQuery): Promise<IdentityView[]> {
    const rows = this.#o.db
      .prepare(
        `SELECT personId, person.name AS personName, provider, subject, identity.name, suspendedBySync, linkedAt, signedInAt
         FROM identity JOIN person ON person.id = personId
         WHERE provider = coalesce(?, provider) AND personId = coalesce(?, personId) ORDER BY person.name, provider`,
      )
      .all(provider ?? null, personId ?? null) as IdentityView[]
    return rows.map((row) => ({ ...row, suspendedBySync: Boolean(row.suspendedBySync) }))
  }

  async link(value: IdentityLink, caller: Caller): Promise<LinkResult> {
    const { provider, people, dryRun, keepDevices = people === 'all-matching' } = value
    const result = await this.#plan(provider, people)
    for (const each of result.linked)
      Object.assign(
        each,
        this.#revocation(each.personId, (person) => linkCutoff(person, keepDevices)),
      )
    if (dryRun) return result
    const refused = new Map<string, string>()
    for (let start = 0; start < result.linked.length; start += identityLimits.batchChanges) {
      const links = result.linked
        .slice(start, start + identityLimits.batchChanges)
        .map(({ personId, subject, name }) => ({ personId, subject, name }))
      const answer = await this.#o.proposer.propose('identity.link', callerActor(caller), {
        provider,
        links,
        keepDevices,
      })
      for (const { personId, why } of answer as RefusedChange[]) refused.set(personId, why)
    }
    for (const { personId, personName } of result.linked) {
      const why = refused.get(personId)
      if (why !== undefined) result.refused.push({ person: personName, why })
    }
    return { ...result, linked: result.linked.filter(({ personId }) => !refused.has(personId)) }
  }

  async unlink(value: IdentityUnlink, caller: Caller): Promise<UnlinkResult> {
    const result = this.#revocation(value.personId, (person) => unlinkCutoff(this.#rows, person, value))
    await this.#o.proposer.propose('identity.unlink', callerActor(caller), value)
    return result
  }

  #revocation(personId: string, cutoffOf: (person: PersonRecord) => number): UnlinkResult {
    const { directory } = this.#o
    const person = directory.people.get(personId)
    if (person === undefined) return {}
    return { revoked: credentialsSince(this.#rows, personId, cutoffOf(person)) }
  }

  async #plan(provider: IdentityProvider, people: IdentityLink['people']): Promise<LinkResult> {
    const { directory } = this.#o
    // Linking deletes the local password, so without a provider the account would be locked out.
    if (provider === 'oidc' && oidcSettingOf(directory).config === null)
      throw new HoldfastError('not-found', 'Single sign-on is not set up.')
    const users = provider === 'ldap' ? new UserIndex(await this.#o.directoryUsers()) : null
    const everyone = [...directory.people.values()].filter(({ status }) => status !== 'erased')
    const isMatching = (person: PersonRecord) =>
      identityOf(person, provider) === undefined &&
      (users
        ? users.named(person.name).length > 0
        : linkRefusal(person, provider) === null && this.#cannotSignIn(person))
    const wanted: Wanted[] =
      people === 'all-matching'
        ? everyone
            .filter(isMatching)
            .map(({ name }) => ({ person: name }))
            .sort((a, b) => (a.person < b.person ? -1 : 1))
        : people
    const keyOf = ({ subject, name }: Pick<Target, 'subject' | 'name'>) =>
      subject === null ? `name ${loginKey(name)}` : `subject ${subject}`
    const holders = new Map<string, string>()
    for (const person of everyone) {
      const identity = identityOf(person, provider)
      if (identity === undefined) continue
      holders.set(keyOf(identity), person.name).set(keyOf({ ...identity, subject: null }), person.name)
    }
    const result: LinkResult = { linked: [], refused: [] }
    const seen = new Set<PersonRecord>()
    for (const each of wanted) {
      try {
        const person = directory.findPerson(each.person)
        if (person === undefined || person.status === 'erased')
          throw refusal(`There is no person ${each.person}.`)
        const why = seen.has(person) ? `${person.name} is listed twice.` : linkRefusal(person, provider)
        if (users !== null && identityOf(person, provider) && !seen.has(person))
          throw refusal(
            `${why} If the directory was rebuilt, reconnect the account: holdfast directory reconnect`,
          )
        if (why !== null) throw refusal(why)
        seen.add(person)
        if (users === null && each.subject !== undefined)
          throw refusal('Single sign-on accounts are linked by login name, not by ID.')
        const name = each.name ?? person.name
        const target = users?.find(name, each.subject) ?? { name, displayName: null, subject: null }
        const holder = holders.get(keyOf(target))
        if (holder !== undefined) throw refusal(`The identity ${target.name} is already linked to ${holder}.`)
        holders.set(keyOf(target), person.name)
        result.linked.push({
          personId: person.id,
          personName: person.name,
          personDisplayName: person.displayName,
          ...target,
        })
      } catch (error) {
        if (!(error instanceof HoldfastError)) throw error
        result.refused.push({
          person: directory.findPerson(each.person)?.name ?? each.person,
          why: error.message,
        })
      }
    }
    return result
  }

  #cannotSignIn({ id, factors, identities }: PersonRecord): boolean {
    const sql = 'SELECT 1 FROM person WHERE id = ? AND passwordHash IS NULL'
    return (
      identities.length === 0 && !factors.includes('passkey') && this.#o.db.prepare(sql).get(id) !== undefined
    )
  }
}

const refusal = (why: string) => new HoldfastError('conflict', why)

/** Directory users by subject, by login name and by the account name that they would get. */
class UserIndex {
  readonly #bySubject: Map<string, ExternalUser>
  readonly #byLogin: Map<string, ExternalUser[]>
  readonly #byAccount: Map<string | null, ExternalUser[]>

  constructor(users: readonly ExternalUser[]) {
    this.#bySubject = new Map(users.map((user) => [user.subject.toLowerCase(), user]))
    this.#byLogin = Map.groupBy(users, ({ name }) => loginKey(name))
    this.#byAccount = Map.groupBy(users, ({ name }) => accountName(name))
  }

  named(name: string): ExternalUser[] {
    return this.#byLogin.get(loginKey(name)) ?? this.#byAccount.get(name) ?? []
  }

  find(name: string, subject: string | undefined): Target {
    const [user, another] =
      subject === undefined ? this.named(name) : [this.#bySubject.get(subject.toLowerCase())]
    if (user === undefined) throw refusal(`The directory has no user ${subject ?? name}.`)
    if (another !== undefined)
      throw refusal(`Several directory users match ${name}; give the exact login name or the ID.`)
    return {
      subject: user.subject,
      name: printable(user.name, identityLimits.nameLength),
      displayName: printable(user.displayName, limits.displayNameLength),
    }
  }
}
