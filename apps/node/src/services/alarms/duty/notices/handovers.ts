/** Compares the holders of each duty role with the recorded ones, tells the people concerned, and renews the record. See DESIGN.md. */

import { isDeepStrictEqual } from 'node:util'
import { joinTexts } from '@holdfast/api/contract/node-text'
import type { Listeners } from '../../../../data/changes.ts'
import type { NodeValues } from '../../../../data/node-values.ts'
import type { Part } from '../../../../data/part.ts'
import type { Standing } from '../../../../data/standing.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { PersonRecord } from '../../../../state/directory.ts'
import { isDutyOperation } from '../../../../state/duty/admit.ts'
import { type DutyRecord, recordedRoleIds } from '../../../../state/duty/record.ts'
import type { DutyRole } from '../../../../state/duty/roles.ts'
import { coreSupports } from '../../../../state/feature-gates.ts'
import { fitted } from '../../../../state/references/text-parts.ts'
import { settingUpdatedAt } from '../../../../state/settings/settings.ts'
import type { Presence } from '../../../devices/presence/presence.ts'
import { historyRetentionJob } from '../history/history-retention.ts'
import { nextRecord } from '../history/next-record.ts'
import { upcomingShifts } from '../history/spans.ts'
import type { Roster } from '../roster.ts'
import type { Period } from '../schedule.ts'
import { handoverId, type Notice, NoticeSender, type NoticeSenderOptions } from './notice-sender.ts'
import { faultsText, offDutyText, onDutyText, removedText, replannedText } from './notice-text.ts'
import { type OpenFaultsOptions, openFaults } from './open-faults.ts'
import { shiftChanges } from './shift-changes.ts'

const handoverLimits = {
  checkEveryMs: 5000,
  /** The changes within this time cost 1 check. */
  gatherMs: 200,
  /** A role without a record is new if it was saved this recently. The holders of any other role are recorded without a notice. */
  newRoleMs: 60_000,
  /** A clock that is behind the previous leader's by less than this waits, instead of undoing a handover. */
  clockSkewMs: 60_000,
  /** A site that has just started may have an outdated plan, so it first waits for its link. */
  siteStartMs: 10_000,
} as const

/** In node.db at a site: by role, the holders that it last saw during this outage. */
const siteRecordKey = 'duty-holders'

export interface HandoversOptions extends NoticeSenderOptions, OpenFaultsOptions {
  roster: Roster
  clock: Pick<Clock, 'now' | 'monotonic'>
  standing: Pick<Standing, 'leads' | 'isCatchingUp' | 'readOnly' | 'notReady'>
  values: Pick<NodeValues, 'read' | 'note' | 'forget'>
  presence: Pick<Presence, 'reachOf'>
}

