/**
 * Mails of one rule that only some of its recipients got. A deferred recipient (4xx) is retried alone, in the order of the mails, so
 * the others get no repeat and no delay. A rejected one (5xx) is reported, and tried again only with the next mail.
 */

import { deliveryAlertCode } from '@holdfast/api/contract/alerts'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { AlertCode } from '../../../../platform/alert-codes.ts'
import type { Alerts } from '../../../../platform/alerts.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { backoffMs } from '../../../../platform/jobs/backoff.ts'
import { type DeferredMail, maxDeferredPerRule } from '../../../../state/alert-settings.ts'
import type { Duty } from '../notifier.ts'
import { DeferredMails, type DeferredMailsOptions } from './deferred-mails.ts'
import { MailError } from './problems.ts'
import type { Mail, Refusal } from './smtp.ts'

const dayMs = 86_400_000
export const recipientLimits = {
  retry: { firstMs: 5000, maxMs: 5 * 60_000 },
  alertAfterMs: 45_000,
  /** RFC 5321, section 4.5.4.1. */
  giveUpMs: 5 * dayMs,
  queuedMails: maxDeferredPerRule,
  /** A member without a quorum waits this long for an election, and then retries the leader's mails itself. */
  takeOverMs: 30_000,
  /** A node that no longer sends mail never learns that a recipient works again. */
  reportMs: 7 * dayMs,
} as const

const refusalsSchema = z.array(
  z.object({
    recipient: z.string(),
    reply: z.string(),
    isPermanent: z.boolean(),
    at: z.number(),
    /** A mail for the recipient has exceeded a limit of the queue. */
    hasLostMail: z.boolean().optional(),
  }),
)

export interface RecipientQueueOptions extends DeferredMailsOptions {
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  submit: (mail: Mail, recipients: readonly string[]) => Promise<Refusal[]>
}

export function refusalsText(refusals: readonly Refusal[]): NodeText {
  const reasonOf = ({ recipient, reply, isPermanent }: Refusal) =>
    isPermanent ? msg`rejected ${recipient} ("${reply}")` : msg`deferred ${recipient} ("${reply}")`
  const named = refusals.slice(0, 3)
  const [reasons, others] = [joinTexts(named.map(reasonOf), ', '), refusals.length - named.length]
  return joinTexts([
    others > 0 ? msg`The mail relay ${reasons} and ${others} more.` : msg`The mail relay ${reasons}.`,
    msg`Check the rule’s addresses, and that the relay accepts mail for them from this node.`,
  ])
}

export class RecipientQueue {
  readonly #o: RecipientQueueOptions
  readonly #key: string
  /** It differs from the rule's own failure, so the rule mails it to its other recipients. */
  readonly #alertCode: AlertCode
  readonly #mails: DeferredMails
  /** The last refusal of each recipient that has not accepted a mail since. */
  #refusals: z.output<typeof refusalsSchema>
  /** Whether this node retries the replicated mails. */
  #isInCharge = false
  /** The monotonic time at which this node started, or last followed a leader. */
  #followedAtMs: number
  #isRetrying = false
  #isClosed = false
  #failures = 0
  #retryAtMs = 0

  constructor(options: RecipientQueueOptions) {
    this.#o = options
    this.#key = `alerts.refusals.${options.ruleId}`
    this.#alertCode = `${deliveryAlertCode(options.ruleId)}:recipients`
    this.#mails = new DeferredMails(options)
    this.#refusals = refusalsSchema.safeParse(options.values.read(this.#key)?.value).data ?? []
    this.#followedAtMs = options.clock.monotonic()
  }

  /** @throws MailError if all recipients fail alike; the mail is then still the caller's to retry */
  async send(mail: Mail): Promise<void> {
    const queue = this.#mails.all()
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
      const at = Math.max(this.#o.clock.now(), (queue.at(-1)?.at ?? -1) + 1)
      this.#mails.set({ mail: { ...mail, to: [...mail.to] }, waiting, at })
    }
    this.#save()
  }

  /** Replicates the queue. @throws if the log is read-only */
  record(): Promise<void> {
    return this.#mails.record()
  }

