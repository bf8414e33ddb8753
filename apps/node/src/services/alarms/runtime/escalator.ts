import { createHash } from 'node:crypto'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { bodyFields, msg, type TextValue } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Standing } from '../../../data/standing.ts'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { errorText } from '../../../platform/texts.ts'
import { type Alarm, type HelpRequest, helpId, revisionId } from '../../../state/alarms/alarm.ts'
import { systemActor } from '../../../state/commands.ts'
import { channelValue } from '../../../state/concealed-names.ts'
import type { Directory } from '../../../state/directory.ts'
import { storedRoles } from '../../../state/duty/admit.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import { Agenda } from './agenda.ts'
import type { AlarmAges } from './alarm-ages.ts'
import type { AlarmBoard, BoardAlarm } from './alarm-board.ts'
import { advanceSteps, expiresInMs } from './alarm-deadlines.ts'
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
  board: Pick<AlarmBoard, 'open' | 'overlay' | 'version' | 'watch'>
  ages: AlarmAges
  directory: Directory
  conversations: Pick<Conversations, 'send'>
  log: Pick<Log, 'readIndex'>
  proposer: Pick<Proposer, 'propose'>
  standing: Pick<Standing, 'remoteCore' | 'leads' | 'readOnly' | 'notReady'>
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
  /** Monotonic. Infinity: in flight. */
  retryAt: number
  isPosted: boolean
  /** The last failure, until the step is posted. */
  error: HoldfastError | null
}

/** The state of 1 check. */
interface Pass {
  plan: EscalationPlan
  /** The reason why this node cannot write. */
  outage: Text | null
  expired: string[]
  error?: HoldfastError
}

/** Equal on every node, so that the unique index on sender and client ID stores each step once per target. */
export const escalationClientId = (original: string, step: number, target: string): string =>
  `escalation-${createHash('sha256').update(`${original} ${step} ${target}`).digest('base64url')}`

/** Each revision and each request for help has its own escalations. */
export const subjectOf = (alarm: Alarm, help: HelpRequest | null): string =>
  help === null ? revisionId(alarm) : `${revisionId(alarm)} ${helpId(help)}`

/** Posts the escalation steps that are due, and expires alarms. */
export class Escalator {
  readonly #o: EscalatorOptions
  readonly #agenda: Agenda<string>
  /** By alarm ID, then by subject, step and target. */
  readonly #attempts = new Map<string, Map<string, Attempt>>()
  #expireAt = Number.NEGATIVE_INFINITY

