import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import type Database from 'better-sqlite3'
import type { RemoteCore } from '../../../data/standing.ts'
import type { FacilityTime } from '../../../log/facility-time.ts'
import type { DutyData } from '../../../state/alarms/alarm.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import type { Directory } from '../../../state/directory.ts'
import { canHold, isDutyOperation, isSilenceOperation, storedRoles } from '../../../state/duty/admit.ts'
import { afterRelease, afterTake, type DutyRole, plannedIds } from '../../../state/duty/roles.ts'
import {
  afterSilenceOperation,
  maySilence,
  type Silence,
  type SilenceContext,
  scopeOf,
  withSilence,
} from '../../../state/duty/silences.ts'
import type { PendingEffect } from '../../../state/effects.ts'
import type { Operation } from '../../../state/operations/codec.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import type { DutyContext, RoleMention } from '../../messaging/messages/message-data.ts'
import { afterHandover, type Period, periodsOf } from './schedule.ts'
import { dayMs } from './zoned-time.ts'

export const horizonMs = dutyLimits.calendarDays * dayMs

interface RosterOptions {
  directory: Directory
  db: Database.Database
  clock: Pick<FacilityTime, 'now' | 'offMs'>
  remoteCore: Pick<RemoteCore, 'state'> | null
  presence: Pick<Presence, 'reachOf'>
}

interface Schedule {
  computedAt: number
  /** The people and groups of the plan and the overrides, and who of them was available then. */
  named: string[]
  availability: string
  periods: Period[]
}

/** The duty roles and silences as this node knows them, with a site's queued operations applied. */
export class Roster implements DutyContext {
  readonly #o: RosterOptions
  #queue: PendingEffect[] = []
  readonly #scopes = new WeakMap<PendingEffect, Partial<Silence>>()
  /** By the stored value, which is replaced at each change. */
  #roles = new WeakMap<DutyRole, DutyRole>()
  readonly #schedules = new WeakMap<DutyRole, Schedule>()

  constructor(options: RosterOptions) {
    this.#o = options
  }

  /** A connected edge node has the core's time, whatever its own clock shows. */
  get doubtsClock(): boolean {
    return this.#o.clock.offMs !== 0 && !this.#o.remoteCore?.state.isLive
  }

  resetQueue(): void {
    this.#queue = []
    this.#roles = new WeakMap()
  }

  /**
   * @param alarms with the earlier queued operations applied
   * @returns whether the operation concerns a role or a silence
   */
  enqueue(entry: PendingEffect, alarms: SilenceContext['alarms']): boolean {
    if (!isDutyOperation(entry.name) && !isSilenceOperation(entry.name)) return false
    if (entry.name === 'silence')
      this.#scopes.set(entry, scopeOf({ directory: this.#o.directory, alarms }, entry))
    this.#queue.push(entry)
    this.#roles = new WeakMap()
    return true
  }

