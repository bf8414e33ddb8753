import type { AlertRule } from '@holdfast/api/contract/alerts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { MessagesApi } from '@holdfast/api/contract/messages'
import { oneLine } from '@holdfast/api/contract/printable'
import type { Authority } from '../../../data/authority.ts'
import { randomToken } from '../../../platform/random.ts'
import { may } from '../../../state/conversation.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'
import { sendMail } from './mail.ts'
import type { Notification } from './notification.ts'

export interface DeliveryOptions extends Pick<Authority, 'folder' | 'directory' | 'proposer'> {
  messages: Pick<MessagesApi, 'post'>
}

/** Sends a notification to a rule's target. All staff read its errors, so they never name a channel. */
export class Delivery {
  readonly #o: DeliveryOptions
  /** The relay's password shares the key of one-time codes, which every core node can open. */
  readonly #key: FactorKey

  constructor(options: DeliveryOptions) {
    const { folder, directory, proposer } = options
    this.#o = options
    const authorities = () => keptAuthorities(folder.path)
    this.#key = new FactorKey({ directory, proposer, authorities, random: randomToken })
  }

  sealPassword(password: string): Promise<string> {
    return this.#key.seal(password, 'alerts.config')
  }

  /** @returns mail recipients that the relay rejected while it accepted others */
  async send({ target }: AlertRule, notification: Notification): Promise<string[]> {
    if (target.kind === 'mail') return await this.#mail(target.to, notification)
    await this.#post(target.channel, notification)
    return []
  }

  #mail(to: string[], { subject, text }: Notification): Promise<string[]> {
    const { directory, folder } = this.#o
    const { relay } = directory.settings.get('alerts.config')
    if (relay === null) throw new HoldfastError('not-found', 'No mail relay is set up.')
    const password = relay.sealedPassword && this.#key.unseal(relay.sealedPassword, 'alerts.config')
    const facility = oneLine(directory.settings.get('facility') || 'Holdfast')
    return sendMail(
      { relay, password, facilityCa: folder.trust.authority.certificate },
      {
        to,
        subject: `[${facility}] ${subject}`,
        text: `${text}\n\nThe Alerts page of ${facility} lists open alerts and their remedies.\n`,
      },
    )
  }

  async #post(channelId: string, { id, text, isSevere, alarm }: Notification): Promise<void> {
    const { directory, messages } = this.#o
    const sender = directory.people.get(directory.settings.get('alerts.config').senderId ?? '')
    const channel = directory.channels.get(channelId)
    if (sender === undefined || channel === undefined || !may('send', channel, sender))
      throw new HoldfastError(
        'forbidden',
        'The program "Holdfast alerts" may not post in the channel. Save the rule again, or choose another channel.',
      )
    const { name, displayName, role } = sender
    await messages.post(
      { channel: channelId, id: `alert-${id}`, text, priority: isSevere ? 'high' : 'normal', ...alarm },
      { sessionId: '', personId: sender.id, name, displayName, role, deviceId: null, remote: '' },
    )
  }
}
