import type { AlertRule } from '@holdfast/api/contract/alerts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import { oneLine } from '@holdfast/api/contract/printable'
import type { Authority } from '../../../../data/authority.ts'
import { systemActor } from '../../../../state/commands.ts'
import { isRulePaused } from '../../../../state/ownership.ts'
import { isRestoreDrill, refuseInRestoreDrill } from '../../../../state/restore-drill.ts'
import type { Notification } from '../notification.ts'
import type { Duty } from '../notifier.ts'
import { MailError, silentRelayAdvice } from './problems.ts'
import { RecipientQueue, refusalsText } from './recipient-queue.ts'
import { type Mail, type Refusal, sendMail } from './smtp.ts'

/** The command line waits 30 s for an answer. */
const testTimeoutMs = 25_000

export type MailerOptions = Pick<
  Authority,
  'folder' | 'directory' | 'alerts' | 'clock' | 'values' | 'logger' | 'proposer'
>

/** Sends the mails of all rules through the configured relay. */
export class Mailer {
  readonly #o: MailerOptions
  readonly #unseal: (sealed: string) => string
  /** By rule ID. */
  readonly #queues = new Map<string, RecipientQueue>()
  /** The relay's settings as JSON, and the connections that use them. */
  #session = { relay: '', abort: new AbortController() }

  constructor(options: MailerOptions, unseal: (sealed: string) => string) {
    this.#o = options
    this.#unseal = unseal
  }

  send(ruleId: string, to: readonly string[], notification: Notification): Promise<void> {
    return this.#queueOf(ruleId).send(this.#mailOf(to, notification))
  }

  /** Tries all recipients once, and queues nothing. */
  async test(ruleId: string, to: readonly string[], notification: Notification): Promise<void> {
    const mail = this.#mailOf(to, notification)
    const timeout = AbortSignal.timeout(testTimeoutMs)
    const refusals = await this.#submit(mail, mail.to, timeout).catch((error: unknown) => {
      if (!timeout.aborted) throw error
      throw new MailError(
        msg`The mail relay did not confirm the test within ${testTimeoutMs / 1000} s; real notifications wait longer. ${silentRelayAdvice} If the mail does not arrive, also check "SMTP server" and the firewall.`,
      )
    })
    if (refusals.length > 0) throw new MailError(refusalsText(refusals))
    this.#queueOf(ruleId).tested()
  }

  /** Replicates the rule's deferred mails. @throws if the log is read-only */
  async record(ruleId: string): Promise<void> {
    await this.#queues.get(ruleId)?.record()
  }

  /** Follows the configuration, and retries deferred recipients. */
  step(rules: readonly AlertRule[], duty: Duty): void {
    this.#followRelay()
    for (const [id, queue] of this.#queues) {
      if (rules.some((rule) => rule.id === id && rule.target.kind === 'mail')) continue
      queue.discard()
      this.#queues.delete(id)
    }
    if (isRestoreDrill(this.#o.directory)) return
    for (const rule of rules) {
      const { id, name, target } = rule
      if (target.kind === 'mail' && !isRulePaused(this.#o.directory, rule))
        void this.#queueOf(id).step({ name, to: target.to }, duty)
    }
  }

  stop(): void {
    this.#session.abort.abort(new MailError(msg`The node is shutting down.`))
  }

  /** A corrected setting must not wait for the timeout of a connection that hangs. */
  #followRelay(): void {
    const relay = JSON.stringify(this.#o.directory.settings.get('alerts.config').relay)
    if (relay === this.#session.relay) return
    this.#session.abort.abort(new MailError(msg`The mail relay was changed during the delivery.`))
    this.#session = { relay, abort: new AbortController() }
    for (const queue of this.#queues.values()) queue.retryNow()
  }

  #queueOf(ruleId: string): RecipientQueue {
    const { values, alerts, clock, directory, proposer } = this.#o
    const queue =
      this.#queues.get(ruleId) ??
      new RecipientQueue({
        ...{ ruleId, values, alerts, clock },
        submit: async (mail, recipients) => {
          // The retries of several deferred mails may have begun before the pause.
          const rule = directory.settings.get('alerts.config').rules.find(({ id }) => id === ruleId)
          if (rule !== undefined && isRulePaused(directory, rule))
            throw new MailError(msg`The rule is paused.`)
          return await this.#submit(mail, recipients)
        },
        recorded: () => directory.settings.get(`alerts.deferred.${ruleId}`),
        record: (changes) => proposer.propose('alert.deferred', systemActor, { rule: ruleId, changes }),
      })
    this.#queues.set(ruleId, queue)
    return queue
  }

  #mailOf(to: readonly string[], { id, subject, text }: Notification): Mail {
    const facility = oneLine(this.#o.directory.settings.get('facility') || 'Holdfast')
    return {
      id,
      to: [...new Set(to)],
      subject: `[${facility}] ${subject}`,
      text: `${inEnglish(text)}\n\nThe System health page of ${facility} lists open alerts and their remedies.\n`,
    }
  }

  async #submit(mail: Mail, recipients: readonly string[], timeout?: AbortSignal): Promise<Refusal[]> {
    const { directory, folder, clock, logger } = this.#o
    refuseInRestoreDrill(directory)
    const { relay } = directory.settings.get('alerts.config')
    if (relay === null) throw new HoldfastError('not-found', msg`No mail relay is set up.`)
    this.#followRelay()
    const password = relay.sealedPassword && this.#unseal(relay.sealedPassword)
    const access = { relay, password, facilityCa: folder.trust.authority.certificate, nowMs: clock.now() }
    const signal = AbortSignal.any([this.#session.abort.signal, ...(timeout ? [timeout] : [])])
    try {
      const refusals = await sendMail(access, mail, { recipients, signal })
      if (refusals.length > 0) logger.warn({ refusals }, 'the mail relay rejected recipients')
      return refusals
    } catch (error) {
      const { message, cause } = error as Error
      logger.warn({ reason: message, cause: (cause as Error | undefined)?.message }, 'a mail was not sent')
      throw error
    }
  }
}
