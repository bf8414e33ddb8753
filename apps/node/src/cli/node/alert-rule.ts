/** `holdfast alert-rule`: the delivery rules. */

import {
  type AlertConfig,
  type AlertRule,
  type AlertRuleView,
  alertLevels,
  alertLimits,
  alertRuleDefaults,
  type DefaultDeliveryView,
  defaultDelivery,
} from '@holdfast/api/contract/alerts'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { Command } from 'commander'
import { names, oneOf } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { print, printJson, printRows } from '../output.ts'
import { ownerText } from '../people/ownership.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { deadline, durationIn } from '../time-arguments.ts'

interface RuleFlags extends RemoteFlags {
  channel?: string
  mail?: string[]
  minLevel?: AlertRule['minLevel']
  delay?: number
  /** ms */
  requireAck?: number | false
}

const defaultActions = ['on', 'off', 'test'] as const

const named = (name: string, description: string): Command =>
  remoteCommand(name).description(description).argument('<rule>', 'name or id of the rule')

export function alertRuleCommand(): Command {
  const { minLevel, delaySeconds } = alertRuleDefaults
  return new Command('alert-rule')
    .addCommand(remoteCommand('list').description('List the delivery rules.').action(list))
    .addCommand(
      named('set', 'Add a delivery rule, or change the given options of an existing one.')
        .option('--channel <name>', 'post to this channel')
        .option('--mail <addresses>', 'send mail to these addresses, separated by commas', names)
        .option(
          '--require-ack <deadline>',
          'ring: post each alert as an alarm with this deadline, such as 10m',
          deadline,
        )
        .option('--no-require-ack', 'post ordinary messages')
        .option(
          '--min-level <level>',
          `lowest level to send: ${alertLevels.join(', ')}; default: ${minLevel}`,
          oneOf(alertLevels),
        )
        .option(
          '--delay <seconds>',
          `do not send shorter alerts; default: ${delaySeconds}`,
          durationIn('s', 0, alertLimits.delaySeconds),
        )
        .action(set),
    )
    .addCommand(named('test', 'Send a test notification. It rings if the rule does.').action(test))
    .addCommand(
      remoteCommand('default')
        .description('Show, test or switch the default delivery, which rings the owners and operators.')
        .argument('[action]', 'on, off or test', oneOf(defaultActions))
        .action(showDefault),
    )
    .addCommand(named('remove', 'Remove a delivery rule.').action(remove))
}

function findRule({ rules }: AlertConfig, reference: string): AlertRuleView | undefined {
  const found = rules.filter(({ id, name }) => id === reference || name === reference)
  if (found.length > 1)
    throw new CommandError(
      `${found.length} rules are named "${reference}". Use an id: ${found.map(({ id }) => id).join(', ')}.`,
    )
  return found[0]
}

function ruleOf(config: AlertConfig, reference: string): AlertRuleView {
  const rule = findRule(config, reference)
  if (rule === undefined)
    throw new CommandError(`There is no rule "${reference}". See: holdfast alert-rule list`)
  return rule
}

