import {
  type AlertConfig,
  type AlertRule,
  type AlertRuleRemove,
  type AlertRuleSave,
  type DefaultDeliverySet,
  type DefaultDeliveryView,
  defaultDelivery,
  type MailRelay,
  type MailRelaySet,
} from '@holdfast/api/contract/alerts'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg, personValue } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../../data/authority.ts'
import { newId } from '../../../platform/random.ts'
import { newAlertSender } from '../../../state/built-in-programs.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import { admit, may } from '../../../state/conversation.ts'
import { defaultLevels, defaultRecipients, defaultRules } from '../../../state/default-delivery.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { isRulePaused, ownedView, ruleResource } from '../../../state/ownership.ts'
import { caFingerprints } from '../../../trust/certificate-problem.ts'
import type { Delivery } from './delivery.ts'

/** The stored password is sent only to the server for which it was typed. */
const passwordScope = ['host', 'port', 'security', 'ca', 'user'] as const

/** Reads and changes the delivery rules, the default delivery and the mail relay. */
export class AlertRules {
  readonly #o: Pick<Authority, 'directory' | 'proposer'>
  readonly #delivery: Delivery
  /** Ids of the rules that are being tested. */
  readonly #testing = new Set<string>()

  constructor(options: Pick<Authority, 'directory' | 'proposer'>, delivery: Delivery) {
    this.#o = options
    this.#delivery = delivery
  }

  config(caller: Caller): AlertConfig {
    const { directory } = this.#o
    const { rules, relay } = directory.settings.get('alerts.config')
    const person = directory.people.get(caller.personId)
    const joined = [...directory.channelsOf(person?.no ?? 0)].filter(({ kind }) => kind !== 'direct')
    const view = ({ id, name }: (typeof joined)[number]) => ({ id, name: name ?? id })
    return {
      version: directory.settings.version('alerts.config'),
      defaultDelivery: this.#defaultView(),
      rules: rules.map((stored) => {
        const { target, ...facts } = stored
        const rule = {
          ...facts,
          ...ownedView(directory, ruleResource(stored)),
          ...(isRulePaused(directory, stored) && { isPaused: true as const }),
        }
        if (target.kind === 'mail') return { ...rule, target }
        const channel = joined.find(({ id }) => id === target.channel)
        return { ...rule, target: { kind: 'channel', channel: channel === undefined ? null : view(channel) } }
      }),
      relay: relay && withoutPassword(relay),
      channels: joined
        .filter((channel) => person !== undefined && may('send', channel, person))
        .map(view)
        .sort((a, b) => a.name.localeCompare(b.name)),
    }
  }