  constructor(options: EscalatorOptions) {
    const { board, clock } = options
    this.#o = options
    this.#agenda = new Agenda(clock, () => board.open.keys())
    board.watch(({ id }) => this.#agenda.wake(id))
  }

  /** @throws HoldfastError after checking every due alarm, while a step cannot be posted */
  check(): void {
    const { board, standing } = this.#o
    const outage = standing.readOnly() ?? standing.notReady()
    const pass: Pass = { plan: new EscalationPlan(this.#o), outage, expired: [] }
    this.#agenda.run([board.version, outage === null, standing.leads()], (id) => {
      const current = board.open.get(id)
      if (current !== undefined) return this.#examine(current, pass)
      this.#attempts.delete(id)
      return Infinity
    })
    if (pass.expired.length > 0) this.#expire(pass.expired)
    if (pass.error) throw pass.error
  }

  /** @returns the time in ms until the alarm's next step or its expiry; 0 while a due step is not posted */
  #examine(current: BoardAlarm, pass: Pass): number {
    const { ages, directory, standing } = this.#o
    const { plan, outage } = pass
    const { alarm, ref } = current
    const steps = plan.stepsOf(ref.channel, alarm)
    const attempts = new Map<string, Attempt>()
    let waitMs = Infinity
    for (const chain of steps.length === 0 ? [] : plan.chainsOf(current)) {
      const { help, timer, postedStep } = chain
      const due = advanceSteps(chain, steps, ages)
      const nextMs = (steps[due]?.afterMs ?? Infinity) - ages.ageMs(timer, due)
      waitMs = Math.min(waitMs, due === 0 ? ages.remainingMs(timer, alarm.ack.withinMs) : nextMs)
      if (outage !== null && due > postedStep) {
        pass.error ??= new HoldfastError('read-only', msg`An escalation is waiting. ${outage}`)
        waitMs = 0
      }
      // Every target of every due step is checked, because the node that began it may have failed, or be a site that lacks some channels.
      for (let step = 1; step <= due; step++)
        for (const target of steps[step - 1]?.targets.filter((id) => directory.channels.has(id)) ?? []) {
          const key = `${subjectOf(alarm, help)} ${step} ${target}`
          const attempt = this.#attempts.get(alarm.id)?.get(key) ?? {
            retryAt: -Infinity,
            isPosted: false,
            error: null,
          }
          attempts.set(key, attempt)
          if (attempt.isPosted || outage !== null) continue
          waitMs = 0
          if (attempt.error !== null) pass.error ??= attempt.error
          if (!standing.remoteCore?.state.isLive || ages.ageMs(timer, step) >= escalationLimits.siteGraceMs)
            this.#try({ alarm, help, step, target }, attempt)
        }
    }
    if (attempts.size > 0) this.#attempts.set(alarm.id, attempts)
    else this.#attempts.delete(alarm.id)
    if (outage !== null || !standing.leads()) return waitMs
    const expiryMs = expiresInMs(alarm, steps, ages)
    if (expiryMs <= 0) pass.expired.push(alarm.id)
    return Math.min(waitMs, expiryMs)
  }

  #try(escalation: Escalation, attempt: Attempt): void {
    const { directory, clock } = this.#o
    if (attempt.retryAt > clock.monotonic()) return
    attempt.retryAt = Infinity
    this.#post(escalation).then(
      (isPosted) => Object.assign(attempt, { isPosted, retryAt: -Infinity, error: null }),
      (cause: Error) => {
        const { alarm, step, target } = escalation
        const code = cause instanceof HoldfastError ? cause.code : 'busy'
        const { retryMs, rejectedRetryMs } = escalationLimits
        // This error becomes the alert `job-failing`.
        const [from, to] = [directory.channelsByNo.get(alarm.channelNo), directory.channels.get(target)].map(
          (channel) => (channel ? channelValue(channel) : msg`a channel`),
        ) as [TextValue, TextValue]
        const message = msg`Escalation step ${step} of ${from} cannot be posted to ${to}. ${errorText(cause)}`
        attempt.retryAt = clock.monotonic() + (isTransient(code) ? retryMs : rejectedRetryMs)
        attempt.error = new HoldfastError(code, message, { cause })
      },
    )
  }

  /** @returns false if the alarm has changed meanwhile, or its text has not arrived */
  async #post({ alarm, help, step, target }: Escalation): Promise<boolean> {
    const { board, directory, conversations, log, standing } = this.#o
    const policy = directory.settings.get(`alarms.policy.${directory.channelsByNo.get(alarm.channelNo)?.id}`)
    const subject = subjectOf(alarm, help)
    const clientId = escalationClientId(subject, step, target)
    if (board.overlay.get(alarmId({ from: policy.senderId ?? '', id: clientId })) !== undefined) return true
    // A member that is catching up may not have applied the acknowledgement yet.
    if (standing.remoteCore === null) await log.readIndex()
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
    const { revision, seq } = current.alarm
    const reason = { step, help, missing: [...plan.missing(current)] }
    const by = { personNo: sender.no, personId: sender.id, sessionId: deviceSession, edge: undefined }
    const message = {
      channel: target,
      id: clientId,
      ...bodyFields(escalationText(directory, current, board.overlay.messagesOf(current.alarm), reason)),
      ack: { withinMs: next?.afterMs ?? current.alarm.ack.withinMs, from: 'any' } as const,
      escalates: {
        ...current.ref,
        step,
        ...(seq > 0 && { seq }),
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
