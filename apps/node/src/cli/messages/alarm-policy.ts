/** `holdfast channel escalation` and `holdfast channel template`. */

import type { Api } from '@holdfast/api/client/api'
import {
  type AlarmPolicyView,
  type AlarmTemplate,
  alarmPolicyLimits,
  alarmTemplate,
  type EscalationTarget,
  type TargetProblem,
} from '@holdfast/api/contract/alarm-policy'
import { formatDeadline } from '@holdfast/api/contract/duration'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { Command, InvalidArgumentError, Option } from 'commander'
import { matching, oneOf } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { deadline } from '../time-arguments.ts'
import { type AckFlags, ackOf, withAnswerFlags } from './ack-flags.ts'
import {
  changesRules,
  defaultDelayMs,
  hasRules,
  type RuleFlags,
  ruleChanges,
  ruleLines,
  rulesOf,
  withRuleFlags,
} from './alarm-rules.ts'

interface TypedStep {
  afterMs: number | null
  people: string[]
  channels: string[]
  roles?: string[]
}

interface TemplateFlags extends RemoteFlags, AckFlags {
  requireAck: number
  ackFrom: 'any' | 'all'
  priority: Priority
}

const channelCommand = (name: string, summary: string): Command =>
  remoteCommand(name).description(summary).argument('<channel>', 'channel name or id')

export function escalationCommand(): Command {
  const command = channelCommand(
    'escalation',
    "Show or set a channel's escalation steps, ring-first roles, follow-through and shelving.",
  )
    .option(
      '--step <[delay:]targets>',
      `@people, %duty-roles and channels, separated by commas; repeat for up to ${alarmPolicyLimits.steps} steps, which replace all existing ones. Step 1 is due at the deadline, each later step after its delay (default 5m): --step @anna,%duty-manager --step 10m:supervisors`,
      parseStep,
    )
    .addOption(new Option('--clear', 'remove all steps').conflicts('step'))
  return withRuleFlags(command).action(escalation)
}

export function templateCommand(): Command {
  return new Command('template')
    .description("List, add and remove a channel's alarm templates.")
    .addCommand(channelCommand('list', "List a channel's alarm templates.").action(listTemplates))
    .addCommand(
      withAnswerFlags(channelCommand('add', 'Add an alarm template.'))
        .argument('<name>', 'name of the template', matching(alarmTemplate.shape.name))
        .argument('<text>', 'text of the alarm', matching(alarmTemplate.shape.text))
        .addOption(
          new Option('--require-ack <duration>', 'deadline for acknowledgement')
            .argParser(deadline)
            .default(10 * 60_000, '10m'),
        )
        .option('--ack-from <who>', 'any (one recipient) or all', oneOf(['any', 'all']), 'all')
        .option('--priority <priority>', priorities.join(', '), oneOf(priorities), 'urgent')
        .action(addTemplate),
    )
    .addCommand(
      channelCommand('remove', 'Remove an alarm template.')
        .argument('<name>', 'name of the template')
        .action(removeTemplate),
    )
}

function parseStep(text: string, before: readonly TypedStep[] = []): TypedStep[] {
  const colon = text.indexOf(':')
  const targets = text
    .slice(colon + 1)
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '')
  if (targets.length === 0)
    throw new InvalidArgumentError('Enter @people, %duty-roles and channels, separated by commas.')
  const roles = targets.filter((name) => name.startsWith('%')).map((name) => name.slice(1))
  const step = {
    afterMs: colon < 0 ? null : deadline(text.slice(0, colon)),
    people: targets.filter((name) => name.startsWith('@')).map((name) => name.slice(1)),
    channels: targets.filter((name) => !/^[@%]/.test(name)).map(channelName),
    ...(roles.length > 0 && { roles }),
  }
  return [...before, step]
}

