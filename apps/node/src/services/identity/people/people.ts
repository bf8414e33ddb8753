import { setImmediate } from 'node:timers/promises'
import type { Caller, ListQuery, Page } from '@holdfast/api/contract/calls'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { containing } from '@holdfast/api/contract/fold-text'
import type { GroupCreate, GroupUpdate, GroupView, MembersInput } from '@holdfast/api/contract/groups'
import { findByName } from '@holdfast/api/contract/name-text'
import type {
  CsvImport,
  NamesQuery,
  PeopleQuery,
  PersonAdd,
  PersonCheck,
  PersonConfirm,
  PersonDetail,
  PersonImport,
  PersonName,
  PersonUpdate,
  PersonView,
  SetPassword,
  SetRole,
} from '@holdfast/api/contract/people'
import { confirmRefusal, grantRefusal, ownPasswordRefusal } from '@holdfast/api/contract/permissions/accounts'
import { groupChangeRefusal } from '@holdfast/api/contract/permissions/channels'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { allowed } from '@holdfast/api/contract/policy'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import { demandUnusedName } from '../../../state/apply/people.ts'
import { isBuiltInSender } from '../../../state/built-in-programs.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory, GroupRecord, PersonRecord } from '../../../state/directory.ts'
import { nameOrder } from '../../../state/directory-indexes.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { groupFactsOf } from '../../../state/group-facts.ts'
import { providersOf } from '../../../state/identities/identity.ts'
import { lookAlikesIn, lookHash, refuseLookAlike } from '../../../trust/look-alikes.ts'
import { checkPassword } from '../../../trust/password-rules.ts'
import type { Passwords } from '../../../trust/passwords.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { DeviceQueries } from '../../devices/registry/queries.ts'
import type { Attempts } from '../auth/attempts.ts'
import { sessionViews } from '../auth/session-views.ts'
import { importCsv } from './import-csv.ts'
import { nameFilter } from './name-filter.ts'
import { personNames } from './person-names.ts'

export interface PeopleOptions {
  db: Database.Database
  directory: Directory
  proposer: Proposer
  passwords: Passwords
  presence: Presence
  devices: DeviceQueries
  attempts: Pick<Attempts, 'lockedUntil'>
}

/** People: who may sign in and as what. */
export class PeopleService {
  private readonly o: PeopleOptions

  constructor(options: PeopleOptions) {
    this.o = options
  }

  async list(query: PeopleQuery, caller: Caller): Promise<Page<PersonView>> {
    const { status, role, isProgram } = query
    const hasName = nameFilter(query.text ?? '')
    const found = this.o.directory.people
      .sorted(nameOrder)
      .filter(
        (p) =>
          (status ? p.status === status : p.status !== 'erased') &&
          (role === undefined || p.role === role) &&
          (isProgram === undefined || (p.can !== null) === isProgram) &&
          hasName(p),
      )
    return {
      rows: found.slice(query.offset, query.offset + query.limit).map((p) => this.view(p, caller)),
      total: found.length,
    }
  }

  async names(query?: NamesQuery): Promise<PersonName[]> {
    return personNames(this.o.directory, query?.ids)
  }

  async get({ id }: { id: string }, caller: Caller): Promise<PersonDetail> {
    const { directory } = this.o
    const person = this.find(id)
    const groups = [...directory.groups.values()]
      .filter((g) => g.members.has(id))
      .map((g) => ({ id: g.id, name: g.name }))
    // Direct channels are private to their members.
    const channels = [...directory.channelsOf(person.no)]
      .filter((c) => c.kind !== 'direct')
      .map((c) => ({ id: c.id, name: c.name, kind: c.kind }))
    return {
      ...this.view(person, caller),
      pastClosedAt: person.pastClosedAt,
      ...(person.pastClosedAt !== null &&
        confirmRefusal({ id: caller.personId, role: caller.role }, person, directory.staff()) === null && {
          mayConfirm: true,
        }),
      updatedAt: person.updatedAt,
      groups,
      channels,
      devices: this.o.devices.ofPerson(id),
      sessions: sessionViews(directory, id, caller.sessionId),
    }
  }

