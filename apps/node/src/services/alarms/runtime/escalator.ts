import { createHash } from 'node:crypto'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { Standing } from '../../../data/standing.ts'
import type { Log } from '../../../log/log.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import type { Setting } from '../../../state/settings/table.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import type { AlarmAges } from './alarm-ages.ts'
import type { AlarmBoard, BoardAlarm } from './alarm-board.ts'
import { advanceSteps, hasExpired } from './alarm-deadlines.ts'

const escalationLimits = {
  retryMs: 1000,
  /** After a rejection that an administrator has to resolve, such as an archived target channel. */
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
  /** The original alarm's ID. */
  original: string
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

/** Posts the escalation steps that are due, and expires alarms. */
export class Escalator {
  readonly #o: EscalatorOptions
  /** By alarm ID, then by step and target. */
  readonly #attempts = new Map<string, Map<string, Attempt>>()
  #expireAt = Number.NEGATIVE_INFINITY

  constructor(options: EscalatorOptions) {
    this.#o = options
  }

  /** @throws HoldfastError after checking every alarm, while a step cannot be posted */
  check(): void {
    const { board, ages, directory, standing } = this.#o
    for (const id of this.#attempts.keys()) if (!board.open.has(id)) this.#attempts.delete(id)
    const outage = standing.readOnly() ?? standing.unfit()
    const expired: string[] = []
    const errors: HoldfastError[] = []
    for (const { alarm, ref } of board.open.values()) {
      const policy = directory.settings.get(`alarms.policy.${ref.channel}`)
      const due = advanceSteps(alarm, policy.steps, ages)
      if (outage !== null) {
        if (due > alarm.step)
          errors[0] ??= new HoldfastError('read-only', `An escalation is waiting. ${outage}`)
        continue
      }
      for (let step = 1; step <= due; step++) errors.push(...this.#postMissing(alarm, step, policy))
      if (hasExpired(alarm, policy.steps, ages)) expired.push(alarm.id)
    }
    if (expired.length > 0 && standing.leads()) this.#expire(expired)
    if (errors.length > 0) throw errors[0]
  }

  /** Checks every target of a step, because the node that began it may have failed, or be a site that lacks some channels. */
  #postMissing(
    { id: original, channelNo }: BoardAlarm['alarm'],
    step: number,
    policy: Setting<'alarms.policy.'>,
  ): HoldfastError[] {
    const { ages, directory, standing, clock } = this.#o
    if (standing.home?.state.isLive && ages.ageMs(original, step) < escalationLimits.siteGraceMs) return []
    const errors: HoldfastError[] = []
    const attempts = this.#attempts.get(original) ?? new Map<string, Attempt>()
    this.#attempts.set(original, attempts)
    for (const target of policy.steps[step - 1]?.targets ?? []) {
      const key = `${step} ${target}`
      const channel = directory.channels.get(target)
      const attempt = attempts.get(key) ?? { retryAt: -Infinity, error: null }
      if (channel === undefined) continue
      if (attempt.error !== null) errors.push(attempt.error)
      if (attempt.retryAt > clock.monotonic()) continue
      attempts.set(key, attempt)
      attempt.retryAt = Infinity
      this.#post({ original, step, target }, policy).then(
        () => {
          attempt.error = null
        },
        (cause: Error) => {
          const code = cause instanceof HoldfastError ? cause.code : 'busy'
          const { retryMs, rejectedRetryMs } = escalationLimits
          const source = directory.channelsByNo.get(channelNo)?.name
          const message = `Escalation step ${step} of #${source} cannot be posted to #${channel.name}. ${cause.message}`
          attempt.retryAt = clock.monotonic() + (isTransient(code) ? retryMs : rejectedRetryMs)
          attempt.error = new HoldfastError(code, message, { cause })
        },
      )
    }
    return errors
  }

  async #post({ original, step, target }: Escalation, policy: Setting<'alarms.policy.'>): Promise<void> {
    const { board, directory, conversations, log, standing } = this.#o
    const clientId = escalationClientId(original, step, target)
    if (board.overlay.get(alarmId({ from: policy.senderId ?? '', id: clientId })) !== undefined) return
    // A member that is catching up may not have applied the acknowledgement yet.
    if (standing.home === null) await log.readIndex()
    const current = board.open.get(original)
    const sender = directory.people.get(policy.senderId ?? '')
    if (current === undefined || current.alarm.taken !== null || sender === undefined) return
    const by = { personNo: sender.no, personId: sender.id, sessionId: deviceSession, edge: undefined }
    const message = {
      channel: target,
      id: clientId,
      body: escalationText(directory, current, step),
      ack: { withinMs: policy.steps[step]?.afterMs ?? current.alarm.ack.withinMs, from: 'any' } as const,
      escalates: { ...current.ref, step },
    }
    await new Promise<void>((resolve, reject) =>
      conversations.send({ ...by, ownRead: new Map(), closed: false }, message, (error) =>
        error === null ? resolve() : reject(error),
      ),
    )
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

function escalationText(directory: Directory, { alarm, text }: BoardAlarm, step: number): string {
  const channel = directory.channelsByNo.get(alarm.channelNo)?.name
  const sender = directory.peopleByNo.get(alarm.senderNo)?.displayName
  return `Unacknowledged alarm from ${sender} in #${channel} (escalation step ${step}): ${text}`
}
