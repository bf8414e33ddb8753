import type { Caller } from '@holdfast/api/contract/calls'
import type {
  DutyApi,
  DutyCalendar,
  DutyCalendarQuery,
  DutyCreate,
  DutyOverrideInput,
  DutyRoleView,
  DutyUpdate,
} from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import { callerActor } from '../../../state/commands.ts'
import { admitReader, mayRead } from '../../../state/conversation.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { demandRole } from '../../../state/duty/admit.ts'
import { type DutyRole, handleOf } from '../../../state/duty/roles.ts'
import { DutyViews, type DutyViewsOptions } from './duty-views.ts'
import { canonicalZone, dayMs, parseTime } from './zoned-time.ts'

interface DutyServiceOptions extends DutyViewsOptions {
  proposer: Pick<Proposer, 'propose'>
}

/** Answers `duty.*`. The state machine checks the permissions for changes. See DESIGN.md. */
export class DutyService implements Part, DutyApi {
  readonly name = 'duty'
  readonly service = 'messaging'
  readonly api = { duty: this }
  readonly #o: DutyServiceOptions
  readonly #views: DutyViews

  constructor(options: DutyServiceOptions) {
    this.#o = options
    this.#views = new DutyViews(options)
  }

  async list(caller: Caller): ReturnType<DutyApi['list']> {
    const me = this.#me(caller)
    const roles = this.#o.roster.roles().map((role) => this.#views.role(role, me))
    // A program learns nothing from outside its channels.
    const visible = roles.filter(
      ({ channel, ringsFirstIn }) => !caller.can || channel !== null || ringsFirstIn.length > 0,
    )
    return { roles: visible.sort((a, b) => a.name.localeCompare(b.name)), now: this.#o.clock.now() }
  }

  mine({ personId }: Caller): { isOnDuty: boolean } {
    const { roster } = this.#o
    return { isOnDuty: roster.roles().some((role) => roster.upcoming(role)[0].people.includes(personId)) }
  }

  async calendar(query: DutyCalendarQuery, caller: Caller): Promise<DutyCalendar> {
    const [role, me] = [this.#role(query.role), this.#me(caller)]
    if (!mayRead(this.#o.directory.channels.get(role.channel), me.no))
      throw new HoldfastError('not-member', `You are not in the channel of the duty role "${role.name}".`)
    return this.#views.calendar(role, me, query)
  }

  async create(value: DutyCreate, caller: Caller): Promise<DutyRoleView> {
    const { directory, proposer } = this.#o
    const channel = admitReader(directory.findChannel(value.channel), this.#me(caller)).id
    const role = {
      ...value,
      id: newId('dr'),
      handle: handleOf(value.name),
      channel,
      timeZone: canonicalZone(value.timeZone),
    }
    await proposer.propose('duty.create', callerActor(caller), role)
    return this.#views.role(this.#role(role.id), this.#me(caller))
  }

  async update({ role, version, name, timeZone, shifts }: DutyUpdate, caller: Caller): Promise<DutyRoleView> {
    const { id } = this.#role(role)
    const changes = {
      ...(name && { name, handle: handleOf(name) }),
      ...(timeZone && { timeZone: canonicalZone(timeZone) }),
      ...(shifts && { shifts: shifts.map((shift) => ({ ...shift, people: this.#idsOf(shift.people) })) }),
    }
    await this.#o.proposer.propose('duty.update', callerActor(caller), { role: id, version, changes })
    return this.#views.role(this.#role(id), this.#me(caller))
  }

  async remove({ role }: { role: string }, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('duty.remove', callerActor(caller), { role: this.#role(role).id })
  }

  async addOverride(value: DutyOverrideInput, caller: Caller): ReturnType<DutyApi['addOverride']> {
    const { id: role, timeZone } = this.#role(value.role)
    const now = this.#o.clock.now()
    const from = value.from === undefined ? now : parseTime(value.from, timeZone)
    const until = parseTime(value.until, timeZone)
    if (until <= Math.max(from, now))
      throw new HoldfastError(
        'bad-request',
        `An override must end in the future, and after its start. Times are in ${timeZone}.`,
      )
    if (until - from > dutyLimits.overrideMs)
      throw new HoldfastError(
        'bad-request',
        `An override can last up to ${dutyLimits.overrideMs / dayMs} days.`,
      )
    const override = { id: newId('do'), from, until }
    const people = [...new Set(this.#idsOf(value.people))]
    await this.#o.proposer.propose('duty.addOverride', callerActor(caller), { ...override, role, people })
    return override
  }

  async removeOverride({ role, id }: { role: string; id: string }, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('duty.removeOverride', callerActor(caller), {
      role: this.#role(role).id,
      id,
    })
  }

  #role(reference: string): DutyRole {
    const stored = demandRole(this.#o.directory, reference)
    return this.#o.roster.roles([stored.id])[0] ?? stored
  }

  #idsOf(references: readonly string[]): string[] {
    return references.map((reference) => {
      const person = this.#o.directory.findPerson(reference)
      if (person === undefined) throw new HoldfastError('not-found', `There is no person ${reference}.`)
      return person.id
    })
  }

  /** An offline session has a member's rights. */
  #me({ personId, role }: Caller): PersonRecord {
    const person = this.#o.directory.people.get(personId)
    if (person === undefined)
      throw new HoldfastError('session-ended', 'This session has ended; sign in again.')
    return { ...person, role }
  }
}