function targetOf(
  { channel, mail }: RuleFlags,
  config: AlertConfig,
  previous?: AlertRuleView['target'],
): AlertRule['target'] {
  if (mail !== undefined && channel !== undefined)
    throw new UsageError('Specify --channel or --mail, not both.')
  if (mail !== undefined) return { kind: 'mail', to: mail }
  if (channel !== undefined) {
    const wanted = channel.replace(/^#/, '').normalize().toLowerCase()
    const found = config.channels.find(({ id, name }) => id === wanted || name.toLowerCase() === wanted)
    if (found === undefined) throw new CommandError(`There is no channel ${channel} in which you may post.`)
    return { kind: 'channel', channel: found.id }
  }
  if (previous === undefined) throw new UsageError('A new rule needs --channel or --mail.')
  if (previous.kind === 'mail') return previous
  if (previous.channel === null)
    throw new CommandError("You are not in the rule's channel. Join it, or specify --channel.")
  return { kind: 'channel', channel: previous.channel.id }
}

const targetText = ({ target }: AlertRuleView): string =>
  target.kind === 'mail' ? target.to.join(', ') : (target.channel?.name ?? 'a channel that you are not in')

function printRules(rules: AlertRuleView[], { json }: RemoteFlags): void {
  printRows<AlertRuleView>(rules, {
    json,
    empty: 'There are no delivery rules. Add one: holdfast alert-rule set',
    columns: [
      { title: 'name', value: (row) => row.name },
      { title: 'lowest level', value: (row) => row.minLevel },
      { title: 'delay', value: (row) => `${row.delaySeconds} s`, right: true },
      { title: 'sends to', value: targetText },
      {
        title: 'rings',
        value: (row) => (row.ackWithinMs ? `yes, deadline ${formatDeadline(row.ackWithinMs)}` : 'no'),
      },
      { title: 'owner', value: ownerText },
    ],
  })
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const config = await remote.api.alerts.config.query()
  printRules(config.rules, flags)
  // A node of the previous release has none.
  if (!flags.json && config.defaultDelivery) print(defaultText(config.defaultDelivery))
}

function defaultText({ state, levels, recipients }: DefaultDeliveryView): string {
  if (state === 'off' && levels.length === 0)
    return 'The default delivery is switched off. Only rules send alerts.'
  if (state === 'off')
    return 'The default delivery is switched off, but stands in while a rule is paused. See: holdfast ownership list'
  if (state === 'waiting')
    return 'The default delivery starts when every node of the cluster has been updated.'
  if (levels.length === 0)
    return 'The default delivery is on standby, because a rule rings for all its alerts.'
  const does = levels.includes('alert') ? 'rings for alerts and posts warnings' : 'posts warnings'
  return `The default delivery ${does}. It reaches the owners and operators: ${recipients.join(', ')}.`
}

async function showDefault(
  action: (typeof defaultActions)[number] | undefined,
  flags: RemoteFlags,
): Promise<void> {
  await using remote = await openRemote(flags)
  const { alerts } = remote.api
  if (action === 'test') await alerts.test.mutate({ id: defaultDelivery.id })
  else if (action !== undefined) await alerts.setDefault.mutate({ isOn: action === 'on' })
  const view = (await alerts.config.query()).defaultDelivery
  if (flags.json) printJson(view)
  else if (action === 'test')
    print(`Sent a test to ${view.recipients.join(', ')}. It rings each of them until they acknowledge it.`)
  else print(defaultText(view))
}

async function set(reference: string, flags: RuleFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const config = await remote.api.alerts.config.query()
  const previous = findRule(config, reference)
  const base = previous ?? { ...alertRuleDefaults, name: reference }
  const rule = {
    name: base.name,
    minLevel: flags.minLevel ?? base.minLevel,
    delaySeconds: flags.delay ?? base.delaySeconds,
    ackWithinMs: flags.requireAck === false ? null : flags.requireAck,
    target: targetOf(flags, config, previous?.target),
  }
  const { rules } = await remote.api.alerts.saveRule.mutate({
    version: config.version,
    id: previous?.id,
    rule,
  })
  const saved = previous ? rules.filter(({ id }) => id === previous.id) : rules.slice(-1)
  printRules(saved, flags)
}

async function test(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const rule = ruleOf(await remote.api.alerts.config.query(), reference)
  await remote.api.alerts.test.mutate({ id: rule.id })
  if (flags.json) printJson(rule)
  else
    print(
      `Sent a test to ${targetText(rule)}.${rule.ackWithinMs ? ' It rings until someone acknowledges it.' : ''}`,
    )
}

async function remove(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const config = await remote.api.alerts.config.query()
  const rule = ruleOf(config, reference)
  await remote.api.alerts.removeRule.mutate({ version: config.version, id: rule.id })
  if (flags.json) printJson(rule)
  else print(`Removed the rule "${rule.name}".`)
}
