import type { AlertRule } from '@holdfast/api/contract/alerts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { MessagesApi } from '@holdfast/api/contract/messages'
import type { Authority } from '../../../data/authority.ts'
import { randomToken } from '../../../platform/random.ts'
import { may } from '../../../state/conversation.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'
import { Mailer, type MailerOptions } from './mail/mailer.ts'
import type { Notification } from './notification.ts'
import { coreClientId } from './outage-posts.ts'

export interface DeliveryOptions extends MailerOptions, Pick<Authority, 'db'> {
  messages: Pick<MessagesApi, 'post'>
}

/** Sends a notification to a rule's target. All staff read its errors, so they never name a channel. */
export class Delivery {
  readonly mailer: Mailer
  readonly #o: DeliveryOptions
  /** The relay's password shares the key of one-time codes, which every core node can open. */
  readonly #key: FactorKey

  constructor(options: DeliveryOptions) {
    const { folder, directory, proposer } = options
    this.#o = options
    const authorities = () => keptAuthorities(folder.path)
    this.#key = new FactorKey({ directory, proposer, authorities, random: randomToken })
    this.mailer = new Mailer(options, (sealed) => this.#key.unseal(sealed, 'alerts.config'))
  }

  sealPassword(password: string): Promise<string> {
    return this.#key.seal(password, 'alerts.config')
  }

  send(rule: AlertRule, notification: Notification): Promise<void> {
    const { id, target } = rule
    if (target.kind === 'mail') return this.mailer.send(id, target.to, notification)
    return this.#post(rule, target.channel, notification)
  }

  /** As `send`, but fails unless every recipient accepts it now. */
  test(rule: AlertRule, notification: Notification): Promise<void> {
    if (rule.target.kind === 'mail') return this.mailer.test(rule.id, rule.target.to, notification)
    return this.send(rule, notification)
  }

  async #post(rule: AlertRule, channelId: string, notification: Notification): Promise<void> {
    const { db, directory, messages } = this.#o
    const { text, isSevere, alarm } = notification
    const sender = directory.people.get(directory.settings.get('alerts.config').senderId ?? '')
    const channel = directory.channels.get(channelId)
    if (sender === undefined || channel === undefined || !may('send', channel, sender))
      throw new HoldfastError(
        'forbidden',
        'The program "Holdfast alerts" may not post in the channel. Save the rule again, or choose another channel.',
      )
    const { name, displayName, role } = sender
    const id = coreClientId(db, sender.no, rule, notification)
    await messages.post(
      { channel: channelId, id, text, priority: isSevere ? 'high' : 'normal', ...alarm },
      { sessionId: '', personId: sender.id, name, displayName, role, deviceId: null, remote: '' },
    )
  }
}
