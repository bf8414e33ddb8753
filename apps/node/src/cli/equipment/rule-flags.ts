/** The flags that describe 1 rule of a source. */

import { type Priority, priorities } from '@holdfast/api/contract/names'
import {
  type RuleAction,
  ruleActions,
  type Severity,
  type SourceRule,
  severities,
  sourceRule,
  sourceRuleLimits,
} from '@holdfast/api/contract/source-rules'
import { type Command, InvalidArgumentError } from 'commander'
import { oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { type AckFlags, ackOf, withAckFlags } from '../messages/ack-flags.ts'
import { deadline } from '../time-arguments.ts'

type FieldCondition = NonNullable<SourceRule['when']['fields']>[number]

export interface RuleFlags extends AckFlags, Pick<SourceRule, 'repeats' | 'readings' | 'latching'> {
  contains?: string[]
  field?: FieldCondition[]
  minSeverity?: Severity
  maxSeverity?: Severity
  /** By name or ID. */
  channel?: string
  /** ms */
  delay?: number
  do: RuleAction
  key?: string
  priority?: Priority
  /** ms */
  ringAgain?: number
}

export function withRuleFlags(command: Command): Command {
  command
    .option(
      '--contains <text>',
      `match input that has these whole words, in any case; repeat for up to ${sourceRuleLimits.phrases} phrases, which must all occur`,
      phrase,
    )
    .option(
      '--field <name=value>',
      'match input whose field has this value; repeat a name to allow several values, or omit =value to allow any',
      field,
    )
    .option(
      '--min-severity <severity>',
      `match input of at least this severity: ${severities.join(', ')}`,
      oneOf(severities),
    )
    .option('--max-severity <severity>', 'match input of at most this severity', oneOf(severities))
    .requiredOption('--do <action>', `outcome of the input: ${ruleActions.join(', ')}`, oneOf(ruleActions))
    .option(
      '--key <key>',
      "name of the fault that the rule rings or clears; {NAME} inserts a field, and {before} or {after} the rest of the line around the first phrase; default: the sender's key, or else the whole text",
      bounded,
    )
    .option(
      '--priority <priority>',
      `priority of the alarm: ${priorities.join(', ')}; default: the sender's`,
      oneOf(priorities),
    )
    .option(
      '--channel <channel>',
      "one of the source's channels; default: all, or the one that the input names",
    )
    .option(
      '--delay <duration>',
      'ring only if the fault is still active after this time, such as 2m',
      deadline,
    )
  return withAckFlags(command, 'any')
    .option(
      '--repeats',
      'the source repeats its report while the fault is active, so a taken alarm stays quiet',
    )
    .option(
      '--readings',
      'like --repeats, and a text that differs only in its numbers is a new reading of the same fault',
    )
    .option(
      '--ring-again <duration>',
      'with --repeats or --readings, a report rings again this long after the acknowledgement; default: 1h',
      deadline,
    )
    .option('--latching', 'ring and escalate until the alarm is acknowledged, even after its all-clear')
}

function bounded(typed: string): string {
  const text = typed.trim()
  if (text !== '' && text.length <= sourceRuleLimits.textLength && !/\p{Cc}/u.test(text)) return text
  throw new InvalidArgumentError(`Enter 1 to ${sourceRuleLimits.textLength} characters on 1 line.`)
}

function phrase(text: string, before: readonly string[] = []): string[] {
  if (before.length < sourceRuleLimits.phrases) return [...before, bounded(text)]
  throw new InvalidArgumentError(`A rule can have at most ${sourceRuleLimits.phrases} phrases.`)
}

function field(text: string, before: readonly FieldCondition[] = []): FieldCondition[] {
  const [typedName = '', ...rest] = text.split('=')
  const name = bounded(typedName)
  const earlier = before.find((each) => each.name.toLowerCase() === name.toLowerCase())
  const values = [...(earlier?.values ?? []), ...(rest.length > 0 ? [bounded(rest.join('='))] : [])]
  const all = [...before.filter((each) => each !== earlier), { name, values }]
  if (all.length <= sourceRuleLimits.fields && values.length <= sourceRuleLimits.values) return all
  throw new InvalidArgumentError(
    `A rule can have at most ${sourceRuleLimits.fields} fields, with ${sourceRuleLimits.values} values each.`,
  )
}

/** Without its channel, which only the node can look up. @throws UsageError */
export function ruleOf(flags: RuleFlags): SourceRule {
  const {
    contains,
    field: fields,
    minSeverity,
    maxSeverity,
    delay,
    key,
    priority,
    repeats,
    readings,
    ringAgain,
    latching,
  } = flags
  // An omitted flag must not produce a rule that ignores or clears everything.
  if ((contains ?? fields ?? minSeverity ?? maxSeverity) === undefined)
    throw new UsageError(
      'Give --contains, --field or --min-severity. To match all input, use --min-severity low.',
    )
  const ack = ackOf(flags, 'any')
  const { data, error } = sourceRule.safeParse({
    when: {
      ...(contains && { contains }),
      ...(fields && { fields }),
      ...(minSeverity && { minSeverity }),
      ...(maxSeverity && { maxSeverity }),
    },
    do: flags.do,
    ...(key && { key }),
    ...(priority && { priority }),
    ...(ack && { ack }),
    ...(repeats && { repeats }),
    ...(readings && { readings }),
    ...(ringAgain && { ringAgainMs: ringAgain }),
    ...(latching && { latching }),
    ...(delay && { delayMs: delay }),
  })
  if (data === undefined) throw new UsageError(`The rule is invalid. ${error.issues[0]?.message}`)
  return data
}
