import { type AlertList, type AlertRule, type AlertsApi, alertKey } from '@holdfast/api/contract/alerts'
import type { Caller } from '@holdfast/api/contract/calls'
import type { EdgesApi } from '@holdfast/api/contract/edges'
import type { Authority } from '../../../data/authority.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Wording } from '../../../platform/texts.ts'
import { within } from '../../../platform/within.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import { wordedForPerson } from '../../../state/concealed-names.ts'
import { defaultLevels, deliveryRules, isDefaultRule } from '../../../state/default-delivery.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { isRulePaused } from '../../../state/ownership.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { withSummary } from './alert-relations.ts'
import { withoutErasedNames } from './alert-texts.ts'
import { pendingApprovals } from './approvals.ts'
import { AlertCollector, absenceCodes, type Collected, type OpenAlert } from './collector.ts'
import { Delivery, type DeliveryOptions } from './delivery.ts'
import type { EdgeAlertChanges } from './edge-alerts.ts'
import { AlertHistory } from './history.ts'
import { shareAlerts } from './node-alerts.ts'
import { type Duty, RuleNotifier } from './notifier.ts'
import { AlertRules } from './rules.ts'
import { UnrecordedStore } from './unrecorded-store.ts'

const stepMs = 1000
/** A stopping node waits this long to record a delivery, which it would otherwise repeat. */
const stopWaitMs = 2000

export interface AlertsOptions extends DeliveryOptions, Pick<Authority, 'db' | 'incidents'> {
  nodeCalls: Pick<NodeCalls, 'handle'>
  standing: Pick<Standing, 'leads' | 'readOnly'>
  edges: Pick<EdgesApi, 'list'>
  edgeAlerts: Pick<EdgeAlertChanges, 'flush'>
  isReachable: (nodeId: string) => boolean
  liveQueries: { changed(topic: 'alert'): void; isWatched(topic: 'alert'): boolean }
}

