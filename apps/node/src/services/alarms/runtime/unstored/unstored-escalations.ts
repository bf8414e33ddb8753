/**
 * The escalation steps that are due but cannot be posted: those of unstored alarms, and those of stored alarms at a node without
 * a quorum. They become reports of the alarm program in the target channels, and ring like spooled ones. Every node derives its own.
 */
import { type AlarmRef, alarmId } from '@holdfast/api/contract/alarm-state'
import { bodyFields } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../../platform/clock.ts'
import { lru } from '../../../../platform/lru.ts'
import { type Alarm, timerOf } from '../../../../state/alarms/alarm.ts'
import { ringsOnce } from '../../../../state/alarms/alarm-states.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { Presence } from '../../../devices/presence/presence.ts'
import type { AlarmAges } from '../alarm-ages.ts'
import type { AlarmBoard, BoardAlarm } from '../alarm-board.ts'
import { advanceSteps } from '../alarm-deadlines.ts'
import { EscalationPlan } from '../escalation-plan.ts'
import { escalationText } from '../escalation-text.ts'
import { escalationClientId, subjectOf } from '../escalator.ts'
import { type ListedReport, type SpoolList, unstoredLimits, withinLimits } from './spool-list.ts'
import { supersededBy } from './spool-overlay.ts'

/** Unstored alarms that are remembered until they are stored. */
const maxRemembered = 10 * unstoredLimits.alarms * unstoredLimits.nodes

export interface UnstoredEscalationsOptions {
  directory: Directory
  clock: Pick<Clock, 'now'>
  alarmAges: AlarmAges
  presence: Pick<Presence, 'isIsolated'>
  /** `onStored` moves the rings of an unstored alarm to a stored one. */
  timeline: { onStored(id: string, storedId: string): void }
  liveAlarms: Pick<AlarmBoard, 'get' | 'open' | 'overlay' | 'refresh'>
}

interface Step {
  /** Of its report. */
  id: string
  step: number
  target: string
  /** The alarm program's ID. */
  from: string
}

interface Due {
  channel: string
  report(): ListedReport
}

export class UnstoredEscalations {
  readonly #o: UnstoredEscalationsOptions
  /** By alarm ID, the unstored alarms with a deadline, and their steps that have been due. */
  readonly #remembered = lru<string, { timer: string; steps: Map<string, Step> }>(maxRemembered)
  /** By timer, whether its latest alarm still escalates. */
  readonly #isActive = lru<string, boolean>(maxRemembered)
  /** By their own alarm IDs, the steps of stored alarms that have rung and are not posted yet. */
  readonly #unposted = lru<string, { original: string; copy: string }>(maxRemembered)
  #reports = new Map<string, ListedReport>()

  constructor(options: UnstoredEscalationsOptions) {
    this.#o = options
  }

