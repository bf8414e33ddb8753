import { type AlertRule, alertKey, isFacilityAlert, severity } from '@holdfast/api/contract/alerts'
import type { Alert } from '@holdfast/api/contract/overview'
import type Database from 'better-sqlite3'
import type { NodeValues } from '../../../data/node-values.ts'
import type { LinkState } from '../../../edge/link/link-status.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { withChanges } from '../../../state/alert-settings.ts'
import { may } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import { ringingChannel } from '../../../state/site-alert-rules.ts'
import type { Conversations } from '../../messaging/messages/conversations.ts'
import { collectorLimits, disconnectedText, type OpenAlert, type ReportedAlert } from './collector.ts'
import { clientIdOf, type Notification, notificationOf, ruleKey } from './notification.ts'
import { RuleNotifier } from './notifier.ts'
import { outagePosts } from './outage-posts.ts'
import { UnrecordedStore } from './unrecorded-store.ts'

export interface SiteNotifierOptions {
  db: Database.Database
  directory: Directory
  alerts: Pick<Alerts, 'list' | 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  values: Pick<NodeValues, 'read' | 'note'>
  conversations: Pick<Conversations, 'send'>
  link: () => Pick<LinkState, 'isLive' | 'since' | 'refused'>
}

interface SiteRule {
  rule: AlertRule
  notifier: RuleNotifier
  /** The last post about this outage, which the replica lacks while it is queued. */
  outageId?: string | undefined
}

/** Posts an edge node's own alerts and outages for the ringing rules whose channel it replicates. See DESIGN.md. */
export class SiteNotifier {
  readonly #o: SiteNotifierOptions
  readonly #store: UnrecordedStore
  /** By `ruleKey`. */
  readonly #rules = new Map<string, SiteRule>()
  /** `changedAt` is monotonic. */
  #link: { isLive: boolean; changedAt: number } | null = null

  constructor(options: SiteNotifierOptions) {
    this.#o = options
    this.#store = new UnrecordedStore(options.values)
  }

  /** The open alerts, each with the rules for which this node has posted it at its current level. */
  list(): ReportedAlert[] {
    const records = this.#activeRules().map((rule) => ({ rule, notified: this.#recordOf(rule).load() }))
    return this.#o.alerts.list().map((alert) => {
      const key = alertKey(this.#asPosted(alert))
      const postedFor = records.flatMap(({ rule, notified: { [key]: known } }) =>
        known?.isSent && severity(known.level) >= severity(alert.level) ? ruleKey(rule) : [],
      )
      return postedFor.length === 0 ? alert : { ...alert, postedFor }
    })
  }

  /** @throws if an outage cannot be posted, after trying every rule */
  async step(): Promise<void> {
    const { alerts, clock, link } = this.#o
    this.#followRules()
    const { isLive } = link()
    if (this.#link?.isLive !== isLive) {
      this.#link = { isLive, changedAt: clock.monotonic() }
      for (const entry of this.#rules.values()) entry.outageId = undefined
    }
    const unchangedMs = clock.monotonic() - this.#link.changedAt
    const open = alerts.list().map((alert) => this.#asPosted(alert))
    const collected = { ownNode: this.#node, alerts: open, unknownNodes: [], absentNodes: [] }
    const results = await Promise.allSettled(
      [...this.#rules.values()].flatMap((entry) => [
        entry.notifier.step(entry.rule, collected, 'all'),
        this.#postOutage(entry, unchangedMs),
      ]),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  get #config() {
    return this.#o.directory.settings.get('alerts.site')
  }

  /** The core's name for this node, which may differ from its own. */
  get #node(): string {
    return this.#config?.node ?? ''
  }

  get #sender() {
    return this.#o.directory.people.get(this.#config?.senderId ?? '')
  }

  /** The leader may raise the same facility-wide alert, and the site's all-clear must not close the leader's alarm. */
  #asPosted(alert: Alert): OpenAlert {
    const node = this.#node
    const code = isFacilityAlert(alert.code) ? `${alert.code}:${node}` : alert.code
    return { ...alert, code, node, message: alert.message.slice(0, collectorLimits.messageChars) }
  }

  #isMuted(alert: OpenAlert): boolean {
    return (this.#config?.mutes[alertKey(alert)] ?? 0) > this.#o.clock.now()
  }

  #activeRules(): AlertRule[] {
    const sender = this.#sender
    if (sender === undefined || this.#o.link().refused !== null) return []
    return (this.#config?.rules ?? []).filter((rule) => {
      const channel = ringingChannel(this.#o.directory, rule)
      return channel !== undefined && may('send', channel, sender)
    })
  }

  #recordOf(rule: AlertRule) {
    return this.#store.of(rule.id, ruleKey(rule))
  }

  #followRules(): void {
    const rules = new Map(this.#activeRules().map((rule) => [ruleKey(rule), rule]))
    this.#store.keepOnly(new Map([...rules].map(([key, { id }]) => [id, key])))
    for (const [key, { rule, notifier }] of this.#rules) {
      if (rules.has(key)) continue
      notifier.close(rule.id)
      this.#rules.delete(key)
    }
    for (const [key, rule] of rules)
      this.#rules.set(key, { ...(this.#rules.get(key) ?? { notifier: this.#notifierOf(rule) }), rule })
  }

  #notifierOf(rule: AlertRule): RuleNotifier {
    const { load, save } = this.#recordOf(rule)
    const recorded = () => withChanges({}, load())
    return new RuleNotifier({
      clock: this.#o.clock,
      alerts: this.#o.alerts,
      recorded,
      record: async (changes) => save(withChanges(recorded(), changes)),
      keyOf: alertKey,
      isMuted: (alert) => this.#isMuted(alert),
      deliver: (current, notification) => this.#post(current, notification, clientIdOf(notification)),
    })
  }

  /** Only the side whose alarm was stored posts the all-clear. The core would otherwise take a closed alarm for open, and miss the next outage. */
  async #postOutage(entry: SiteRule, unchangedMs: number): Promise<void> {
    const { db, clock, link } = this.#o
    const { rule } = entry
    const { isLive, since } = link()
    const node = this.#node
    if (unchangedMs < rule.delaySeconds * 1000 + (isLive ? 0 : collectorLimits.graceMs)) return
    const message = `${disconnectedText(node)} Check the link, and that the core is running and has a quorum.`
    const alert: OpenAlert = {
      level: 'alert',
      code: 'site-disconnected',
      message,
      since: since ?? clock.now(),
      node,
    }
    const { alarmId, allClearId, isFromSite } = outagePosts(db, this.#sender?.no ?? 0, rule, node)
    const isDue = isLive ? isFromSite : allClearId === null && !this.#isMuted(alert)
    const id = isLive ? allClearId : alarmId
    if (!isDue || id === null || id === entry.outageId) return
    await this.#post(rule, notificationOf(rule, [{ kind: isLive ? 'resolved' : 'open', alert }]), id)
    entry.outageId = id
  }

  #post(rule: AlertRule, { text, alarm }: Notification, id: string): Promise<void> {
    const { conversations, directory } = this.#o
    const { no: personNo = 0, id: personId = '' } = this.#sender ?? {}
    const by = { personNo, personId, sessionId: deviceSession, edge: undefined }
    const message = { ...alarm, channel: ringingChannel(directory, rule)?.id ?? '', id, body: text }
    return new Promise((resolve, reject) =>
      conversations.send({ ...by, ownRead: new Map(), closed: false }, message, (error) =>
        error === null ? resolve() : reject(error),
      ),
    )
  }
}
