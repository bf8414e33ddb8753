/** `holdfast equipment inputs`, and the preview of a change, which lists the same inputs. */
import type { Api } from '@holdfast/api/client/api'
import type {
  InputOutcome,
  InputsView,
  InputView,
  PreviewView,
  SourceChange,
} from '@holdfast/api/contract/equipment'
import { sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { type Command, Option } from 'commander'
import { type Column, count, dateTime, excerpt, facts, indented, note, print, printRows } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { outcomeText, ruleName } from './rule-text.ts'
import { sourceCommand } from './source.ts'

/** Characters of an input's text in the table. */
export const excerptLength = 80

const receivedColumn: Column<InputView> = { title: 'received', value: ({ at }) => dateTime(at) }
const textColumn: Column<InputView> = { title: 'text', value: ({ text }) => excerpt(text, excerptLength) }

export const inputsCommand = (): Command =>
  sourceCommand(
    'inputs',
    `List a source's last ${sourceRuleLimits.inputs} inputs, including ignored ones, with the rule that matched and the outcome.`,
  )
    .addOption(new Option('--details', 'show the whole text and the fields of each input').conflicts('json'))
    .addHelpText(
      'after',
      '\nYou see only the inputs for channels that you may read. A node forgets its inputs when it restarts.',
    )
    .action(list)

async function list(name: string, flags: RemoteFlags & { details?: true }): Promise<void> {
  await using remote = await openRemote(flags)
  const found = await remote.api.equipment.inputs.query({ source: name })
  if (flags.details && found.inputs.length > 0) print(found.inputs.map(details).join('\n\n'))
  else
    printRows(found.inputs, {
      json: flags.json,
      empty: emptyText(name, found),
      columns: [
        receivedColumn,
        { title: 'protocol', value: ({ protocol }) => protocol },
        { title: 'rule', value: ({ rule }) => ruleName(rule) },
        { title: 'outcome', value: outcomeText },
        textColumn,
      ],
    })
  noteOmissions(found)
}

function details(input: InputView): string {
  const fields = Object.entries(input.fields)
  return [
    ...facts([
      ['Received', `${dateTime(input.at)} at ${input.node}, by ${input.protocol} from ${input.address}`],
      ['Severity', input.severity],
      ['Rule', ruleName(input.rule)],
      ['Outcome', outcomeText(input)],
    ]),
    'Text:',
    indented(input.text),
    ...(fields.length > 0 ? ['Fields:', indented(facts(fields).join('\n'))] : []),
  ].join('\n')
}

export async function printPreview(api: Api, change: SourceChange, { json }: RemoteFlags): Promise<void> {
  const found = await api.equipment.preview.mutate(change)
  const decision = (outcome: InputOutcome) => `${ruleName(outcome.rule)}: ${outcomeText(outcome)}`
  const changes = found.inputs.filter(({ current, changed }) => outcomeText(current) !== outcomeText(changed))
  printRows<(typeof found.inputs)[number]>(found.inputs, {
    json,
    empty: emptyText(change.source, found),
    columns: [
      receivedColumn,
      { title: 'now', value: ({ current }) => decision(current) },
      {
        title: 'after the change',
        value: ({ current, changed }) =>
          decision(changed) === decision(current) ? 'the same' : decision(changed),
      },
      textColumn,
    ],
  })
  if (!json) for (const line of changedExamples(found.examples)) print(line)
  if (!json)
    print(
      found.inputs.length === 0
        ? 'Nothing was saved.'
        : `\nThe outcome would change for ${changes.length} of ${count(found.inputs.length, 'input')}. Nothing was saved.`,
    )
  noteOmissions(found)
}

/** A sentence for each example whose result a change would alter. */
export const changedExamples = (examples: PreviewView['examples']): string[] =>
  examples
    .map(({ text, current, changed }) => ({ text, was: resultText(current), is: resultText(changed) }))
    .filter(({ was, is }) => was !== is)
    .map(
      ({ text, was, is }) =>
        `The example "${excerpt(text, excerptLength)}" would change from ${was} to ${is}.`,
    )

/** A rule's number is no part of a result. */
const resultText = (outcome: InputOutcome): string =>
  outcomeText({ ...outcome, newWording: undefined }) +
  (outcome.channel ? ` in the channel ${outcome.channel}` : '')

const emptyText = (name: string, { withheld, missingNodes }: InputsView): string =>
  withheld + missingNodes.length > 0
    ? `There are no inputs of ${name} to show.`
    : `No input of ${name} has arrived since the nodes started.`

function noteOmissions({ withheld, missingNodes }: InputsView): void {
  if (withheld > 0)
    note(
      `holdfast: ${count(withheld, 'input is', 'inputs are')} withheld: you may not read the channel's messages from that time, or the message was deleted or edited.`,
    )
  if (missingNodes.length > 0)
    note(
      `holdfast: The inputs at these nodes are missing, because they did not answer: ${missingNodes.join(', ')}.`,
    )
}