  /** @param spooled the reports that are on the board */
  list(spooled: SpoolList): SpoolList {
    const { directory, alarmAges: ages, liveAlarms: board, presence } = this.#o
    // An urgent message has no deadline.
    const unstored = spooled.alarms.flatMap(
      (report) => (report.terms.ack && !report.escalates && board.get(alarmId(report))) || [],
    )
    for (const current of unstored) this.#measure(current)
    const isSuperseded = presence.isIsolated && supersededBy(spooled, board.overlay, directory)
    const stored = isSuperseded ? [...board.open.values()].filter(({ alarm }) => !isSuperseded(alarm)) : []
    const plan = new EscalationPlan({ directory, ages })
    const due = [...unstored, ...stored]
      .sort((a, b) => b.alarm.priority - a.alarm.priority)
      .flatMap((current) => [...this.#dueSteps(current, plan)])
    const { listed, omitted } = withinLimits(due, ({ report }) => report())
    this.#reports = new Map(listed.map(([, report]) => [report.id, report]))
    return { alarms: [...this.#reports.values()], omitted }
  }

  /** An answer can be stored before the step that has already rung. That step is never posted, so its rings go to the alarm's timeline. */
  settleUnposted(): void {
    const { liveAlarms, timeline } = this.#o
    for (const [id, { original, copy }] of [...this.#unposted]) {
      const isPosted = liveAlarms.overlay.get(copy) !== undefined
      if (!isPosted && liveAlarms.overlay.get(original)?.closed === null) continue
      if (!isPosted) timeline.onStored(id, original)
      this.#unposted.delete(id)
    }
  }

  /** A stored alarm continues the deadline and the steps of its unstored one, and its timeline gets their rings. */
  stored(id: string, message: AlarmRef): void {
    const { alarmAges, liveAlarms, timeline } = this.#o
    const known = this.#remembered.get(id)
    const alarm = liveAlarms.overlay.ofRef(message)
    if (known === undefined || alarm === undefined) return
    const continues = this.#isActive.get(known.timer) === true && alarm.closed === null
    for (const { id, from, step, target } of known.steps.values()) {
      const copy = alarmId({ from, id: escalationClientId(subjectOf(alarm, null), step, target) })
      timeline.onStored(alarmId({ from, id }), continues ? copy : alarm.id)
    }
    if (!continues) return
    alarmAges.adopt(timerOf(alarm), known.timer)
    liveAlarms.refresh(alarm.id)
  }

  /** As for a stored alarm, the deadline counts from the end of a silence. */
  #measure({ alarm, routing }: BoardAlarm): void {
    const { alarmAges } = this.#o
    const timer = timerOf(alarm)
    this.#isActive.set(timer, !ringsOnce(alarm))
    if (!this.#remembered.has(alarm.id)) this.#remembered.set(alarm.id, { timer, steps: new Map() })
    if (routing.silencedUntil !== null) alarmAges.reset(timer)
    else alarmAges.beginDeadline(timer, alarm.ack.withinMs)
  }

  *#dueSteps(listed: BoardAlarm, plan: EscalationPlan): Generator<Due> {
    const { directory, alarmAges, liveAlarms, clock } = this.#o
    // Silence is no answer.
    const current = listed.unstored ? { ...listed, acknowledged: new Set<number>() } : listed
    const { alarm, ref } = current
    const steps = plan.stepsOf(ref.channel, alarm)
    if (steps.length === 0 || current.data === undefined) return
    const policy = directory.settings.get(`alarms.policy.${ref.channel}`)
    const from = policy.senderId ?? ''
    for (const chain of plan.chainsOf(current)) {
      const due = advanceSteps(chain, steps, alarmAges)
      // A repeat replaces its step of the previous round.
      for (let step = Math.max(1, due - policy.steps.length + 1); step <= due; step++)
        for (const target of steps[step - 1]?.targets.filter((id) => directory.channels.has(id)) ?? []) {
          const clientId = escalationClientId(subjectOf(alarm, chain.help), step, target)
          const copy = alarmId({ from, id: clientId })
          if (liveAlarms.overlay.get(copy) !== undefined) continue
          const id = `unstored-${clientId}`
          this.#remembered.get(alarm.id)?.steps.set(id, { id, from, step, target })
          if (!listed.unstored) this.#unposted.set(alarmId({ from, id }), { original: alarm.id, copy })
          const create = (): ListedReport => {
            const reason = { step, help: chain.help, missing: [...plan.missing(current)] }
            const { body, nodeText } = bodyFields(
              escalationText(directory, current, this.#messagesOf(alarm), reason),
            )
            const ack = { withinMs: steps[step]?.afterMs ?? alarm.ack.withinMs, from: 'any' } as const
            return {
              ...{ id, channel: target, from, at: clock.now(), text: body, nodeText, rings: false },
              ...{ terms: { priority: 'urgent', ack }, escalates: alarm.id },
              copy: { id: clientId, prefix: clientId, suffix: clientId, since: 0 },
            }
          }
          yield { channel: target, report: () => this.#reports.get(id) ?? create() }
        }
    }
  }

  #messagesOf(alarm: Alarm) {
    const { liveAlarms } = this.#o
    return liveAlarms.open.has(alarm.id) ? liveAlarms.overlay.messagesOf(alarm) : []
  }
}
