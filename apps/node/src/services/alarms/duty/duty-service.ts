import type { Caller } from '@holdfast/api/contract/calls'
import type {
  DutyApi,
  DutyCalendar,
  DutyCalendarQuery,
  DutyCreate,
  DutyOverrideInput,
  DutyPlanView,
  DutyPreview,
  DutyPreviewQuery,
  DutyRoleView,
  DutyUpdate,
  UpdatedDutyRole,
} from '@holdfast/api/contract/duty'
import type { OwnDuty, OwnShiftsQuery } from '@holdfast/api/contract/duty-shifts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import { textOf, withTexts } from '@holdfast/api/contract/text-fields'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import { callerActor } from '../../../state/commands.ts'
import { admitReader, mayRead } from '../../../state/conversation.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { demandRole } from '../../../state/duty/admit.ts'
import { type DutyRole, handleOf } from '../../../state/duty/roles.ts'
import { DutyViews, type DutyViewsOptions } from './duty-views.ts'
import { DutyHistory, type DutyHistoryOptions } from './history/duty-history.ts'
import { Planner } from './planner.ts'
import { refuseLookAlikeRole } from './role-names.ts'
import { canonicalZone } from './zoned-time.ts'

/** The cells that 1 error lists. A preview returns all of them. */
const listedProblems = 50

interface DutyServiceOptions extends DutyViewsOptions {
  db: DutyHistoryOptions['db']
  proposer: Pick<Proposer, 'propose'>
}

/** Answers `duty.*`. The state machine checks the permissions for changes. See DESIGN.md. */
export class DutyService implements Part, DutyApi {
  readonly name = 'duty'
  readonly service = 'messaging'
  readonly api = { duty: this }
  readonly #o: DutyServiceOptions
  readonly #views: DutyViews
  readonly #planner: Planner
  readonly #history: DutyHistory

  constructor(options: DutyServiceOptions) {
    this.#o = options
    this.#views = new DutyViews(options)
    this.#planner = new Planner(options)
    this.#history = new DutyHistory(options)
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

  mine({ personId }: Caller): OwnDuty {
    return this.#history.mine(personId)
  }

  shifts(query: OwnShiftsQuery, caller: Caller): ReturnType<DutyApi['shifts']> {
    return { shifts: this.#history.shifts(this.#me(caller), query) }
  }

  async calendar(query: DutyCalendarQuery, caller: Caller): Promise<DutyCalendar> {
    const [role, me] = [this.#readable(query.role, caller), this.#me(caller)]
    if (!query.past) return this.#views.calendar(role, me, query)
    return {
      ...this.#views.calendar(role, me, { ...query, days: 0 }),
      ...this.#history.calendar(role, me, query),
    }
  }

  async plan({ role }: { role: string }, caller: Caller): Promise<DutyPlanView> {
    return this.#planner.view(this.#readable(role, caller))
  }

  async preview(query: DutyPreviewQuery, caller: Caller): Promise<DutyPreview> {
    return this.#planner.preview(this.#readable(query.role, caller), query, caller.personId)
  }

  async create(value: DutyCreate, caller: Caller): Promise<DutyRoleView> {
    const { directory, proposer } = this.#o
    const channel = admitReader(directory.findChannel(value.channel), this.#me(caller)).id
    await refuseLookAlikeRole(directory, value.name)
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

  async update({ version, name, ...input }: DutyUpdate, caller: Caller): Promise<UpdatedDutyRole> {
    const role = this.#role(input.role)
    const { changes, problems } = this.#planner.changes(role, input, caller.personId)
    if (problems.length > 0) {
      const cells = problems
        .slice(0, listedProblems)
        .map((cell) => msg`Shift ${cell.row + 1}, day ${cell.day + 1}: ${textOf(cell, 'message')}`)
      const summary = msg`Nothing was saved. Cells to correct: ${problems.length}.`
      throw new HoldfastError('bad-request', joinTexts([summary, ...cells], '\n'))
    }
    if (name && name !== role.name) await refuseLookAlikeRole(this.#o.directory, name, role.id)
    const command = changes.cycle || 'allowsGaps' in changes ? 'duty.updateCycle' : 'duty.update'
    await this.#o.proposer.propose(command, callerActor(caller), {
      role: role.id,
      version,
      changes: { ...(name && { name, handle: handleOf(name) }), ...changes },
    })
    const saved = this.#role(role.id)
    const shiftWarnings = this.#planner.shiftWarnings(saved)
    return {
      ...this.#views.role(saved, this.#me(caller)),
      ...(shiftWarnings.length > 0 && withTexts({ shiftWarnings })),
    }
  }

  async remove({ role }: { role: string }, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('duty.remove', callerActor(caller), { role: this.#role(role).id })
  }

  async addOverride(value: DutyOverrideInput, caller: Caller): ReturnType<DutyApi['addOverride']> {
    const role = this.#role(value.role)
    const { warnings, ...terms } = this.#planner.override(role, value, caller.personId)
    const override = { id: newId('do'), ...terms }
    const command = override.replaces === undefined ? 'duty.addOverride' : 'duty.addCover'
    await this.#o.proposer.propose(command, callerActor(caller), { ...override, role: role.id })
    return {
      id: override.id,
      from: override.from,
      until: override.until,
      ...(warnings.length > 0 && withTexts({ timeWarnings: warnings })),
    }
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

  #readable(reference: string, caller: Caller): DutyRole {
    const role = this.#role(reference)
    if (!mayRead(this.#o.directory.channels.get(role.channel), this.#me(caller).no))
      throw new HoldfastError('not-member', msg`You are not in the channel of the duty role "${role.name}".`)
    return role
  }

  /** An offline session has a member's rights. */
  #me({ personId, role }: Caller): PersonRecord {
    const person = this.#o.directory.people.get(personId)
    if (person === undefined)
      throw new HoldfastError('session-ended', msg`This session has ended; sign in again.`)
    return { ...person, role }
  }
}
