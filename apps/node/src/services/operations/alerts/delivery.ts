import type { AlertRule } from '@holdfast/api/contract/alerts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { randomToken } from '../../../platform/random.ts'
import { may } from '../../../state/conversation.ts'
import { isRulePaused } from '../../../state/ownership.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'
import { ChannelPosts, type ChannelPostsOptions, type Poster } from './channel-posts.ts'
import type { OpenAlert } from './collector.ts'
import { Mailer, type MailerOptions } from './mail/mailer.ts'
import type { Notification } from './notification.ts'

export type DeliveryOptions = MailerOptions & ChannelPostsOptions

/** Sends a notification to a rule's target. All staff read its errors, so they never name a channel. */
export class Delivery {
  readonly mailer: Mailer
  readonly #o: DeliveryOptions
  readonly #posts: ChannelPosts
  /** The relay's password shares the key of one-time codes, which every core node can open. */
  readonly #key: FactorKey

  constructor(options: DeliveryOptions) {
    const { folder, directory, proposer } = options
    this.#o = options
    this.#posts = new ChannelPosts(options)
    const authorities = () => keptAuthorities(folder.path)
    this.#key = new FactorKey({ directory, proposer, authorities, random: randomToken })
    this.mailer = new Mailer(options, (sealed) => this.#key.unseal(sealed, 'alerts.config'))
  }

  sealPassword(password: string): Promise<string> {
    return this.#key.seal(password, 'alerts.config')
  }

  async send(rule: AlertRule, notification: Notification): Promise<void> {
    // A batch of notifications may have begun before the pause.
    if (isRulePaused(this.#o.directory, rule)) throw new HoldfastError('conflict', msg`The rule is paused.`)
    const { id, target } = rule
    if (target.kind === 'mail') return await this.mailer.send(id, target.to, notification)
    return await this.#post(rule, notification)
  }

  /** As `send`, but fails unless every recipient accepts it now. */
  test(rule: AlertRule, notification: Notification): Promise<void> {
    if (rule.target.kind === 'mail') return this.mailer.test(rule.id, rule.target.to, notification)
    return this.send(rule, notification)
  }

  hasAlarm(rule: AlertRule, alert: OpenAlert): boolean {
    const poster = this.#posterOf(rule)
    return poster !== undefined && this.#posts.hasAlarm(poster, alert)
  }

  #posterOf({ target }: AlertRule): Poster | undefined {
    const { people, channels, settings } = this.#o.directory
    const program = people.get(settings.get('alerts.config').senderId ?? '')
    const channel = target.kind === 'channel' ? channels.get(target.channel) : undefined
    return program && channel && may('send', channel, program) ? { program, channel } : undefined
  }

  async #post(rule: AlertRule, notification: Notification): Promise<void> {
    const poster = this.#posterOf(rule)
    if (poster === undefined)
      throw new HoldfastError(
        'forbidden',
        msg`The program "Holdfast alerts" may not post in the channel. Save the rule again, or choose another channel.`,
      )
    await this.#posts.post(poster, rule, notification)
  }
}