  #defaultView(): DefaultDeliveryView {
    const { directory } = this.#o
    const recipients = defaultRecipients(directory).map(({ displayName }) => displayName)
    if (!coreSupports(directory, 'defaultDelivery')) return { state: 'waiting', levels: [], recipients }
    const state = directory.settings.get('alerts.defaultOff') ? 'off' : 'on'
    return { state, levels: defaultLevels(directory), recipients }
  }

  async setDefault(value: DefaultDeliverySet, caller: Caller): Promise<AlertConfig> {
    this.#demandDefault()
    await this.#o.proposer.propose('alert.setDefault', callerActor(caller), value)
    return this.config(caller)
  }

  #demandDefault(): void {
    if (!coreSupports(this.#o.directory, 'defaultDelivery'))
      throw new HoldfastError(
        'conflict',
        msg`The default delivery starts when every node of the cluster has been updated.`,
      )
  }

  /** Opens the default delivery's conversations, unless exactly the current owners and operators have one. */
  async followRoles(): Promise<void> {
    const { directory, proposer } = this.#o
    const stored = Object.keys(directory.settings.get('alerts.recipients'))
    const current = new Set(defaultRecipients(directory).map(({ id }) => id))
    if (current.symmetricDifference(new Set(stored)).size === 0) return
    const newSender = newAlertSender(directory, newId('p'))
    await proposer.propose('alert.followRoles', systemActor, { newSender })
  }

  async saveRule({ version, id, rule }: AlertRuleSave, caller: Caller): Promise<AlertConfig> {
    const { directory, proposer } = this.#o
    await proposer.propose('alert.saveRule', callerActor(caller), {
      version,
      rule: { ...this.#withDeadline(rule, id), id: id ?? newId('ar') },
      isNew: id === undefined,
      newSender: newAlertSender(directory, newId('p')),
    })
    return this.config(caller)
  }

  /** A client that does not know `ackWithinMs` must not silence the rule that it edits. */
  #withDeadline(
    { ackWithinMs, ...rule }: AlertRuleSave['rule'],
    id: string | undefined,
  ): AlertRuleSave['rule'] {
    const { directory } = this.#o
    if (ackWithinMs === null) return rule
    if (ackWithinMs === undefined) {
      const kept = directory.settings.get('alerts.config').rules.find((each) => each.id === id)?.ackWithinMs
      return kept && rule.target.kind === 'channel' ? { ...rule, ackWithinMs: kept } : rule
    }
    if (rule.target.kind !== 'channel')
      throw new HoldfastError('bad-request', msg`Only a rule that posts to a channel can ring.`)
    return { ...rule, ackWithinMs }
  }

  async removeRule(value: AlertRuleRemove, caller: Caller): Promise<AlertConfig> {
    await this.#o.proposer.propose('alert.removeRule', callerActor(caller), value)
    return this.config(caller)
  }

  async setRelay({ version, relay, password }: MailRelaySet, caller: Caller): Promise<AlertConfig> {
    if (relay?.ca) caFingerprints(relay.ca)
    const stored = relay && { ...relay, sealedPassword: await this.#sealedPassword(relay, password) }
    await this.#o.proposer.propose('alert.setRelay', callerActor(caller), { version, relay: stored })
    return this.config(caller)
  }

  async test({ id }: { id: string }, caller: Caller): Promise<void> {
    const rules = await this.#rulesToTest(id, caller)
    if (this.#testing.has(id)) throw new HoldfastError('busy', msg`A test of this rule is still running.`)
    this.#testing.add(id)
    try {
      for (const rule of rules) {
        const action = rule.ackWithinMs ? msg`Acknowledge it to end the test.` : msg`No action is needed.`
        const text = msg`Test of the delivery rule "${rule.name}", sent by ${personValue({ id: caller.personId, displayName: caller.name })}. ${action}`
        await this.#delivery.test(rule, {
          id: newId('m'),
          subject: 'Test',
          text,
          isSevere: false,
        })
      }
    } finally {
      this.#testing.delete(id)
    }
  }

  async #rulesToTest(id: string, caller: Caller): Promise<AlertRule[]> {
    const { directory } = this.#o
    if (id === defaultDelivery.id) {
      this.#demandDefault()
      if (directory.settings.get('alerts.defaultOff') && defaultLevels(directory).length === 0)
        throw new HoldfastError('conflict', msg`The default delivery is switched off.`)
      await this.followRoles()
      return defaultRules(directory)
    }
    const rule = directory.settings.get('alerts.config').rules.find((each) => each.id === id)
    if (rule === undefined) throw new HoldfastError('not-found', msg`This rule no longer exists.`)
    if (isRulePaused(directory, rule))
      throw new HoldfastError(
        'conflict',
        msg`This rule is paused. Take it over first, under System health > Ownership.`,
      )
    if (rule.target.kind === 'channel')
      admit('send', directory.channels.get(rule.target.channel), directory.people.get(caller.personId))
    return [rule]
  }

  async #sealedPassword(relay: MailRelay, password: string | undefined): Promise<string | null> {
    if (relay.user === null) return null
    if (relay.security === 'none')
      throw new HoldfastError(
        'bad-request',
        'security: choose STARTTLS or TLS to sign in, so that the password is encrypted',
      )
    if (password !== undefined) return await this.#delivery.sealPassword(password)
    const before = this.#o.directory.settings.get('alerts.config').relay
    if (before?.sealedPassword && passwordScope.every((key) => before[key] === relay[key]))
      return before.sealedPassword
    throw new HoldfastError('bad-request', 'password: enter the password for this server and user')
  }
}

const withoutPassword = ({ host, port, security, ca, from, user }: MailRelay): MailRelay => ({
  host,
  port,
  security,
  ca,
  from,
  user,
})
