/** Alerts for outgoing webhooks that miss messages because of a change in the facility. Revoking the tokens retires a webhook. */
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import { skippedAlertMs } from './webhook-alerts.ts'

interface Options {
  directory: Directory
  views: Pick<ChannelViews, 'mark'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  clock: Pick<Clock, 'monotonic'>
}

/** Times are monotonic. */
interface Watched {
  /** By number: the channel's oldest sequence at the last check that found the program in it. */
  channels: Map<number, { floor: number; seenAt: number }>
  backlogLostAt: number
}

export class StoppedWebhooks {
  readonly #o: Options
  readonly #raised: AlertSet
  /** By program ID. Every member keeps it, so that the alerts survive a failover. */
  readonly #watched = new Map<string, Watched>()

  constructor(options: Options) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
  }

  check(): void {
    const { directory } = this.#o
    const tokens = lastIssuedTokens(directory)
    for (const id of this.#watched.keys()) if (!tokens.has(id)) this.#watched.delete(id)
    const programs = [...tokens.keys()].flatMap((id) => directory.people.get(id) ?? [])
    this.#raised.replace(
      programs.flatMap((program) => (program.pushTo === null ? [] : [...this.#findings(program)])),
    )
  }

  *#findings({ id, no: personNo, name, status }: PersonRecord): Generator<Finding> {
    const { directory, views, clock } = this.#o
    const now = clock.monotonic()
    const watched: Watched = this.#watched.get(id) ?? { channels: new Map(), backlogLostAt: -Infinity }
    this.#watched.set(id, watched)
    const joined = [...directory.channelsOf(personNo)]
    for (const { no, floor } of joined) {
      const next = (views.mark(no, personNo)?.delivered ?? 0) + 1
      if (floor > Math.max(next, watched.channels.get(no)?.floor ?? floor)) watched.backlogLostAt = now
      watched.channels.set(no, { floor, seenAt: now })
    }
    for (const [no, { seenAt }] of watched.channels)
      if (now - seenAt >= skippedAlertMs) watched.channels.delete(no)
    const left = watched.channels.size - joined.length
    const stopped = (cause: string): Finding => ({
      level: 'alert',
      code: `webhook-stopped:${name}`,
      message: `The outgoing webhook ${name} ${cause}, or revoke its token if it is obsolete.`,
    })
    if (status !== 'active') yield stopped('has stopped, because its program is suspended. Resume it')
    else if (joined.length === 0) yield stopped('has stopped, because it is in no channel. Add it to one')
    else if (left > 0) yield stopped(`was removed from ${left} of its channels. Add it again`)
    if (now - watched.backlogLostAt < skippedAlertMs)
      yield {
        level: 'alert',
        code: `webhook-backlog-lost:${name}`,
        message: `Retention deleted messages before the outgoing webhook ${name} had delivered them. Repair the webhook, or lengthen the channel's retention.`,
      }
  }
}
