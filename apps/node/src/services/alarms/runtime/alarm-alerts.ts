/** Alerts about alarms that reach nobody. Staff outside the channel read them, so they never contain an alarm's text. */

import { hash } from 'node:crypto'
import { priorities } from '@holdfast/api/contract/names'
import { joinTexts, msg, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'
import type Database from 'better-sqlite3'
import type { Standing } from '../../../data/standing.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { shortList } from '../../../platform/texts.ts'
import { pauseOf } from '../../../state/alarm-policy.ts'
import { AlarmRows } from '../../../state/alarms/alarm-rows.ts'
import { alarmLimits } from '../../../state/alarms/alarm-states.ts'
import { channelCode, channelValue, memberValue } from '../../../state/concealed-names.ts'
import type { Directory } from '../../../state/directory.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { Agenda, nextOf } from './agenda.ts'
import type { AlarmAges } from './alarm-ages.ts'
import type { AlarmBoard, BoardAlarm } from './alarm-board.ts'
import { type Chain, helpTimer } from './alarm-deadlines.ts'
import { EscalationPlan } from './escalation-plan.ts'

const alertLimits = {
  /** The time for an answer to the last step, and for a recipient to become reachable. */
  patienceMs: 60_000,
  /** Open alarms of one sender in one channel. */
  flood: 1000,
  /** Unanswered alarms of one channel that have their own alert, in addition to the oldest. */
  newest: 9,
  namedSenders: 5,
} as const

export interface AlarmAlertsOptions {
  board: Pick<AlarmBoard, 'open' | 'version' | 'watch'>
  clock: Pick<Clock, 'monotonic'>
  db: Database.Database
  ages: AlarmAges
  directory: Directory
  alerts: Pick<Alerts, 'raise' | 'clear'>
  standing: Pick<Standing, 'remoteCore' | 'leads'>
  presence: Pick<Presence, 'reachOf' | 'version'>
}

const problemTexts = {
  help: (sender, place) =>
    msg`An alarm from ${sender} in ${place} has a request for help that nobody has taken.`,
  rollCall: (sender, place) =>
    msg`An alarm from ${sender} in ${place} is an overdue roll call with missing people.`,
  incomplete: (sender, place) =>
    msg`An alarm from ${sender} in ${place} is overdue, and not everyone has acknowledged it.`,
  lastStep: (sender, place) =>
    msg`An alarm from ${sender} in ${place} is unacknowledged after its last escalation step.`,
  noRecipients: (sender, place) =>
    msg`An alarm from ${sender} in ${place} reached nobody: it has no recipients and nobody to escalate to.`,
  overdue: (sender, place) =>
    msg`An alarm from ${sender} in ${place} is overdue, and has nobody to escalate to.`,
  unreachable: (sender, place) =>
    msg`An alarm from ${sender} in ${place} rings nobody: no recipient is reachable, and it has nobody to escalate to.`,
} satisfies Record<string, (sender: TextValue, place: TextValue) => NodeText>

interface Problem {
  current: BoardAlarm
  chain: Chain
  problem: keyof typeof problemTexts
}

export class AlarmAlerts {
  readonly #o: AlarmAlertsOptions
  readonly #rows: AlarmRows
  readonly #raised: AlertSet
  readonly #agenda: Agenda<string>
  /** By the ID of an unanswered alarm. */
  readonly #problems = new Map<string, Problem[]>()

  constructor(options: AlarmAlertsOptions) {
    this.#o = options
    this.#rows = AlarmRows.of(options.db)
    this.#raised = new AlertSet(options.alerts)
    this.#agenda = new Agenda(options.clock, () => options.board.open.keys())
    options.board.watch(({ id }) => this.#agenda.wake(id))
  }

  /** The leader reports for the facility, and an edge node during an outage for the part that is queued at its site. */
  check(): void {
    const { board, presence, standing } = this.#o
    const plan = new EscalationPlan(this.#o)
    const leads = standing.remoteCore === null && standing.leads()
    const reports = leads || standing.remoteCore?.state.isLive === false
    const hasExamined = this.#agenda.run([board.version, presence.version, reports], (id) => {
      const current = board.open.get(id)
      this.#problems.delete(id)
      return reports && current !== undefined ? this.#examine(current, plan) : Infinity
    })
    if (hasExamined)
      this.#raised.replace([
        ...(leads ? [...this.#emptySteps(plan), ...this.#floods()] : []),
        ...this.#unanswered(),
      ])
  }

  /** Records an alarm's problems. @returns the time in ms until it may have another */
  #examine(current: BoardAlarm, plan: EscalationPlan): number {
    const { ages, directory, standing } = this.#o
    const { alarm, ref } = current
    const { patienceMs } = alertLimits
    // An alert about a ringing alert would sustain itself.
    if (ref.from === directory.settings.get('alerts.config').senderId) return Infinity
    const lastStep =
      plan.stepsOf(ref.channel, alarm).findLastIndex(({ isEmpty, round }) => !isEmpty && round === 0) + 1
    const problems: Problem[] = []
    let waitMs = Infinity
    for (const chain of plan.chainsOf(current)) {
      if (standing.remoteCore !== null && !this.#isQueued(current, chain)) continue
      const { timer } = chain
      const answerMs =
        lastStep > 0 ? Math.min(alarm.ack.withinMs, patienceMs) - ages.ageMs(timer, lastStep) : 0
      const deadlineMs = chain.hasStarted ? 0 : Math.max(1, ages.remainingMs(timer, alarm.ack.withinMs))
      const hasEscalated = chain.hasStarted || chain.postedStep > 0 || ages.ageMs(timer, 1) > 0
      // A step that is not due yet has the age 0, so its wait is never too long.
      if (lastStep > 0) waitMs = nextOf(waitMs, deadlineMs, hasEscalated ? answerMs : 0)
      else waitMs = nextOf(waitMs, deadlineMs, patienceMs - ages.ageMs(timer))
      const problem = answerMs > 0 ? null : this.#problemOf(current, chain, plan, lastStep > 0)
      if (problem !== null) problems.push({ current, chain, problem })
    }
    if (problems.length > 0) this.#problems.set(alarm.id, problems)
    return waitMs
  }

  *#emptySteps(plan: EscalationPlan): Generator<Finding> {
    for (const channel of this.#o.directory.channels.values()) {
      const { id, kind, archivedAt } = channel
      if (kind === 'direct' || archivedAt !== null) continue
      const [place, code] = [channelValue(channel), `escalation-empty:${channelCode(channel)}` as const]
      const empty = plan
        .stepsOf(id)
        .flatMap(({ isEmpty, round }, index) => (isEmpty && round === 0 ? index + 1 : []))
      const { directory } = this.#o
      const named = directory.settings
        .get(`alarms.policy.${id}`)
        .steps.flatMap(({ people, channels }) => [...people, ...channels])
      if (named.some((target) => pauseOf(directory, id, target) !== null)) {
        const message = msg`Escalation targets of ${place} are skipped, because the person who added them can no longer read the channel or post in the target. A manager of the channel can restore them by saving its alarm settings.`
        yield { level: 'alert', code, message }
        continue
      }
      if (empty.length === 0) continue
      const message =
        empty.length === 1
          ? msg`Escalation step ${empty.join()} of ${place} reaches nobody and is skipped. A manager of the channel can correct the targets in its alarm settings.`
          : msg`Escalation steps ${empty.join(', ')} of ${place} reach nobody and are skipped. A manager of the channel can correct the targets in its alarm settings.`
      yield { level: 'alert', code, message }
    }
  }

  *#floods(): Generator<Finding> {
    const { board, directory } = this.#o
    if (board.open.size < alertLimits.flood) return
    const groups = Map.groupBy(
      [...board.open.values()].filter(({ alarm }) => alarm.closed === null),
      ({ ref }) => `${ref.channel} ${ref.from}`,
    )
    const senders = [...groups.values()].flatMap((all) => {
      const ref = all.length < alertLimits.flood ? undefined : all[0]?.ref
      const [channel, sender] = [
        directory.channels.get(ref?.channel ?? ''),
        directory.people.get(ref?.from ?? ''),
      ]
      return channel && sender ? [memberValue(channel, sender)] : []
    })
    const message = msg`At least ${alertLimits.flood} alarms from ${shortList(senders, alertLimits.namedSenders)} are open in a channel. Beyond ${alarmLimits.openAlarms}, the oldest expire unacknowledged.`
    if (senders.length > 0) yield { level: 'alert', code: 'alarm-flood', message }
  }

  /** Each has its own alert, so that an acknowledged alert cannot hide the next alarm. */
  *#unanswered(): Generator<Finding> {
    const { board, directory } = this.#o
    const found = [...board.open.keys()].flatMap((id) => this.#problems.get(id) ?? [])
    for (const [channelId, all] of Map.groupBy(found, ({ current }) => current.ref.channel)) {
      const channel = directory.channels.get(channelId)
      if (channel === undefined) continue
      const place = channelValue(channel)
      for (const { current, chain, problem } of all.filter(
        (_, n) => n === 0 || n >= all.length - alertLimits.newest,
      )) {
        const sender = directory.people.get(current.ref.from)
        const text = problemTexts[problem](sender ? memberValue(channel, sender) : msg`someone`, place)
        const isUrgent = priorities[current.alarm.priority] === 'urgent' || chain.help !== null
        yield {
          level: isUrgent ? 'alert' : 'warning',
          code: `alarm-unanswered:${channelCode(channel)}:${hash('sha256', chain.timer).slice(0, 8)}`,
          message: all.length > 1 ? joinTexts([text, msg`${all.length} are unanswered there.`]) : text,
        }
      }
    }
  }

  /**
   * Whether the alarm, its current revision or the request for help is still in the site's outbox. The core judges all others,
   * because an isolated site sees neither the core's pagers nor its acknowledgements.
   */
  #isQueued({ alarm }: BoardAlarm, { timer, help }: Chain): boolean {
    const stored = this.#rows.get(alarm.id)
    if (stored === undefined || stored.closed !== null) return true
    return help === null
      ? stored.revisionSeq !== alarm.revisionSeq
      : !stored.help.some((request) => helpTimer(stored, request) === timer)
  }

  /** Null: a recipient may still answer in time. @param hasSteps the time for an answer to the last one is over */
  #problemOf(
    current: BoardAlarm,
    { timer, hasStarted, help }: Chain,
    plan: EscalationPlan,
    hasSteps: boolean,
  ): Problem['problem'] | null {
    const { ages, directory, presence } = this.#o
    const { alarm, ref } = current
    if (help !== null) return 'help'
    if (alarm.taken !== null) {
      if (!hasStarted || alarm.ack.from === 'any') return null
      return alarm.ack.rollCall ? 'rollCall' : 'incomplete'
    }
    if (hasSteps) return 'lastStep'
    if (plan.missing(current).next().done) return 'noRecipients'
    if (hasStarted) return 'overdue'
    if (ages.ageMs(timer) < alertLimits.patienceMs) return null
    const channel = directory.channels.get(ref.channel)
    for (const personNo of plan.missing(current))
      if (presence.reachOf(directory.peopleByNo.get(personNo)?.id ?? '', channel) !== null) return null
    return 'unreachable'
  }
}
