/**
 * Mails of one rule that only some of its recipients got. A deferred recipient (4xx) is retried alone, in the order of the mails, so
 * the others get no repeat and no delay. A rejected one (5xx) is reported, and tried again only with the next mail.
 */
import { deliveryAlertCode } from '@holdfast/api/contract/alerts'
import * as z from 'zod'
import type { NodeValues } from '../../../../data/node-values.ts'
import type { AlertCode } from '../../../../platform/alert-codes.ts'
import type { Alerts } from '../../../../platform/alerts.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { backoffMs } from '../../../../platform/jobs/backoff.ts'
import { MailError } from './problems.ts'
import type { Mail, Refusal } from './smtp.ts'

const dayMs = 86_400_000
export const recipientLimits = {
  retry: { firstMs: 5000, maxMs: 5 * 60_000 },
  alertAfterMs: 45_000,
  /** RFC 5321, section 4.5.4.1. */
  giveUpMs: 5 * dayMs,
  queuedMails: 100,
  /** A node that no longer sends mail never learns that a recipient works again. */
  reportMs: 7 * dayMs,
} as const

const mailSchema = z.object({
  id: z.string(),
  to: z.array(z.string()),
  subject: z.string(),
  text: z.string(),
})
const stateSchema = z.object({
  queue: z.array(z.object({ mail: mailSchema, waiting: z.array(z.string()), at: z.number() })),
  /** The last refusal of each recipient that has not accepted a mail since. */
  refusals: z.array(
    z.object({ recipient: z.string(), reply: z.string(), isPermanent: z.boolean(), at: z.number() }),
  ),
})
type State = z.output<typeof stateSchema>

export interface RecipientQueueOptions {
  ruleId: string
  values: Pick<NodeValues, 'read' | 'note' | 'forget'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  submit: (mail: Mail, recipients: readonly string[]) => Promise<Refusal[]>
}

export function refusalsText(refusals: readonly Refusal[]): string {
  const reasonOf = ({ recipient, reply, isPermanent }: Refusal) =>
    `${isPermanent ? 'rejected' : 'deferred'} ${recipient} ("${reply}")`
  const reasons = refusals.slice(0, 3).map(reasonOf)
  const more = refusals.length > reasons.length ? ` and ${refusals.length - reasons.length} more` : ''
  return `The mail relay ${reasons.join(', ')}${more}. Check the rule’s addresses, and that the relay accepts mail for them from this node.`
}

export class RecipientQueue {
  readonly #o: RecipientQueueOptions
  readonly #key: string
  /** It differs from the rule's own failure, so the rule mails it to its other recipients. */
  readonly #alertCode: AlertCode
  readonly #state: State
  #isRetrying = false
  #isClosed = false
  #failures = 0
  #retryAtMs = 0