  add(value: PersonAdd, caller: Caller): Promise<PersonView> {
    return this.addAs(newId('p'), value, caller)
  }

  private async checkNew(value: PersonAdd, caller: Caller): Promise<void> {
    demand(grantRefusal({ id: caller.personId, role: caller.role }, value.role))
    await refuseLookAlike(value.name, await lookAlikesIn(this.o.directory.people, value.name))
    if (value.password !== undefined)
      this.checkPassword(value.password, [value.name, value.displayName ?? value.name])
  }

  private async addAs(id: string, value: PersonAdd, caller: Caller): Promise<PersonView> {
    await this.checkNew(value, caller)
    const passwordHash =
      value.password === undefined ? null : await this.o.passwords.hash(value.password, caller.name)
    const { name, role, kind, mustChange } = value
    await this.o.proposer.propose('person.add', callerActor(caller), {
      id,
      name,
      displayName: value.displayName ?? value.name,
      role,
      kind,
      passwordHash,
      mustChange,
      look: await lookHash(name),
    })
    return this.view(this.find(id), caller)
  }

  async update({ id, displayName }: PersonUpdate, caller: Caller): Promise<PersonView> {
    await this.o.proposer.propose('person.update', callerActor(caller), { id, displayName })
    return this.view(this.find(id), caller)
  }

  async setRole(value: SetRole, caller: Caller): Promise<PersonView> {
    await this.o.proposer.propose('person.setRole', callerActor(caller), value)
    return this.view(this.find(value.id), caller)
  }

  async setPassword({ id, password, mustChange }: SetPassword, caller: Caller): Promise<void> {
    demand(ownPasswordRefusal(caller.personId, id))
    const person = this.find(id)
    if (mustChange === false && person.kind === 'person')
      throw new HoldfastError(
        'forbidden',
        `The password was not set: ${person.name} is a person and must change a password that someone else knows. Only a service account can keep it. Omit --keep (mustChange: false).`,
      )
    this.checkPassword(password, [person.name, person.displayName])
    const passwordHash = await this.o.passwords.hash(password, caller.name)
    await this.o.proposer.propose('person.setPassword', callerActor(caller), {
      id,
      passwordHash,
      mustChange: person.kind === 'person',
      keepSession: null,
    })
  }

  async resetFactors(value: { id: string }, caller: Caller): Promise<{ isDone: boolean }> {
    await this.o.proposer.propose('factor.reset', callerActor(caller), value)
    return { isDone: this.find(value.id).factors.length === 0 }
  }

  async confirm(value: PersonConfirm, caller: Caller): Promise<void> {
    await this.o.proposer.propose('person.confirm', callerActor(caller), value)
  }

  async suspend(value: { id: string }, caller: Caller): Promise<void> {
    await this.o.proposer.propose('person.suspend', callerActor(caller), value)
  }

  async resume(value: { id: string }, caller: Caller): Promise<void> {
    await this.o.proposer.propose('person.resume', callerActor(caller), value)
  }

  async unlock(value: { id: string }, caller: Caller): Promise<void> {
    await this.o.proposer.propose('person.unlock', callerActor(caller), value)
  }

  async erase({ id }: { id: string }, caller: Caller): Promise<void> {
    const look = await lookHash(this.find(id).name)
    await this.o.proposer.propose('person.eraseAndKeepName', callerActor(caller), { id, look })
  }

  async endSessions(value: { id: string }, caller: Caller): Promise<void> {
    await this.o.proposer.propose('person.endSessions', callerActor(caller), value)
  }