const channelName = (reference: string): string => reference.replace(/^#/, '')

const policyOf = (api: Api, reference: string): Promise<AlarmPolicyView> =>
  api.alarmPolicy.get.query({ channel: channelName(reference) })

const problemTexts: Record<TargetProblem, string> = {
  suspended: 'suspended',
  erased: 'erased',
  'no-access': 'the role cannot read messages',
  archived: 'archived',
  'author-left': 'added by someone who can no longer read this channel; set the steps again',
  'author-cannot-post': 'added by someone who may no longer post there; set the steps again',
  'sender-removed': 'Holdfast alarms may not post there; set the steps again',
}

const targetPrefixes: Record<EscalationTarget['kind'], string> = { person: '@', role: '%', channel: '' }

function targetText({ kind, id, name, problem }: EscalationTarget): string {
  const title = name === null ? id : targetPrefixes[kind] + name
  if (problem !== null) return `${title} (unreachable: ${problemTexts[problem]})`
  return name === null ? `${title} (a channel that you are not in)` : title
}

async function escalation(
  reference: string,
  flags: RemoteFlags & RuleFlags & { step?: TypedStep[]; clear?: true },
): Promise<void> {
  if (flags.step?.[0]?.afterMs != null)
    throw new UsageError("Step 1 is due at the alarm's deadline and takes no delay.")
  const steps = flags.clear
    ? []
    : flags.step?.map((step) => ({ ...step, afterMs: step.afterMs ?? defaultDelayMs }))
  await using remote = await openRemote(flags)
  const asksForRules = changesRules(flags) || flags.rules || steps?.some(({ roles }) => roles)
  const rules = changesRules(flags) ? ruleChanges(flags, await policyOf(remote.api, reference)) : {}
  const policy = await (steps === undefined && !changesRules(flags)
    ? policyOf(remote.api, reference)
    : remote.api.alarmPolicy.set.mutate({ channel: channelName(reference), steps, ...rules }))
  const shownRules = asksForRules || hasRules(policy) ? rulesOf(policy) : null
  if (!flags.rules) printSteps(policy, reference, flags)
  if (flags.json && flags.rules) printJson(rulesOf(policy))
  if (!flags.json && shownRules) print((flags.rules ? '' : '\n') + ruleLines(shownRules).join('\n'))
  if (policy.repeat && policy.steps.length === 0) note('The repeat has no effect until you add a --step.')
}

function printSteps(policy: AlarmPolicyView, reference: string, flags: RemoteFlags): void {
  printRows(
    policy.steps.map((step, index) => ({ step: index + 1, ...step })),
    {
      json: flags.json,
      empty: `${reference} has no escalation steps.`,
      columns: [
        { title: 'STEP', value: ({ step }) => step },
        {
          title: 'DUE',
          value: ({ step, afterMs }) =>
            step === 1 ? 'at the deadline' : `${formatDeadline(afterMs)} after step ${step - 1}`,
        },
        { title: 'TARGETS', value: ({ targets }) => targets.map(targetText).join(', ') },
      ],
    },
  )
  for (const [index, { targets }] of policy.steps.entries())
    for (const target of targets)
      if (target.unreachableFrom)
        note(
          `Step ${index + 1}: during an outage, an alarm at ${target.unreachableFrom.join(', ')} cannot reach ${targetText(target)}. A site can escalate only to people who are signed in there, by name or in a channel that it replicates.`,
        )
  if (policy.isSenderDisabled)
    note(
      'No step is posted, because the program Holdfast alarms is suspended or erased. Resume it, or set the steps again if it was erased.',
    )
}

async function listTemplates(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printRows((await policyOf(remote.api, reference)).templates, {
    json: flags.json,
    empty: `${reference} has no alarm templates.`,
    columns: [
      { title: 'NAME', value: ({ name }) => name },
      { title: 'DEADLINE', value: ({ ack }) => formatDeadline(ack.withinMs) },
      { title: 'ACK FROM', value: ({ ack }) => ack.from },
      { title: 'PRIORITY', value: ({ priority }) => priority },
      { title: 'TEXT', value: ({ text }) => text },
    ],
  })
}

const isNamed = (name: string) => (template: AlarmTemplate) =>
  template.name.toLowerCase() === name.trim().toLowerCase()

async function addTemplate(reference: string, name: string, text: string, flags: TemplateFlags) {
  await using remote = await openRemote(flags)
  const { channel, version, templates } = await policyOf(remote.api, reference)
  if (templates.some(isNamed(name)))
    throw new CommandError(`${reference} already has a template called "${name}". Remove it first.`)
  const added = {
    name,
    text,
    ack: { withinMs: flags.requireAck, from: flags.ackFrom, ...ackOf(flags, 'all') },
    priority: flags.priority,
  }
  await remote.api.alarmPolicy.set.mutate({ channel, version, templates: [...templates, added] })
  if (flags.json) printJson(added)
  else print(`Added the template "${name}" to ${reference}.`)
}

async function removeTemplate(reference: string, name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { channel, version, templates } = await policyOf(remote.api, reference)
  const removed = templates.find(isNamed(name))
  if (removed === undefined) throw new CommandError(`${reference} has no template called "${name}".`)
  const others = templates.filter((each) => each !== removed)
  await remote.api.alarmPolicy.set.mutate({ channel, version, templates: others })
  if (flags.json) printJson(removed)
  else print(`Removed the template "${removed.name}" from ${reference}.`)
}