/** The facility's alert inbox, and the job that drives its delivery rules. */
export class AlertsService implements Part {
  readonly name = 'alerts'
  readonly api: { alerts: AlertsApi }
  readonly #o: AlertsOptions
  readonly #collector: AlertCollector
  readonly #history: AlertHistory
  readonly #delivery: Delivery
  readonly #rules: AlertRules
  readonly #unrecorded: UnrecordedStore
  readonly #notifiers = new Map<string, { target: string; notifier: RuleNotifier }>()
  /** The version of the configuration and the rules' targets, as the notifiers know them. */
  #followed = ''
  #defaultLevels: OpenAlert['level'][] = []
  #mayHaveNewRoles = true
  #absenceAlerts = 0
  /** The last collected alerts, as JSON. */
  #observed = ''
  /** A person has changed since the stored alerts were checked for erased names. */
  #mayHaveErasedNames = true
  readonly committed = {
    person: () => {
      this.#mayHaveErasedNames = true
      this.#mayHaveNewRoles = true
    },
  }
  readonly #scrub = <Alert extends Wording>(alert: Alert): Alert =>
    withoutErasedNames(alert, this.#o.directory)
  readonly jobs = [
    new Job({ name: 'alert-rules', everyMs: stepMs, run: () => this.#step() }),
    new Job({ name: 'alert-recipients', everyMs: stepMs, run: () => this.#followRoles() }),
  ]

  constructor(options: AlertsOptions) {
    const { folder, directory, clock, alerts, edges, isReachable, proposer } = options
    const fetch = shareAlerts(options)
    this.#o = options
    this.#collector = new AlertCollector({
      clock,
      scrub: this.#scrub,
      own: () => ({ name: folder.identity.nodeName, alerts: alerts.list() }),
      members: () =>
        [...directory.nodes.values()]
          .filter(({ id }) => id !== folder.identity.nodeId)
          .map(({ id, name }) => ({ id, name, isReachable: isReachable(id) })),
      edges: () => edges.list(),
      fetch: (nodeId) => fetch(nodeId, {}),
    })
    this.#history = new AlertHistory(options)
    this.#delivery = new Delivery(options)
    this.#unrecorded = new UnrecordedStore(options.values)
    const rules = new AlertRules(options, this.#delivery)
    this.#rules = rules
    this.api = {
      alerts: {
        list: (caller) => this.#list(caller),
        resolved: (caller) => wordedForPerson(this.#history.list().map(this.#scrub), directory, caller),
        mute: async (value, caller) =>
          void (await proposer.propose('alert.mute', callerActor(caller), value)),
        config: (caller) => rules.config(caller),
        saveRule: (value, caller) => rules.saveRule(value, caller),
        removeRule: (value, caller) => rules.removeRule(value, caller),
        setRelay: (value, caller) => rules.setRelay(value, caller),
        setDefault: (value, caller) => rules.setDefault(value, caller),
        test: async (value, caller) => {
          await rules.test(value, caller)
          this.#notifiers.get(value.id)?.notifier.retryNow()
        },
      },
    }
  }

  status() {
    return { absenceAlerts: this.#absenceAlerts }
  }

  async stop(): Promise<void> {
    await within(
      stopWaitMs,
      Promise.all([...this.#notifiers.values()].map(({ notifier }) => notifier.settle())),
    )
    for (const [id, { notifier }] of this.#notifiers) notifier.close(id)
    this.#delivery.mailer.stop()
  }

  async #list(caller: Caller): Promise<AlertList> {
    await this.#collector.refresh()
    const collected = this.#collect()
    return {
      alerts: wordedForPerson(collected.alerts, this.#o.directory, caller).map((alert) => ({
        ...alert,
        mutedUntil: this.#mutedUntil(alert),
      })),
      unknownNodes: collected.unknownNodes,
      approvals: pendingApprovals(this.#o, caller),
    }
  }

  #collect(): Collected {
    const collected = this.#collector.current()
    this.#history.observe(collected)
    const observed = JSON.stringify(collected)
    if (observed !== this.#observed) this.#o.liveQueries.changed('alert')
    this.#observed = observed
    return collected
  }

  #mutedUntil(alert: OpenAlert): number | null {
    const mutes = this.#o.directory.settings.get('alerts.mutes')
    const ends = withSummary(alert).map((each) => mutes[alertKey(each)] ?? 0)
    const until = Math.max(...ends)
    return until > this.#o.clock.now() ? until : null
  }

  async #followRoles(): Promise<void> {
    const { directory, standing } = this.#o
    if (!this.#mayHaveNewRoles || !standing.leads() || !this.#needsRecipients()) return
    if (!coreSupports(directory, 'defaultDelivery')) return
    this.#mayHaveNewRoles = false
    try {
      await this.#rules.followRoles()
    } catch (error) {
      this.#mayHaveNewRoles = true
      throw error
    }
  }

  /** A node on its own opens the conversations at its first alert. An edge node, or a member without a quorum, could not. */
  #needsRecipients(): boolean {
    const { directory, alerts } = this.#o
    if (directory.settings.version('alerts.recipients') > 0) return true
    const levels = this.#defaultLevels
    const hasOtherNodes = directory.nodes.size > 1 || directory.edges.size > 0
    return levels.length > 0 && (hasOtherNodes || alerts.list().some(({ level }) => levels.includes(level)))
  }

  #step(): void {
    const { directory, standing, liveQueries } = this.#o
    const rules = deliveryRules(directory)
    this.#defaultLevels = defaultLevels(directory)
    const duty: Duty = standing.leads() ? 'all' : standing.readOnly() === null ? 'none' : 'own'
    for (const id of this.#o.edgeAlerts.flush()) this.#collector.invalidate(id)
    if (liveQueries.isWatched('alert')) void this.#collector.refresh()
    else if (duty === 'all') void this.#collector.refresh({ onlyAnnounced: rules.length === 0 })
    const collected = this.#collect()
    this.#absenceAlerts = collected.alerts.filter(({ code }) => absenceCodes.has(code)).length
    this.#followConfig(rules)
    this.#delivery.mailer.step(rules, duty)
    for (const rule of rules) {
      const isPaused =
        isRulePaused(directory, rule) || (rule.target.kind === 'mail' && isRestoreDrill(directory))
      void this.#notifiers.get(rule.id)?.notifier.step(rule, collected, isPaused ? 'none' : duty)
    }
    if (!this.#mayHaveErasedNames) return
    this.#o.incidents.rewrite(this.#scrub)
    this.#history.rewrite(this.#scrub)
    this.#mayHaveErasedNames = false
  }

  #followConfig(rules: readonly AlertRule[]): void {
    const { directory, proposer, clock, alerts } = this.#o
    const targets = new Map(rules.map(({ id, target }) => [id, JSON.stringify(target)]))
    const followed = JSON.stringify([directory.settings.version('alerts.config'), ...targets])
    if (followed === this.#followed) return
    this.#followed = followed
    this.#unrecorded.keepOnly(targets)
    for (const [id, { target, notifier }] of this.#notifiers) {
      // The change may have fixed the cause of a failure.
      notifier.retryNow()
      if (targets.get(id) === target) continue
      notifier.close(id)
      this.#notifiers.delete(id)
    }
    for (const [id, target] of targets) {
      if (this.#notifiers.has(id)) continue
      const notifier = new RuleNotifier({
        clock,
        alerts,
        recorded: () => directory.settings.get(`alerts.notified.${id}`),
        record: async (changes) => {
          // The next leader must not find a mail recorded as sent without its deferred recipients.
          await this.#delivery.mailer.record(id)
          await proposer.propose('alert.notified', systemActor, { rule: id, changes })
        },
        unrecorded: this.#unrecorded.of(id, target),
        keyOf: alertKey,
        scrub: this.#scrub,
        isMuted: (alert) =>
          this.#mutedUntil(alert) !== null ||
          (isDefaultRule({ id }) && !this.#defaultLevels.includes(alert.level)),
        hasAlarm: (rule, alert) => this.#delivery.hasAlarm(rule, alert),
        deliver: (rule, notification) => this.#delivery.send(rule, notification),
      })
      this.#notifiers.set(id, { target, notifier })
    }
  }
}