  constructor(options: RecipientQueueOptions) {
    this.#o = options
    this.#key = `alerts.deferred.${options.ruleId}`
    this.#alertCode = `${deliveryAlertCode(options.ruleId)}:recipients`
    const stored = stateSchema.safeParse(options.values.read(this.#key)?.value)
    this.#state = stored.data ?? { queue: [], refusals: [] }
  }

  /** @throws MailError if all recipients fail alike; the mail is then still the caller's to retry */
  async send(mail: Mail): Promise<void> {
    const { queue } = this.#state
    // An all-clear must not overtake its alert.
    const behind = mail.to.filter((each) => queue.some(({ waiting }) => waiting.includes(each)))
    const recipients = mail.to.filter((each) => !behind.includes(each))
    const refusals = recipients.length === 0 ? [] : await this.#o.submit(mail, recipients)
    const deferred = deferredOf(refusals)
    if (refusals.length === mail.to.length && [0, refusals.length].includes(deferred.length))
      throw new MailError(refusalsText(refusals), { isPermanent: deferred.length === 0 })
    this.#noteReplies(recipients, refusals)
    const waiting = [...behind, ...deferred]
    if (waiting.length > 0) {
      if (queue.length === 0) this.#backOff()
      this.#state.queue.push({ mail: { ...mail, to: [...mail.to] }, waiting, at: this.#o.clock.now() })
    }
    this.#save()
  }

  /** Updates the alert, and retries the mails that are due. Never rejects. */
  async step(rule: { name: string; to: readonly string[] }): Promise<void> {
    this.#expire(rule.to)
    this.#updateAlert(rule.name)
    if (this.#isRetrying || this.#state.queue.length === 0 || this.#o.clock.monotonic() < this.#retryAtMs)
      return
    this.#isRetrying = true
    await this.#retry()
    this.#isRetrying = false
    if (this.#state.queue.length > 0) this.#backOff()
    else this.#failures = 0
  }

  /** Every recipient has accepted a test mail. */
  tested(): void {
    this.#state.refusals = this.#state.refusals.filter(({ isPermanent }) => !isPermanent)
    this.retryNow()
    this.#save()
  }

  retryNow(): void {
    this.#retryAtMs = 0
  }

  /** The rule was removed, or no longer sends mail. */
  discard(): void {
    this.#isClosed = true
    this.#o.values.forget(this.#key)
    this.#o.alerts.clear(this.#alertCode)
  }

  async #retry(): Promise<void> {
    const stillDeferred = new Set<string>()
    // The loop also reaches mails that are queued while it runs.
    for (let entry = this.#state.queue[0], tried = new Set(); entry && !this.#isClosed; ) {
      tried.add(entry)
      const recipients = entry.waiting.filter((each) => !stillDeferred.has(each))
      if (recipients.length > 0) {
        const refusals = await this.#o.submit(entry.mail, recipients).catch((error: Error) => {
          const isPermanent = error instanceof MailError && error.isPermanent
          return recipients.map((recipient) => ({ recipient, reply: error.message, isPermanent }))
        })
        for (const each of deferredOf(refusals)) stillDeferred.add(each)
        entry.waiting = entry.waiting.filter((each) => stillDeferred.has(each))
        this.#noteReplies(recipients, refusals)
        this.#save()
      }
      entry = this.#state.queue.find((each) => !tried.has(each))
    }
  }

  #backOff(): void {
    this.#retryAtMs = this.#o.clock.monotonic() + backoffMs(recipientLimits.retry, ++this.#failures)
  }

  #noteReplies(recipients: readonly string[], refusals: readonly Refusal[]): void {
    const others = this.#state.refusals.filter(({ recipient }) => !recipients.includes(recipient))
    this.#state.refusals = [...others, ...refusals.map((each) => ({ ...each, at: this.#o.clock.now() }))]
  }

  #expire(current: readonly string[]): void {
    const { giveUpMs, queuedMails, reportMs } = recipientLimits
    const now = this.#o.clock.now()
    const { queue, refusals } = this.#state
    this.#state.refusals = refusals.filter(
      ({ recipient, at }) => current.includes(recipient) && now - at < reportMs,
    )
    let isChanged = this.#state.refusals.length < refusals.length
    for (const [index, entry] of queue.entries()) {
      const isKept = now - entry.at < giveUpMs && queue.length - index <= queuedMails
      const waiting = isKept ? entry.waiting.filter((each) => current.includes(each)) : []
      isChanged ||= waiting.length < entry.waiting.length
      entry.waiting = waiting
    }
    if (isChanged) this.#save()
  }

  #updateAlert(ruleName: string): void {
    const { alerts, clock } = this.#o
    const [oldest] = this.#state.queue
    const isOverdue = oldest === undefined || clock.now() - oldest.at >= recipientLimits.alertAfterMs
    const reported = this.#state.refusals.filter(({ isPermanent }) => isPermanent || isOverdue)
    const message = `The notification rule "${ruleName}" does not reach all recipients. ${refusalsText(reported)}`
    if (reported.length === 0) alerts.clear(this.#alertCode)
    else alerts.raise('warning', this.#alertCode, message)
  }

  #save(): void {
    const state = this.#state
    state.queue = state.queue.filter(({ waiting }) => waiting.length > 0)
    if (this.#isClosed) return
    if (state.queue.length + state.refusals.length > 0) this.#o.values.note(this.#key, state)
    else if (this.#o.values.read(this.#key)) this.#o.values.forget(this.#key)
  }
}

const deferredOf = (refusals: readonly Refusal[]): string[] =>
  refusals.filter(({ isPermanent }) => !isPermanent).map(({ recipient }) => recipient)
