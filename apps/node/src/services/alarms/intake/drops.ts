import type { DropReason } from '@holdfast/api/contract/node-config'
import { inEnglish, joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Metrics } from '../../../platform/metrics.ts'
import { asNodeText, truncated } from '../../../platform/texts.ts'
import type { Activity } from './activity.ts'
import type { ProtocolName, Sender } from './alarm.ts'
import type { InputAlerts } from './input-alerts.ts'

/** Why input, or a part of it, did not reach a channel, with the level at which it is logged. */
const levels = {
  'unknown-sender': 'warn',
  unauthenticated: 'warn',
  'too-many-connections': 'warn',
  'refused-envelope': 'warn',
  malformed: 'warn',
  'too-large': 'warn',
  empty: 'info',
  severity: 'info',
  repeat: 'info',
  'rate-limit': 'warn',
  'not-stored': 'warn',
  truncated: 'warn',
  attachment: 'warn',
} as const satisfies Record<DropReason, 'info' | 'warn'>

export type { DropReason }

/** The explanation in the alert about a known device; null: none of its alarms is lost. The log's detail is not used, because it can quote the input. */
const causes: Record<Exclude<DropReason, 'not-stored'>, NodeText | null> = {
  'unknown-sender': null,
  unauthenticated: msg`The SNMP version, or the SNMPv3 user, password or security level, is wrong.`,
  'too-many-connections': msg`There are too many connections.`,
  'refused-envelope': msg`An SMTP command was refused, or the connection timed out.`,
  malformed: msg`The input is unreadable, or the connection failed.`,
  'too-large': msg`The input is too large.`,
  empty: null,
  severity: null,
  repeat: null,
  'rate-limit': null,
  truncated: msg`The text was truncated.`,
  attachment: msg`An attachment was not stored.`,
}

/** A whole report is gone, and its sender may not notice. */
const losesAlarm: ReadonlySet<DropReason> = new Set(['not-stored', 'unauthenticated'])

type Origin = Sender & { programId?: string | undefined }

const logLimits = {
  intervalMs: 60_000,
  /** Combinations of sender and reason in one interval. Further senders are summed up as `others`. */
  lines: 1000,
  detailLength: 300,
} as const

interface Line extends Sender {
  reason: DropReason
  detail: string
  /** Drops since the previous log line. */
  count: number
}

/** Counts every drop. The log gets the first of a sender and reason at once, and then their number once a minute. */
export class Drops {
  readonly #metrics: Pick<Metrics, 'alarmsDropped'>
  readonly #logger: Logger
  readonly #activity: Pick<Activity, 'refused'>
  readonly #alerts: Pick<InputAlerts, 'dropped' | 'unknownSender'>
  readonly #lines = new Map<string, Line>()
  readonly jobs = [
    new Job({ name: 'input-drop-log', everyMs: logLimits.intervalMs, run: () => this.flush() }),
  ]

  constructor(
    { metrics, logger }: { metrics: Pick<Metrics, 'alarmsDropped'>; logger: Logger },
    activity: Pick<Activity, 'refused'>,
    alerts: Pick<InputAlerts, 'dropped' | 'unknownSender'>,
  ) {
    this.#alerts = alerts
    this.#activity = activity
    this.#metrics = metrics
    this.#logger = logger
  }

  /** Prometheus sees the first increase of a counter only if it has read the 0 before. */
  announce(protocol: ProtocolName): void {
    for (const reason of Object.keys(levels)) this.#metrics.alarmsDropped(protocol, reason, 0)
  }

  /** `detail` is logged and must not contain a secret. */
  add(
    { address: sender, protocol, programId }: Origin,
    reason: DropReason,
    wholeDetail: string | NodeText,
  ): void {
    this.#metrics.alarmsDropped(protocol, reason, 1)
    this.#activity.refused({ address: sender, protocol }, reason)
    const keyOf = (address: string) => `${address} ${protocol} ${reason}`
    const address = this.#lines.size < logLimits.lines || this.#lines.has(keyOf(sender)) ? sender : 'others'
    const detail = inEnglish(wholeDetail).slice(0, logLimits.detailLength)
    if (reason === 'unknown-sender') this.#alerts.unknownSender(sender)
    const cause =
      reason !== 'not-stored' ? causes[reason] : truncated(asNodeText(wholeDetail), logLimits.detailLength)
    if (programId !== undefined && cause !== null)
      this.#alerts.dropped(
        programId,
        losesAlarm.has(reason) ? 'alert' : 'warning',
        joinTexts([`${sender}, ${protocol}`, cause], ': '),
      )
    const earlier = this.#lines.get(keyOf(address))
    const line = { address, protocol, reason, detail, count: (earlier?.count ?? 0) + 1 }
    this.#lines.set(keyOf(address), line)
    if (earlier === undefined) this.#log(line)
  }

  /** Logs the outstanding counts, and forgets senders that had none. */
  flush(): void {
    for (const [key, line] of this.#lines) {
      if (line.count === 0) this.#lines.delete(key)
      else this.#log(line)
    }
  }

  #log(line: Line): void {
    const message =
      line.reason === 'unknown-sender'
        ? 'alarms received from an address that is not assigned to a program'
        : 'input from a device was dropped'
    this.#logger[levels[line.reason]](line, message)
    line.count = 0
  }
}
