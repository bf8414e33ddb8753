/** `holdfast equipment rule`. */
import { isDeepStrictEqual } from 'node:util'
import type { Api } from '@holdfast/api/client/api'
import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { type SourceRule, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { Command } from 'commander'
import { integer } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { count, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { printPreview } from './inputs.ts'
import { type RuleFlags, ruleOf, withRuleFlags } from './rule-flags.ts'
import { decisionOrder, stepColumns } from './rule-order.ts'
import { ruleText } from './rule-text.ts'
import { ruleWarnings } from './rule-warnings.ts'
import { changeSource, readPresets, readSource, sourceCommand } from './source.ts'

interface ChangeFlags extends RemoteFlags {
  dryRun?: true
}

const positionArgument = integer(1, sourceRuleLimits.rules)
export const dryRunOption = [
  '--dry-run',
  "save nothing, and show the change's effect on the source's latest inputs",
] as const

export const ruleCommand = (): Command =>
  new Command('rule')
    .description('List, add and remove the rules that decide whether input rings.')
    .addCommand(
      sourceCommand('list', "List a source's rules in the order in which they decide.").action(list),
    )
    .addCommand(
      withRuleFlags(sourceCommand('add', 'Add a rule to a source. The first rule that matches decides.'))
        .option('--position <n>', "position among the source's own rules; default: last", positionArgument)
        .option(...dryRunOption)
        .addHelpText(
          'after',
          '\nGive the rule that rings a fault and the rule that clears it the same --key. Without --require-ack, the deadline is that of the request or of the alarm rule, or else 5m.',
        )
        .action(add),
    )
    .addCommand(
      sourceCommand('remove', "Remove one of a source's own rules.")
        .argument('<position>', "number of the rule, as in 'holdfast equipment rule list'", positionArgument)
        .option(...dryRunOption)
        .action(remove),
    )

async function list(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const [view, presets] = await Promise.all([readSource(remote.api, name), readPresets(remote.api)])
  printRows(decisionOrder(view, presets), { json: flags.json, empty: '', columns: stepColumns })
  if (!flags.json)
    print('\nThe first rule that matches decides. A rule that rings never applies to an all-clear.')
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

async function add(name: string, flags: ChangeFlags & RuleFlags & { position?: number }): Promise<void> {
  const rule = ruleOf(flags)
  await using remote = await openRemote(flags)
  let isNew = true
  const { source, rules } = await changeRules(remote.api, name, flags, (current) => {
    isNew = indexOf(current.rules, rule) < 0
    return withRule(current, rule, flags.position)
  })
  const position = indexOf(rules, rule) + 1
  const done = isNew ? `Added rule ${position} to ${source.name}` : `Rule ${position} of ${source.name} is`
  if (!flags.dryRun && flags.json) printJson({ origin: 'source', position, ...rule })
  else if (!flags.dryRun) print(`${done}: ${ruleText(rule)}`)
  for (const warning of await ruleWarnings(remote.api, source, rules, position)) note(`holdfast: ${warning}`)
}

async function remove(name: string, position: number, flags: ChangeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { source, rules } = await readSource(remote.api, name)
  const rule = rules[position - 1]
  if (rule === undefined)
    throw new CommandError(`${source.name} has no rule ${position}; it has ${count(rules.length, 'rule')}.`)
  // Someone else's change may move the rule.
  await changeRules(remote.api, name, flags, (current) => {
    const index = isDeepStrictEqual(current.rules, rules) ? position - 1 : indexOf(current.rules, rule)
    return current.rules.filter((_, each) => each !== index)
  })
  if (flags.dryRun) return
  if (flags.json) printJson({ origin: 'source', position, ...rule })
  else print(`Removed rule ${position} of ${source.name}: ${ruleText(rule)}`)
}

/** Saves the change, or prints its preview. @returns the source after it */
async function changeRules(
  api: Api,
  name: string,
  flags: ChangeFlags,
  change: (current: SourceRulesView) => SourceRule[],
): Promise<SourceRulesView> {
  if (!flags.dryRun) return await changeSource(api, name, (current) => ({ rules: change(current) }))
  const current = await readSource(api, name)
  const rules = change(current)
  await printPreview(api, { source: name, rules }, flags)
  return { ...current, rules }
}
