import { type AlertRule, alertKey, isFacilityAlert, severity } from '@holdfast/api/contract/alerts'
import { TextError } from '@holdfast/api/contract/errors'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import type { Alert } from '@holdfast/api/contract/overview'
import type { NodeValues } from '../../../data/node-values.ts'
import type { LinkState } from '../../../edge/link/link-status.ts'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { wording } from '../../../platform/texts.ts'
import { withChanges } from '../../../state/alert-settings.ts'
import { may } from '../../../state/conversation.ts'
import { ringingChannel } from '../../../state/site-alert-rules.ts'
import { withSummary } from './alert-relations.ts'
import { withinLimits, withoutErasedNames } from './alert-texts.ts'
import { ChannelPosts, type ChannelPostsOptions, type Poster } from './channel-posts.ts'
import { collectorLimits, disconnectedText, type OpenAlert, type ReportedAlert } from './collector.ts'
import { ruleKey } from './notification.ts'
import { RuleNotifier } from './notifier.ts'
import { UnrecordedStore } from './unrecorded-store.ts'

export interface SiteNotifierOptions extends ChannelPostsOptions {
  alerts: Pick<Alerts, 'list' | 'raise' | 'clear'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  values: Pick<NodeValues, 'read' | 'note'>
  link: () => Pick<LinkState, 'isLive' | 'since' | 'refused'>
}

interface SiteRule {
  rule: AlertRule
  notifier: RuleNotifier
}

/** Posts an edge node's own alerts and outages for the ringing rules whose channel it replicates. See DESIGN.md. */
export class SiteNotifier {
  readonly #o: SiteNotifierOptions
  readonly #store: UnrecordedStore
  /** By `ruleKey`. */
  readonly #rules = new Map<string, SiteRule>()
  readonly #posts: ChannelPosts
  /** In monotonic and in wall-clock time; null: the link is up. */
  #outage: { noticedAt: number; since: number } | null = null

  constructor(options: SiteNotifierOptions) {
    this.#o = options
    this.#posts = new ChannelPosts(options)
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

  async step(): Promise<void> {
    this.#followRules()
    const open = [...this.#linkAlerts(), ...this.#o.alerts.list().map((alert) => this.#asPosted(alert))]
    const pendingCodes = this.#outage === null ? [] : ['site-disconnected']
    const collected = { ownNode: this.#node, alerts: open, unknownNodes: [], absentNodes: [], pendingCodes }
    await Promise.all(
      [...this.#rules.values()].map(({ rule, notifier }) => notifier.step(rule, collected, 'all')),
    )
  }

  /** The same alert as the core's, so that both sides post under 1 key. */
  #linkAlerts(): OpenAlert[] {
    const { clock, link } = this.#o
    const { isLive, since } = link()
    const node = this.#node
    this.#outage = isLive
      ? null
      : (this.#outage ?? { noticedAt: clock.monotonic(), since: since ?? clock.now() })
    if (this.#outage === null || clock.monotonic() - this.#outage.noticedAt < collectorLimits.graceMs)
      return []
    const message = joinTexts([
      disconnectedText(node),
      msg`Check the link, and that the core is running and has a quorum.`,
    ])
    return [
      { level: 'alert', code: 'site-disconnected', ...wording(message), since: this.#outage.since, node },
    ]
  }

  get #config() {
    return this.#o.directory.settings.get('alerts.site')
  }

  /** The core's name for this node, which may differ from its own. */
  get #node(): string {
    return this.#config?.node ?? ''
  }

  #posterOf(rule: AlertRule): Poster | undefined {
    const { directory } = this.#o
    const program = directory.people.get(this.#config?.senderId ?? '')
    const channel = ringingChannel(directory, rule)
    return program && channel && may('send', channel, program) ? { program, channel } : undefined
  }

  /** The leader may raise the same facility-wide alert, and the site's all-clear must not close the leader's alarm. */
  #asPosted(alert: Alert): OpenAlert {
    const node = this.#node
    const code = isFacilityAlert(alert.code) ? `${alert.code}:${node}` : alert.code
    return withinLimits({ ...alert, code, node })
  }

  #isMuted(alert: OpenAlert): boolean {
    return withSummary(alert).some((each) => (this.#config?.mutes[alertKey(each)] ?? 0) > this.#o.clock.now())
  }

  #activeRules(): AlertRule[] {
    if (this.#o.link().refused !== null) return []
    return (this.#config?.rules ?? []).filter((rule) => this.#posterOf(rule) !== undefined)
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
      this.#rules.set(key, { notifier: this.#rules.get(key)?.notifier ?? this.#notifierOf(rule), rule })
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
      scrub: (entry) => withoutErasedNames(entry, this.#o.directory),
      isMuted: (alert) => this.#isMuted(alert),
      hasAlarm: (current, alert) => {
        const poster = this.#posterOf(current)
        return poster !== undefined && this.#posts.hasAlarm(poster, alert)
      },
      deliver: async (current, notification) => {
        const poster = this.#posterOf(current)
        if (poster === undefined) throw new TextError(msg`The site may no longer post in the channel.`)
        await this.#posts.post(poster, current, notification)
      },
    })
  }
}
