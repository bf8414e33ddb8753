import { type AlertRule, isFacilityAlert } from '@holdfast/api/contract/alerts'
import { textFields } from '@holdfast/api/contract/node-text'
import { revealed, seenIn } from '../../../state/concealed-names.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { formerKeyOfAlert } from '../../../upgrade/alarm-keys.ts'
import { isActive, type NodeFault, type NodeFaults } from '../../alarms/intake/node-faults.ts'
import type { OpenAlert } from './collector.ts'
import type { Notification } from './notification.ts'

const idPrefix = 'alert-'

export interface ChannelPostsOptions {
  directory: Directory
  faults: NodeFaults
}

export interface Poster {
  program: PersonRecord
  channel: ChannelRecord
}

/** Posts a rule's notifications in its channel, at the core or at a site. A spooled alarm or all-clear counts as delivered. */
export class ChannelPosts {
  readonly #o: ChannelPostsOptions

  constructor(options: ChannelPostsOptions) {
    this.#o = options
  }

  async post(poster: Poster, { ackWithinMs }: AlertRule, notification: Notification): Promise<void> {
    const { faults, directory } = this.#o
    const { id, isSevere, event } = notification
    const text = revealed(notification.text, directory, seenIn(directory, poster.channel))
    const ack = ackWithinMs ? ({ withinMs: ackWithinMs, from: 'any' } as const) : undefined
    if (ack && event === undefined)
      return await faults.post(poster, idPrefix + id, { ...textFields(text), priority: 'urgent', ack })
    if (ack && event) {
      const { kind, alert, isQuiet } = event
      const active = this.#active(poster, alert)
      // The 2 sides of a failed link cannot agree on its start.
      const isOfLink = alert.code === 'site-disconnected'
      if (kind === 'open' && !isQuiet) {
        const occurrence = isOfLink ? undefined : `${alert.since} ${alert.level}`
        return void (await faults.raise(active[0] ?? this.#faultsOf(poster, alert)[0], text, ack, occurrence))
      }
      if (kind !== 'open') for (const fault of active) await faults.clear(fault, text)
      if (kind !== 'open' && (active.length > 0 || (isOfLink && kind === 'resolved'))) return
    }
    await faults.post(poster, idPrefix + id, { ...textFields(text), priority: isSevere ? 'high' : 'normal' })
  }

  hasAlarm(poster: Poster, alert: OpenAlert): boolean {
    return this.#active(poster, alert).length > 0
  }

  #active(poster: Poster, alert: OpenAlert): NodeFault[] {
    return this.#faultsOf(poster, alert).filter((fault) => isActive(this.#o.faults.stateOf(fault)))
  }

  /** The first has the key of a new alarm. An active alarm may have the hashed key of the second. */
  #faultsOf(poster: Poster, alert: OpenAlert): [NodeFault, ...NodeFault[]] {
    const key = isFacilityAlert(alert.code) ? alert.code : `${alert.code}\n${alert.node}`
    const fault = { ...poster, idPrefix, key }
    return [fault, { ...fault, key: formerKeyOfAlert(alert) }]
  }
}