  /** One after the other, so that the passwords of a long list leave room for those of people who sign in. */
  async addMany(
    { people }: { people: readonly PersonImport[] },
    caller: Caller,
  ): Promise<{ refused: { id: string; why: string }[] }> {
    const refused: { id: string; why: string }[] = []
    for (const { id, ...person } of people) {
      try {
        if (!this.isImported(id, person.name)) await this.addAs(id, person, caller)
      } catch (error) {
        if (!(error instanceof HoldfastError) || isTransient(error.code)) throw error
        // A client repeats a slow request, and the other request may have added the person meanwhile.
        if (this.o.directory.people.get(id)?.name !== person.name) refused.push({ id, why: error.message })
      }
    }
    return { refused }
  }

  async checkMany(
    { people }: { people: readonly PersonImport[] },
    caller: Caller,
  ): Promise<{ results: PersonCheck[] }> {
    const db = { get: (sql: string, ...values: string[]) => this.o.db.prepare(sql).get(...values) }
    const results: PersonCheck[] = []
    for (const person of people) {
      // Other requests get a turn during a long list.
      await setImmediate()
      const look = await lookHash(person.name)
      try {
        if (!this.isImported(person.id, person.name)) {
          await this.checkNew(person, caller)
          demandUnusedName(db, { name: person.name, look })
        }
        results.push({ why: null, look })
      } catch (error) {
        if (!(error instanceof HoldfastError)) throw error
        results.push({ why: error.message, look })
      }
    }
    return { results }
  }

  /** Whether an earlier call, whose answer was lost, has added this person. */
  private isImported(id: string, name: string): boolean {
    const there = this.o.directory.people.get(id)
    if (there !== undefined && there.name !== name)
      throw new HoldfastError('conflict', `The ID ${id} already belongs to ${there.name}.`)
    return there !== undefined
  }

  importCsv({ csv }: { csv: string }, caller: Caller): Promise<CsvImport> {
    return importCsv(csv, (person) => this.addMany({ people: [person] }, caller))
  }

  private view(person: PersonRecord, caller: Caller): PersonView {
    const { id, name, displayName, role, kind, status, createdAt } = person
    // Whose first password still holds, and who is being guessed at, is for those only who look after people.
    const isTold = allowed('people.get', caller.role)
    return {
      id,
      name,
      displayName,
      role,
      kind,
      isProgram: person.can !== null,
      ...(person.can !== null && isBuiltInSender(this.o.directory, id) && { isBuiltIn: true }),
      status,
      mustChange: isTold && person.mustChange,
      factors: isTold ? [...person.factors] : [],
      providers: isTold ? providersOf(person) : [],
      factorResetBy: isTold ? person.factorResetBy : null,
      createdAt,
      lockedUntil: isTold ? this.o.attempts.lockedUntil(name) : null,
      lastSeenAt: this.o.presence.personSeenAt(person),
      presence: this.o.presence.of(id),
    }
  }

  private find(id: string): PersonRecord {
    const person = this.o.directory.people.get(id)
    if (person === undefined) throw new HoldfastError('not-found', 'There is no such person.')
    return person
  }

  private checkPassword(password: string, names: string[]): void {
    const settings = facilitySettings(this.o.directory)
    checkPassword(password, {
      minLength: settings.passwordMinLength,
      notEqualTo: [...names, settings.facility],
    })
  }
}

/** Groups of people, for membership of channels. */
export class GroupsService {
  private readonly directory: Directory
  private readonly proposer: Proposer

  constructor(directory: Directory, proposer: Proposer) {
    this.directory = directory
    this.proposer = proposer
  }

  async list(query: ListQuery, caller?: Caller): Promise<Page<GroupView>> {
    const isWanted = containing(query.text ?? '')
    const found = [...this.directory.groups.values()]
      .filter((g) => isWanted(g.name) || isWanted(g.description))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    return {
      rows: found
        .slice(query.offset, query.offset + query.limit)
        .map((g) => ({ ...this.view(g), ...this.refusedChanges(g, caller) })),
      total: found.length,
    }
  }

