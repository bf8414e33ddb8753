import { firstEscalated, type StoredStep } from '../../../state/alarm-policy.ts'
import { type Alarm, timerOf } from '../../../state/alarms/alarm.ts'
import { audienceOf, isAwaited } from '../../../state/alarms/alarm-access.ts'
import { ringsOnce } from '../../../state/alarms/alarm-states.ts'
import { firstTextSeq } from '../../../state/alarms/alarm-view.ts'
import { targetReachesSomeone } from '../../../state/alarms/channel-reach.ts'
import type { Directory } from '../../../state/directory.ts'
import type { AlarmAges } from './alarm-ages.ts'
import type { BoardAlarm } from './alarm-board.ts'
import { type Chain, helpTimer } from './alarm-deadlines.ts'
import { hasAnswered } from './board-alarm.ts'

export interface PlannedStep extends Pick<StoredStep, 'afterMs' | 'targets' | 'roles'> {
  /** 0, or the number of its repeat. */
  round: number
  isEmpty: boolean
}

/** `from`: the first sequence whose alarms the target may receive. */
interface ReachingStep extends Pick<PlannedStep, 'afterMs' | 'roles' | 'round'> {
  targets: { id: string; from: number }[]
}

/** The escalations that open alarms need, and the people whom they reach. It caches memberships, so use it for 1 pass only. */
export class EscalationPlan {
  readonly #directory: Directory
  readonly #ages: AlarmAges
  readonly #members = new Map<number, Set<number>>()
  readonly #steps = new Map<string, ReachingStep[]>()

  constructor({ directory, ages }: { directory: Directory; ages: AlarmAges }) {
    this.#directory = directory
    this.#ages = ages
  }

  /** A channel's steps and their repeats, without the targets that reach nobody, are paused, or may not read the alarm. Default: a new alarm. */
  stepsOf(channelId: string, alarm?: Alarm): PlannedStep[] {
    const seq = alarm ? firstTextSeq(alarm) : Number.MAX_SAFE_INTEGER
    return this.#reachingSteps(channelId).map(({ targets: all, ...step }) => {
      const targets = all.filter(({ from }) => from <= seq).map(({ id }) => id)
      return { ...step, targets, isEmpty: targets.length === 0 }
    })
  }

  #reachingSteps(channelId: string): ReachingStep[] {
    const known = this.#steps.get(channelId)
    if (known !== undefined) return known
    const policy = this.#directory.settings.get(`alarms.policy.${channelId}`)
    const first = policy.steps.map((step) => {
      const named = [...step.people, ...step.channels]
      const targets = step.targets.map((id, index) => ({
        id,
        from: firstEscalated(this.#directory, channelId, named[index] ?? ''),
      }))
      return {
        afterMs: step.afterMs,
        roles: step.roles,
        round: 0,
        targets: targets.filter(({ id }) => targetReachesSomeone(this.#directory, policy.senderId, id)),
      }
    })
    const { times = 0, afterMs = 0 } = policy.repeat ?? {}
    const steps = [...first]
    for (let round = 1; round <= times; round++)
      steps.push(...first.map((step, index) => ({ ...step, round, ...(index === 0 && { afterMs }) })))
    this.#steps.set(channelId, steps)
    return steps
  }

  /** The chains that nobody has taken yet. */
  chainsOf(current: BoardAlarm): Chain[] {
    const { alarm } = current
    if (alarm.escalates !== null || ringsOnce(alarm) || current.routing.silencedUntil !== null) return []
    const chains = alarm.help.flatMap((help): Chain[] =>
      help.takenBy === undefined
        ? [{ timer: helpTimer(alarm, help), hasStarted: true, postedStep: 0, help }]
        : [],
    )
    const isAnyoneMissing = this.missing(current).next().done === false
    // An open alarm with `eachRole` lacks a role's answer, even if every member has answered.
    const isSettled = alarm.isEscalationTaken || (!isAnyoneMissing && !alarm.ack.eachRole)
    if (alarm.taken !== null && isSettled) return chains
    const timer = timerOf(alarm)
    const requestedStep = alarm.escalatedEarly?.step ?? 0
    const hasStarted =
      requestedStep > 0 || !isAnyoneMissing || this.#ages.remainingMs(timer, alarm.ack.withinMs) === 0
    return [...chains, { timer, hasStarted, postedStep: alarm.step, requestedStep, help: null }]
  }

  /** The recipients for whose answer the alarm still waits. */
  *missing(current: BoardAlarm): Generator<number> {
    const { alarm, recipients } = current
    const members = this.#membersOf(alarm.channelNo)
    for (const personNo of recipients)
      if (isAwaited(alarm, members, personNo) && !hasAnswered(current, personNo)) yield personNo
  }

  #membersOf(channelNo: number): Set<number> {
    const members = this.#members.get(channelNo) ?? new Set(audienceOf(this.#directory).members(channelNo))
    this.#members.set(channelNo, members)
    return members
  }
}
