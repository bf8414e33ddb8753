import { createHash } from 'node:crypto'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { Standing } from '../../../data/standing.ts'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { type Alarm, type HelpRequest, helpId, revisionId } from '../../../state/alarms/alarm.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { storedRoles } from '../../../state/duty/admit.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import type { AlarmAges } from './alarm-ages.ts'
import type { AlarmBoard } from './alarm-board.ts'
import { advanceSteps, hasExpired } from './alarm-deadlines.ts'
import { EscalationPlan } from './escalation-plan.ts'
import { escalationText } from './escalation-text.ts'

const escalationLimits = {
  retryMs: 1000,
  /** After a rejection that an administrator has to resolve. */
  rejectedRetryMs: 60_000,
  /** A connected site leaves a step to the core for this long. The core may have learned of the alarm later than the site. */
  siteGraceMs: 2000,
  expiredPerCommand: 100,
} as const

export interface EscalatorOptions {
  board: Pick<AlarmBoard, 'open' | 'overlay'>
  ages: AlarmAges
  directory: Directory
  conversations: Pick<Conversations, 'send'>
  log: Pick<Log, 'readIndex'>
  proposer: Pick<Proposer, 'propose'>
  standing: Pick<Standing, 'home' | 'leads' | 'readOnly' | 'unfit'>
  clock: Pick<Clock, 'monotonic'>
  logger: Logger
}

interface Escalation {
  /** The original alarm. */
  alarm: Alarm
  help: HelpRequest | null
  step: number
  /** ID of the target channel. */
  target: string
}

interface Attempt {
  /** Monotonic. Infinity: in flight or posted. */
  retryAt: number
  /** The last failure, until the step is posted. */
  error: HoldfastError | null
}

/** Equal on every node, so that the unique index on sender and client ID stores each step once per target. */
export const escalationClientId = (original: string, step: number, target: string): string =>
  `escalation-${createHash('sha256').update(`${original} ${step} ${target}`).digest('base64url')}`

/** Each revision and each request for help has its own escalations. */
const subjectOf = (alarm: Alarm, help: HelpRequest | null): string =>
  help === null ? revisionId(alarm) : `${revisionId(alarm)} ${helpId(help)}`

/** Posts the escalation steps that are due, and expires alarms. */
export class Escalator {
  readonly #o: EscalatorOptions
  /** By subject, then by step and target. */
  readonly #attempts = new Map<string, Map<string, Attempt>>()
  #expireAt = Number.NEGATIVE_INFINITY

  constructor(options: EscalatorOptions) {
    this.#o = options
  }