  /** The roles with these IDs, by default all. */
  roles(ids?: readonly string[]): DutyRole[] {
    return storedRoles(this.#o.directory, ids).map((stored) => {
      const role =
        this.#roles.get(stored) ?? this.#queue.reduce((each, entry) => this.#afterQueued(each, entry), stored)
      this.#roles.set(stored, role)
      return role
    })
  }

  ringFirst(channelId: string): DutyRole[] {
    return this.roles(this.#o.directory.settings.get(`alarms.policy.${channelId}`).ringFirst ?? [])
  }

  /** Includes those that ended recently. */
  silences(channelId: string): Silence[] {
    const { directory, db } = this.#o
    const { settings, channelsByNo } = directory
    let silences = settings.get(`alarms.silences.${channelId}`)
    for (const entry of this.#queue)
      if (isSilenceOperation(entry.name) && channelsByNo.get(entry.channelNo)?.id === channelId)
        silences = afterSilenceOperation(
          { directory, alarms: AlarmRows.of(db) },
          silences,
          entry,
          entry.at,
          this.#scopes.get(entry),
        )
    return silences
  }

  periods(role: DutyRole, from: number, until: number): Period[] {
    return periodsOf(
      role,
      from,
      until,
      (id) => this.#canHold(role, id),
      (id) => this.membersOf(id),
    )
  }

  /** The people whom an ID in a plan stands for: the current members of a group, or the person. */
  membersOf(id: string): string[] {
    return [...(this.#o.directory.groups.get(id)?.members ?? [id])]
  }

  /** The current period and those of the following weeks. */
  upcoming(role: DutyRole): [Period, ...Period[]] {
    const now = this.#o.clock.now()
    let known = this.#schedules.get(role)
    if (
      known === undefined ||
      now < known.computedAt ||
      now > known.computedAt + dayMs ||
      known.availability !== this.#availability(role, known.named)
    ) {
      const named = [...new Set([...plannedIds(role), ...role.overrides.flatMap(({ people }) => people)])]
      known = {
        computedAt: now,
        named,
        availability: this.#availability(role, named),
        periods: this.periods(role, now, now + horizonMs),
      }
      this.#schedules.set(role, known)
    }
    return known.periods.slice(known.periods.findIndex(({ until }) => until > now)) as [Period, ...Period[]]
  }

  /** The numbers of the people whom alarms and mentions address. A doubtful clock could select the wrong shift. */
  holders(roles: readonly DutyRole[]): number[] {
    return roles.flatMap((role) => {
      const [{ people, source }] = this.upcoming(role)
      if (source !== 'taken' && this.doubtsClock) return []
      return people.flatMap((id) => this.#o.directory.people.get(id)?.no ?? [])
    })
  }

  mention(handle: string, channelId: string): RoleMention | undefined {
    const role = this.roles().find((each) => each.handle === handle)
    if (role === undefined) return undefined
    const servesChannel = role.channel === channelId || this.ringFirst(channelId).includes(role)
    return { id: role.id, holders: this.holders([role]), servesChannel }
  }

  complete(sent: Operation): Operation {
    const { directory, clock, remoteCore } = this.#o
    const duty = this.#dutyData(sent)
    const operation = duty ? { ...sent, data: { ...sent.data, ...duty } } : sent
    if (remoteCore !== null) {
      // The core marks a message when it stores it, but a queued one must be silent before.
      const sender = directory.peopleByNo.get(operation.personNo)
      if (sender === undefined || !maySilence(operation, sender)) return operation
      return withSilence(
        directory,
        operation,
        this.silences(directory.channelsByNo.get(operation.channelNo)?.id ?? ''),
        clock.now(),
      )
    }
    const role = operation.name === 'takeDuty' && this.roles([String(operation.data?.role)])[0]
    if (!role) return operation
    const until = this.#endOfTake(role, operation, Math.min(operation.writtenAt ?? Infinity, clock.now()))
    return { ...operation, data: { ...operation.data, until } }
  }

  #dutyData({ name, channelNo, data, writtenAt }: Operation): DutyData | undefined {
    const { directory, clock, presence } = this.#o
    if (name === 'acknowledge') {
      const channel = directory.channelsByNo.get(channelNo)
      const isReachable = (no: number) =>
        channel?.members.has(no) && presence.reachOf(directory.peopleByNo.get(no)?.id ?? '', channel) !== null
      const duty = this.ringFirst(channel?.id ?? '').map((role) => {
        const holders = this.holders([role])
        return { role: role.id, holders, reachable: holders.filter(isReachable) }
      })
      return duty.length > 0 ? { duty } : undefined
    }
    // A doubtful clock could select the wrong shift, so everyone is asked.
    if (name !== 'send' || !(data?.ack as AckRequest | undefined)?.onShift || this.doubtsClock)
      return undefined
    // An alarm that was queued at a site has asked the shift of that time.
    const at = Math.min(writtenAt ?? Infinity, clock.now())
    const ids = new Set(this.roles().flatMap((role) => this.periods(role, at, at + 1)[0]?.people ?? []))
    return { onShift: [...ids].flatMap((id) => directory.people.get(id)?.no ?? []).sort((a, b) => a - b) }
  }

  #endOfTake(role: DutyRole, { data }: Operation, at: number): number | null {
    return typeof data?.forMs === 'number' ? at + data.forMs : this.endOfTake(role, at)
  }

  /** Of a take without a duration. Null: it lasts until it is released. */
  endOfTake(role: DutyRole, at: number): number | null {
    const overrides = role.overrides.filter(({ isTaken }) => !isTaken)
    const [handover] = afterHandover(this.periods({ ...role, overrides }, at, at + horizonMs))
    // An override or a turn may start beyond the horizon.
    const hasLater =
      overrides.some(({ from }) => from > at) ||
      role.shifts.some(({ rotation }) => rotation) ||
      plannedIds({ cycle: role.cycle }).size > 0
    return handover?.from ?? (hasLater ? at + horizonMs : null)
  }

  #afterQueued(role: DutyRole, entry: PendingEffect): DutyRole {
    const { name, clientId: id, data, at } = entry
    if (data?.role !== role.id) return role
    const author = this.#authorOf(entry)
    if (name === 'releaseDuty') return afterRelease(role, String(data.holder ?? author), at)
    return afterTake(role, { id, people: [author], at, until: this.#endOfTake(role, entry, at) }, at)
  }

  #authorOf({ personNo }: Operation): string {
    return this.#o.directory.peopleByNo.get(personNo)?.id ?? ''
  }

  #availability(role: DutyRole, named: readonly string[]): string {
    const stateOf = (id: string) => `${id} ${this.#canHold(role, id)}`
    return named.map((id) => this.membersOf(id).map(stateOf)).join(';')
  }

  #canHold(role: DutyRole, personId: string): boolean {
    return canHold(this.#o.directory, role, this.#o.directory.people.get(personId))
  }
}