  /** Updates the alert, and retries the mails that are due. Never rejects. */
  async step(rule: { name: string; to: readonly string[] }, duty: Duty): Promise<void> {
    const now = this.#o.clock.monotonic()
    if (duty === 'none') this.#followedAtMs = now
    this.#isInCharge = duty === 'all' || now - this.#followedAtMs >= recipientLimits.takeOverMs
    this.#expire(rule.to)
    this.#updateAlert(rule.name)
    this.#mails.recordInBackground()
    if (this.#ownMails().length === 0) this.#failures = 0
    else if (!this.#isRetrying && now >= this.#retryAtMs) {
      this.#isRetrying = true
      await this.#retry()
      this.#isRetrying = false
      if (this.#ownMails().length > 0) this.#backOff()
    }
  }

  /** Every recipient has accepted a test mail. */
  tested(): void {
    this.#refusals = this.#refusals.filter(({ isPermanent }) => !isPermanent)
    this.retryNow()
    this.#save()
  }

  retryNow(): void {
    this.#retryAtMs = 0
  }

  /** The rule was removed, or no longer sends mail. */
  discard(): void {
    this.#isClosed = true
    this.#mails.discard()
    this.#o.values.forget(this.#key)
    this.#o.alerts.clear(this.#alertCode)
  }

  #isOwn(entry: DeferredMail): boolean {
    return this.#isInCharge || this.#mails.isLocal(entry)
  }

  #ownMails(): DeferredMail[] {
    return this.#mails.all().filter((entry) => this.#isOwn(entry))
  }

  async #retry(): Promise<void> {
    const stillDeferred = new Set<string>()
    const tried = new Set<string>()
    while (!this.#isClosed) {
      // The loop also reaches mails that are queued while it runs.
      const entry = this.#mails.all().find(({ mail }) => !tried.has(mail.id))
      if (entry === undefined) return
      tried.add(entry.mail.id)
      if (!this.#isOwn(entry)) for (const each of entry.waiting) stillDeferred.add(each)
      const recipients = entry.waiting.filter((each) => !stillDeferred.has(each))
      if (recipients.length === 0) continue
      const refusals = await this.#o.submit(entry.mail, recipients).catch((error: Error) => {
        const isPermanent = error instanceof MailError && error.isPermanent
        return recipients.map((recipient) => ({ recipient, reply: error.message, isPermanent }))
      })
      for (const each of deferredOf(refusals)) stillDeferred.add(each)
      // The mail may have changed during the submission.
      const current = this.#mails.all().find(({ mail }) => mail.id === entry.mail.id)
      if (current) this.#keepWaiting(current, (each) => stillDeferred.has(each) || !recipients.includes(each))
      this.#mails.recordInBackground()
      this.#noteReplies(recipients, refusals)
      this.#save()
    }
  }

  #keepWaiting(entry: DeferredMail, isWaiting: (recipient: string) => boolean): void {
    const waiting = entry.waiting.filter(isWaiting)
    if (waiting.length < entry.waiting.length) this.#mails.set({ ...entry, waiting })
  }

  #backOff(): void {
    this.#retryAtMs = this.#o.clock.monotonic() + backoffMs(recipientLimits.retry, ++this.#failures)
  }

  #noteReplies(recipients: readonly string[], refusals: readonly Refusal[]): void {
    const others = this.#refusals.filter(({ recipient }) => !recipients.includes(recipient))
    this.#refusals = [...others, ...refusals.map((each) => ({ ...each, at: this.#o.clock.now() }))]
  }

  #expire(current: readonly string[]): void {
    const { giveUpMs, queuedMails, reportMs } = recipientLimits
    const now = this.#o.clock.now()
    const queue = this.#ownMails()
    const lost = new Set<string>()
    for (const [index, entry] of queue.entries()) {
      const isKept = now - entry.at < giveUpMs && queue.length - index <= queuedMails
      if (!isKept) for (const each of entry.waiting) lost.add(each)
      this.#keepWaiting(entry, (each) => isKept && current.includes(each))
    }
    // After a failover, the new leader reports the deferred recipients.
    const waiting = new Set(queue.flatMap((entry) => entry.waiting))
    const before = this.#refusals.length
    this.#refusals = this.#refusals
      .map((each) => (lost.has(each.recipient) ? { ...each, hasLostMail: true } : each))
      .filter(({ recipient, at }) => current.includes(recipient) && now - at < reportMs)
      .filter(
        ({ recipient, isPermanent, hasLostMail }) => isPermanent || hasLostMail || waiting.has(recipient),
      )
    if (lost.size > 0 || this.#refusals.length < before) this.#save()
  }

  #updateAlert(ruleName: string): void {
    const { alerts, clock } = this.#o
    const [oldest] = this.#ownMails()
    const isOverdue = oldest === undefined || clock.now() - oldest.at >= recipientLimits.alertAfterMs
    const reported = this.#refusals.filter(({ isPermanent }) => isPermanent || isOverdue)
    const message = msg`The delivery rule "${ruleName}" does not reach all recipients. ${refusalsText(reported)}`
    if (reported.length === 0) alerts.clear(this.#alertCode)
    else alerts.raise('warning', this.#alertCode, message)
  }

  #save(): void {
    if (this.#isClosed) return
    if (this.#refusals.length > 0) this.#o.values.note(this.#key, this.#refusals)
    else if (this.#o.values.read(this.#key)) this.#o.values.forget(this.#key)
  }
}

const deferredOf = (refusals: readonly Refusal[]): string[] =>
  refusals.filter(({ isPermanent }) => !isPermanent).map(({ recipient }) => recipient)