  /** @throws HoldfastError after checking every alarm, while a step cannot be posted */
  check(): void {
    const { board, ages, standing } = this.#o
    const plan = new EscalationPlan(this.#o)
    const subjects = new Set<string>()
    const outage = standing.readOnly() ?? standing.unfit()
    const expired: string[] = []
    const errors: HoldfastError[] = []
    for (const current of board.open.values()) {
      const { alarm, ref } = current
      const steps = plan.stepsOf(ref.channel, alarm)
      for (const chain of steps.length === 0 ? [] : plan.chainsOf(current)) {
        const { help, timer, postedStep } = chain
        const due = advanceSteps(chain, steps, ages)
        if (due > 0) subjects.add(subjectOf(alarm, help))
        if (outage !== null && due > postedStep)
          errors[0] ??= new HoldfastError('read-only', `An escalation is waiting. ${outage}`)
        for (let step = 1; step <= due && outage === null; step++)
          if (!standing.home?.state.isLive || ages.ageMs(timer, step) >= escalationLimits.siteGraceMs)
            errors.push(...this.#postMissing({ alarm, help, step }, steps[step - 1]?.targets ?? []))
      }
      if (outage === null && hasExpired(alarm, steps, ages)) expired.push(alarm.id)
    }
    for (const subject of this.#attempts.keys()) if (!subjects.has(subject)) this.#attempts.delete(subject)
    if (expired.length > 0 && standing.leads()) this.#expire(expired)
    if (errors.length > 0) throw errors[0]
  }

  /** Checks every target of a step, because the node that began it may have failed, or be a site that lacks some channels. */
  #postMissing(
    { alarm, help, step }: Omit<Escalation, 'target'>,
    targets: readonly string[],
  ): HoldfastError[] {
    const { directory, clock } = this.#o
    const errors: HoldfastError[] = []
    const subject = subjectOf(alarm, help)
    const attempts = this.#attempts.get(subject) ?? new Map<string, Attempt>()
    this.#attempts.set(subject, attempts)
    for (const target of targets) {
      const key = `${step} ${target}`
      const channel = directory.channels.get(target)
      const attempt = attempts.get(key) ?? { retryAt: -Infinity, error: null }
      if (channel === undefined) continue
      if (attempt.error !== null) errors.push(attempt.error)
      if (attempt.retryAt > clock.monotonic()) continue
      attempts.set(key, attempt)
      attempt.retryAt = Infinity
      this.#post({ alarm, help, step, target }).then(
        (isPosted) => {
          if (!isPosted) attempt.retryAt = -Infinity
          attempt.error = null
        },
        (cause: Error) => {
          const code = cause instanceof HoldfastError ? cause.code : 'busy'
          const { retryMs, rejectedRetryMs } = escalationLimits
          const source = directory.channelsByNo.get(alarm.channelNo)?.name
          const message = `Escalation step ${step} of #${source} cannot be posted to #${channel.name}. ${cause.message}`
          attempt.retryAt = clock.monotonic() + (isTransient(code) ? retryMs : rejectedRetryMs)
          attempt.error = new HoldfastError(code, message, { cause })
        },
      )
    }
    return errors
  }

  /** @returns false if the alarm has changed meanwhile, or its text has not arrived */
  async #post({ alarm, help, step, target }: Escalation): Promise<boolean> {
    const { board, directory, conversations, log, standing } = this.#o
    const policy = directory.settings.get(`alarms.policy.${directory.channelsByNo.get(alarm.channelNo)?.id}`)
    const subject = subjectOf(alarm, help)
    const clientId = escalationClientId(subject, step, target)
    if (board.overlay.get(alarmId({ from: policy.senderId ?? '', id: clientId })) !== undefined) return true
    // A member that is catching up may not have applied the acknowledgement yet.
    if (standing.home === null) await log.readIndex()
    const current = board.open.get(alarm.id)
    const sender = directory.people.get(policy.senderId ?? '')
    const plan = new EscalationPlan(this.#o)
    if (current?.data === undefined || sender === undefined) return false
    if (!plan.chainsOf(current).some((chain) => subjectOf(current.alarm, chain.help) === subject))
      return false
    const [due, next] = plan.stepsOf(current.ref.channel, current.alarm).slice(step - 1)
    if (!due?.targets.includes(target)) return false
    const roles = storedRoles(directory, due.roles ?? []).flatMap(({ id, channel }) =>
      channel === target ? id : [],
    )
    const { revision } = current.alarm
    const by = { personNo: sender.no, personId: sender.id, sessionId: deviceSession, edge: undefined }
    const message = {
      channel: target,
      id: clientId,
      body: escalationText(directory, current, { step, help, missing: [...plan.missing(current)] }),
      ack: { withinMs: next?.afterMs ?? current.alarm.ack.withinMs, from: 'any' } as const,
      escalates: {
        ...current.ref,
        step,
        ...(revision !== null && { revision }),
        ...(roles.length > 0 && { roles }),
        ...(due.round > 0 && { replaces: step - policy.steps.length }),
        ...(help && { help: helpId(help) }),
      },
    }
    await new Promise<void>((resolve, reject) =>
      conversations.send({ ...by, ownRead: new Map(), closed: false }, message, (error) =>
        error === null ? resolve() : reject(error),
      ),
    )
    return true
  }

  #expire(ids: string[]): void {
    const { proposer, clock, logger } = this.#o
    if (clock.monotonic() < this.#expireAt) return
    this.#expireAt = clock.monotonic() + escalationLimits.retryMs
    proposer
      .propose('alarm.expire', systemActor, { ids: ids.slice(0, escalationLimits.expiredPerCommand) })
      .catch((error: unknown) => logger.debug({ err: error }, 'alarms will be expired later'))
  }
}
