/** `holdfast equipment rule`. */
import { isDeepStrictEqual } from 'node:util'
import type { Api } from '@holdfast/api/client/api'
import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { findByName } from '@holdfast/api/contract/name-text'
import { fieldsFor, withExamples } from '@holdfast/api/contract/source-examples'
import { type SourceRule, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { Command } from 'commander'
import { Matcher } from '../../services/alarms/rules/match.ts'
import { integer } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { count, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { type ChangeFlags, saveChange, withChangeFlags } from './change.ts'
import { exampleText } from './example.ts'
import { type RuleFlags, ruleOf, withRuleFlags } from './rule-flags.ts'
import { decisionOrder, stepColumns } from './rule-order.ts'
import { type NamedChannel, ruleText } from './rule-text.ts'
import { ruleWarnings } from './rule-warnings.ts'
import { readPresets, readSource, sourceCommand } from './source.ts'

const positionArgument = integer(1, sourceRuleLimits.rules)

export const ruleCommand = (): Command =>
  new Command('rule')
    .description('List, add and remove the rules that decide whether input rings.')
    .addCommand(
      sourceCommand('list', "List a source's rules in the order in which they decide.").action(list),
    )
    .addCommand(
      withChangeFlags(
        withRuleFlags(sourceCommand('add', 'Add a rule to a source. The first rule that matches decides.')),
      )
        .option('--position <n>', "position among the source's own rules; default: last", positionArgument)
        .option(
          '--example <text>',
          "confirm this text's wording for the rule, and keep the text as a test; repeat for several",
          (text: string, before: readonly string[] = []) => [...before, exampleText(text)],
        )
        .addHelpText(
          'after',
          '\nA rule with --contains clears, posts or ignores a text only if it accounts for all its words; confirm other wordings with --example. Give the rule that rings a fault and the rule that clears it the same --key. Without --require-ack, the deadline is that of the request or of the alarm rule, or else 5m.',
        )
        .action(add),
    )
    .addCommand(
      withChangeFlags(sourceCommand('remove', "Remove one of a source's own rules."))
        .argument('<position>', "number of the rule, as in 'holdfast equipment rule list'", positionArgument)
        .action(remove),
    )

async function list(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const [view, presets] = await Promise.all([readSource(remote.api, name), readPresets(remote.api)])
  const channels = view.rules.some(({ channel }) => channel) ? await channelsOf(remote.api, name) : []
  printRows(decisionOrder(view, presets), { json: flags.json, empty: '', columns: stepColumns(channels) })
  if (!flags.json)
    print(
      '\nThe first rule that matches decides. A rule that rings never applies to an all-clear, and one that quiets by words is skipped for a new wording.',
    )
}

async function channelsOf(api: Api, name: string): Promise<NamedChannel[]> {
  const [{ source }, programs] = await Promise.all([readSource(api, name), api.tokens.list.query()])
  return programs.find(({ id }) => id === source.id)?.channels ?? []
}

/** @throws UsageError */
function channelId(channels: readonly NamedChannel[], typed: string): string {
  const found = channels.find(({ id }) => id === typed) ?? findByName(channels, typed.replace(/^#/, ''))
  if (found === undefined)
    throw new UsageError(
      `The source has no channel ${typed}. Use ${channels.map(({ name }) => name).join(', ')}.`,
    )
  return found.id
}

const indexOf = (rules: readonly SourceRule[], rule: SourceRule): number =>
  rules.findIndex((each) => isDeepStrictEqual(each, rule))

/** A rule that exists already is only moved, so that a script can run twice. @throws UsageError */
function withRule({ source, rules }: SourceRulesView, rule: SourceRule, position?: number): SourceRule[] {
  const index = indexOf(rules, rule)
  if (index >= 0 && position === undefined) return rules
  const others = rules.filter((_, each) => each !== index)
  if (others.length >= sourceRuleLimits.rules)
    throw new CommandError(`A source can have at most ${sourceRuleLimits.rules} rules. Remove one first.`)
  if (position !== undefined && position > others.length + 1)
    throw new UsageError(`The last possible --position for ${source.name} is ${others.length + 1}.`)
  return others.toSpliced((position ?? others.length + 1) - 1, 0, rule)
}

type AddFlags = ChangeFlags & RuleFlags & { position?: number; example?: string[] }

async function add(name: string, flags: AddFlags): Promise<void> {
  const { example: texts = [] } = flags
  const typed = ruleOf(flags)
  const unmatched = texts.find((text) => !new Matcher({ text, priority: 'normal' }).hasPhrasesOf(typed))
  if (unmatched !== undefined)
    throw new UsageError(`The example "${unmatched}" lacks a phrase of --contains.`)
  await using remote = await openRemote(flags)
  const channels = flags.channel === undefined ? [] : await channelsOf(remote.api, name)
  const rule = flags.channel === undefined ? typed : { ...typed, channel: channelId(channels, flags.channel) }
  // The example must have a severity and fields that the rule accepts.
  const severity = rule.when.minSeverity ?? rule.when.maxSeverity
  const examples = texts.map((text) => ({
    text,
    ...(severity && { severity }),
    ...(rule.when.fields && { fields: fieldsFor(rule) }),
  }))
  let isNew = true
  const change = (current: SourceRulesView) => {
    isNew = indexOf(current.rules, rule) < 0
    const rules = withRule(current, rule, flags.position)
    const confirm = texts.map((text) => ({ position: indexOf(rules, rule) + 1, text }))
    // Further wordings are still confirmed when the tests are full.
    const kept = withExamples(current.examples, examples).slice(0, sourceRuleLimits.examples)
    return { rules, ...(texts.length > 0 && { confirm, examples: kept }) }
  }
  const { source, rules } = await saveChange(remote.api, name, flags, change, texts)
  const position = indexOf(rules, rule) + 1
  const done = isNew ? `Added rule ${position} to ${source.name}` : `Rule ${position} of ${source.name} is`
  if (!flags.dryRun && flags.json) printJson({ origin: 'source', position, ...rule })
  else if (!flags.dryRun) print(`${done}: ${ruleText(rule, channels)}`)
  for (const warning of await ruleWarnings(remote.api, source, rules, position, texts.length > 0))
    note(`holdfast: ${warning}`)
}

async function remove(name: string, position: number, flags: ChangeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { source, rules } = await readSource(remote.api, name)
  const rule = rules[position - 1]
  if (rule === undefined)
    throw new CommandError(`${source.name} has no rule ${position}; it has ${count(rules.length, 'rule')}.`)
  // Someone else's change may move the rule.
  await saveChange(remote.api, name, flags, (current) => {
    const index = isDeepStrictEqual(current.rules, rules) ? position - 1 : indexOf(current.rules, rule)
    return { rules: current.rules.filter((_, each) => each !== index) }
  })
  if (flags.dryRun) return
  if (flags.json) printJson({ origin: 'source', position, ...rule })
  else print(`Removed rule ${position} of ${source.name}: ${ruleText(rule)}`)
}