  async create(value: GroupCreate, caller: Caller): Promise<GroupView> {
    await refuseLookAlike(value.name, this.directory.groups.values())
    const id = newId('g')
    await this.proposer.propose('group.create', callerActor(caller), {
      id,
      name: value.name,
      description: value.description,
      members: personIds(this.directory, value.members),
    })
    return this.find(id)
  }

  async update(value: GroupUpdate, caller: Caller): Promise<GroupView> {
    const { id, name, description } = value
    if (name !== undefined) await refuseLookAlike(name, this.directory.groups.values(), id)
    await this.proposer.propose('group.update', callerActor(caller), {
      id,
      ...(name !== undefined && { name }),
      ...(description !== undefined && { description }),
    })
    return this.find(id)
  }

  async remove(value: { id: string }, caller: Caller): Promise<void> {
    await this.proposer.propose('group.remove', callerActor(caller), value)
  }

  async addMembers({ id, members, omitMembers }: MembersInput, caller: Caller): Promise<GroupView> {
    await this.proposer.propose('group.addMembers', callerActor(caller), {
      id,
      members: personIds(this.directory, members),
    })
    return this.find(id, omitMembers)
  }

  async removeMembers({ id, members, omitMembers }: MembersInput, caller: Caller): Promise<GroupView> {
    await this.proposer.propose('group.removeMembers', callerActor(caller), {
      id,
      members: personIds(this.directory, members),
    })
    return this.find(id, omitMembers)
  }

  private refusedChanges({ id }: GroupRecord, caller: Caller | undefined): Pick<GroupView, 'refusedChanges'> {
    const me =
      caller && allowed('groups.addMembers', caller.role) && this.directory.people.get(caller.personId)
    if (!me) return {}
    const facts = groupFactsOf(this.directory, id, me)
    const refused = (['add', 'remove'] as const).filter(
      (change) => groupChangeRefusal(change, me, facts) !== null,
    )
    return refused.length > 0 ? { refusedChanges: refused } : {}
  }

  private find(id: string, omitMembers = false): GroupView {
    const group = this.directory.groups.get(id)
    if (group === undefined) throw new HoldfastError('not-found', 'There is no such group.')
    return this.view(omitMembers ? { ...group, members: new Set() } : group)
  }

  private view(group: GroupRecord): GroupView {
    const members = [...group.members].flatMap((id) => {
      const person = this.directory.people.get(id)
      if (person === undefined) return []
      return [{ id, name: person.name, displayName: person.displayName }]
    })
    return {
      id: group.id,
      name: group.name,
      description: group.description,
      createdAt: group.createdAt,
      members: members.sort((a, b) => (a.name < b.name ? -1 : 1)),
    }
  }
}

/** Ids of people given by id or name. @throws HoldfastError `not-found` naming the one that does not exist */
export function personIds(directory: Directory, references: readonly string[]): string[] {
  return references.map((reference) => {
    const person = directory.findPerson(reference)
    if (person === undefined || person.status === 'erased')
      throw new HoldfastError('not-found', `There is no person ${reference}.`)
    return person.id
  })
}

/** Ids of groups given by id or name. @throws HoldfastError `not-found` naming the one that does not exist */
export function groupIds(directory: Directory, references: readonly string[]): string[] {
  return references.map((reference) => {
    const group = directory.groups.get(reference) ?? findByName(directory.groups.values(), reference)
    if (group === undefined) throw new HoldfastError('not-found', `There is no group ${reference}.`)
    return group.id
  })
}

export const peoplePart = (o: Omit<PeopleOptions, 'devices'>): Part => ({
  name: 'people',
  service: 'identity',
  // A grant is carried out where it is used, and may be about a person.
  isEverywhere: true,
  api: {
    people: new PeopleService({ ...o, devices: new DeviceQueries(o.db, o.presence) }),
    groups: new GroupsService(o.directory, o.proposer),
  },
})