export class Handovers implements Part {
  readonly name = 'handovers'
  readonly #job = new Job({
    name: 'duty-notices',
    everyMs: handoverLimits.checkEveryMs,
    runsAtStart: true,
    run: () => this.#check(),
  })
  readonly jobs: Job[]
  readonly committed: Listeners = {
    setting: (keys) => keys.some((key) => key.startsWith('duty.')) && this.#wake(),
    channel: () => this.#wake(),
    person: () => this.#wake(),
    group: () => this.#wake(),
    pending: (all) => all.some(({ name }) => isDutyOperation(name)) && this.#wake(),
    entries: (all) => {
      // A site's queued notice may be outdated when it arrives.
      if (!this.#hasRoles || !all.some(({ text }) => text.includes('"id":"handover-'))) return
      this.#told = new Map()
      this.#wake()
    },
  }
  readonly #o: HandoversOptions
  readonly #sender: NoticeSender
  /** By role: holders for whom no notice is due. It only saves the search for the last notices. */
  #told = new Map<string, readonly string[]>()
  /** By role: the coming periods at the last check. Every core node keeps them, because it may be the next leader. */
  readonly #planned = new Map<string, { at: number; periods: Period[] }>()

  /** Monotonic. */
  #siteActsFrom: number

  constructor(options: HandoversOptions) {
    this.#siteActsFrom = options.clock.monotonic() + handoverLimits.siteStartMs
    this.#o = options
    this.#sender = new NoticeSender(options)
    this.jobs = options.remoteCore === null ? [this.#job, historyRetentionJob(options)] : [this.#job]
  }

  get #hasRoles(): boolean {
    return this.#planned.size > 0 || this.#o.directory.settings.get('duty.roles').length > 0
  }

  #wake(): void {
    if (this.#hasRoles) this.#job.wake(handoverLimits.gatherMs)
  }

  async #check(): Promise<void> {
    const { directory, roster, clock, standing, remoteCore, values } = this.#o
    // Remembering an outdated plan would make the next check report shift changes that are not new.
    if (standing.isCatchingUp?.()) return
    if (remoteCore?.state.isLive) this.#siteActsFrom = -Infinity
    const isResponsible =
      remoteCore === null
        ? standing.leads()
        : !remoteCore.state.isLive && clock.monotonic() >= this.#siteActsFrom
    if (!isResponsible) {
      this.#told.clear()
      this.#planned.clear()
      if (remoteCore === null)
        for (const role of roster.roles())
          this.#planned.set(role.id, { at: clock.now(), periods: roster.upcoming(role) })
      else if (remoteCore.state.isLive && values.read(siteRecordKey) !== null) values.forget(siteRecordKey)
      return
    }
    if ((standing.readOnly() ?? standing.notReady()) !== null) return
    const ids = new Set([
      ...directory.settings.get('duty.roles'),
      ...recordedRoleIds(directory.settings.keys()),
    ])
    await settleAll(
      [...ids].map((id) => (remoteCore === null ? this.#checkAtCore(id) : this.#checkAtSite(id))),
    )
    const next = Math.min(...roster.roles().map((role) => roster.upcoming(role)[0].until))
    this.#job.wake(Math.max(0, next - clock.now()))
  }

  async #checkAtCore(id: string): Promise<void> {
    const { directory, db, roster, clock, proposer } = this.#o
    const [role] = roster.roles([id])
    const record = directory.settings.get(`duty.holders.${id}`)
    const version = directory.settings.version(`duty.holders.${id}`)
    const store = (change: ReturnType<typeof nextRecord> | { ended: []; current: null }) =>
      proposer.propose('duty.record', systemActor, { role: id, version, ...change })
    if (role === undefined) {
      await this.#tell(id, record?.people ?? [], [], () => ({ text: removedText(record?.name ?? '') }))
      await store({ ended: [], current: null })
      this.#told.delete(id)
      return void this.#planned.delete(id)
    }
    if (this.#doubtsClock(role, record)) return
    const [now, periods] = [clock.now(), roster.upcoming(role)]
    const next = nextRecord(roster, role, record, now)
    if (record === null) {
      const isNew = now - (settingUpdatedAt(db, `duty.role.${id}`) ?? 0) < handoverLimits.newRoleMs
      this.#planned.set(id, {
        at: now,
        periods: isNew ? periods.map((each) => ({ ...each, people: [] })) : periods,
      })
      return void (await store(isNew ? { ...next, current: { ...next.current, people: [] } } : next))
    }
    // The record follows the notices, so that a failure in between repeats the comparison.
    await this.#tellHandover(role, periods, record.people)
    if (!isDeepStrictEqual(next.current, record)) await store(next)
    await this.#tellReplanned(role, periods, now)
  }

  /** A site knows who can hold a role only if it replicates the role's channel. */
  async #checkAtSite(id: string): Promise<void> {
    const { directory, roster, values } = this.#o
    const [role] = roster.roles([id])
    const record = directory.settings.get(`duty.holders.${id}`)
    if (!role || !record || !directory.channels.get(role.channel)?.members.size) return
    if (this.#doubtsClock(role, record)) return
    const seen = () => values.read(siteRecordKey)?.value as Record<string, string[]> | undefined
    const [periods, previous] = [roster.upcoming(role), seen()?.[id] ?? record.people]
    await this.#tellHandover(role, periods, previous)
    if (!isDeepStrictEqual(previous, periods[0].people))
      values.note(siteRecordKey, { ...seen(), [id]: periods[0].people })
  }

  #doubtsClock(role: DutyRole, record: DutyRecord | null): boolean {
    const { roster, clock } = this.#o
    const behindMs = (record?.from ?? 0) - clock.now()
    if (behindMs > 0 && behindMs < handoverLimits.clockSkewMs) return true
    return roster.doubtsClock && roster.upcoming(role)[0].source !== 'taken'
  }

  async #tellHandover(role: DutyRole, periods: [Period, ...Period[]], previous: readonly string[]) {
    const holders = periods[0].people
    const people = (ids: readonly string[]) => ids.flatMap((id) => this.#o.directory.people.get(id) ?? [])
    await this.#tell(role.id, previous, holders, (person) => {
      const [shift] = upcomingShifts(periods, person.id)
      if (!holders.includes(person.id)) return { text: offDutyText(role, people(holders), shift?.from) }
      const relieved = people(previous.filter((each) => !holders.includes(each)))
      const text = onDutyText(role, shift?.until ?? null, relieved)
      // A node of the previous release would not delete the quotes together with their messages.
      const faults = coreSupports(this.#o.directory, 'faultOwners') ? openFaults(this.#o, role, person) : []
      if (faults.length === 0) return { text }
      // Only an urgent message sounds in a muted conversation.
      return { text: fitted(joinTexts([text, faultsText(faults)], '\n\n')), priority: 'urgent' }
    })
  }

  /** Sends a notice to each person whose last one is no longer true. Without a last notice, the previous holders count as told. */
  async #tell(
    roleId: string,
    previous: readonly string[],
    holders: readonly string[],
    noticeFor: (person: PersonRecord) => Notice,
  ): Promise<void> {
    const { people, peopleByNo } = this.#o.directory
    const told = this.#told
    if (isDeepStrictEqual(told.get(roleId), holders)) return
    told.delete(roleId)
    const last = await this.#sender.lastNotices(roleId)
    const concerned = new Set([
      ...[...previous, ...holders].flatMap((id) => people.get(id) ?? []),
      ...[...last.keys()].flatMap((no) => peopleByNo.get(no) ?? []),
    ])
    await settleAll(
      [...concerned].map(async (person) => {
        const isOnDuty = holders.includes(person.id)
        const { number = 0, isOnDuty: wasOnDuty = previous.includes(person.id) } = last.get(person.no) ?? {}
        if (isOnDuty === wasOnDuty || !this.#serves(person)) return
        const id = handoverId(roleId, person.no, { number: number + 1, isOnDuty })
        await this.#sender.send(person, id, noticeFor(person))
      }),
    )
    told.set(roleId, holders)
  }

  /** A site tells only its own users. The others would get its notices after the outage, when they are outdated. */
  #serves({ id }: PersonRecord): boolean {
    const { remoteCore, directory, presence } = this.#o
    return remoteCore === null || directory.sessionsOf(id).length > 0 || presence.reachOf(id) !== null
  }

  async #tellReplanned(role: DutyRole, periods: Period[], now: number): Promise<void> {
    const before = this.#planned.get(role.id)
    // The roster returns the same objects until it computes the periods again.
    if (before?.periods.at(-1) === periods.at(-1)) return
    await settleAll(
      [...shiftChanges(before?.periods ?? [], periods, now)].map(async ([personId, changes]) => {
        const person = this.#o.directory.people.get(personId)
        if (person?.status !== 'active') return
        const id = `replanned-${role.id}-${person.no}-${Math.floor(before?.at ?? 0)}-plan`
        await this.#sender.send(person, id, { text: replannedText(role, changes) })
      }),
    )
    this.#planned.set(role.id, { at: Math.max(now, (before?.at ?? 0) + 1), periods })
  }
}

/** Unlike `Promise.all`, it leaves no work running into the next check. @throws the first failure */
async function settleAll(work: readonly Promise<void>[]): Promise<void> {
  const failed = (await Promise.allSettled(work)).find((each) => each.status === 'rejected')
  if (failed !== undefined) throw failed.reason
}
