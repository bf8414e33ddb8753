/** `holdfast equipment example`. */
import type { Api } from '@holdfast/api/client/api'
import type { PreviewView } from '@holdfast/api/contract/equipment'
import { envelopeFields, exampleKey, withExamples } from '@holdfast/api/contract/source-examples'
import {
  type Severity,
  type SourceExample,
  severities,
  sourceExample,
  sourceRuleLimits,
} from '@holdfast/api/contract/source-rules'
import { Command, InvalidArgumentError } from 'commander'
import { characters, integer, oneOf } from '../arguments.ts'
import { CommandError } from '../errors.ts'
import { count, excerpt, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags } from '../remote.ts'
import { excerptLength } from './inputs.ts'
import { outcomeText, ruleName } from './rule-text.ts'
import { changeSource, readSource, sourceCommand } from './source.ts'

type Fields = NonNullable<SourceExample['fields']>

export const exampleText = (typed: string): string =>
  characters(1, sourceRuleLimits.inputTextLength)(typed.trim())

export const exampleCommand = (): Command =>
  new Command('example')
    .description("Try texts against a source's rules without raising an alarm, and keep them as tests.")
    .addCommand(sourceCommand('list', "List a source's examples with their results.").action(list))
    .addCommand(
      sourceCommand(
        'add',
        "Show a text's result, and keep it. A later change that alters the result needs --yes.",
      )
        .argument(
          '<text>',
          'the text as the source sends it, without a syslog header or an MQTT topic',
          exampleText,
        )
        .option(
          '--severity <severity>',
          `the sender's severity: ${severities.join(', ')}; default: normal`,
          oneOf(severities),
        )
        .option(
          '--field <name=value>',
          `a field that the text does not contain, such as topic=pumps/3 or trap=linkDown; repeat for up to ${sourceRuleLimits.fields}`,
          field,
        )
        .option('--dry-run', 'show the result, and do not keep the text')
        .action(add),
    )
    .addCommand(
      sourceCommand('remove', 'Remove an example. A wording that it has confirmed stays confirmed.')
        .argument(
          '<number>',
          "as in 'holdfast equipment example list'",
          integer(1, sourceRuleLimits.examples),
        )
        .action(remove),
    )

function field(typed: string, before: Fields = {}): Fields {
  const [name = '', ...value] = typed.split('=')
  const { data, error } = sourceExample.shape.fields
    .unwrap()
    .safeParse({ ...before, [name.trim()]: value.join('=') })
  if (data) return data
  throw new InvalidArgumentError(`Give NAME=VALUE, as in topic=pumps/3. ${error.issues[0]?.message}`)
}

const fieldsText = (fields: Fields = {}): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ')

async function list(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await printResults(remote.api, name, undefined, flags)
}

async function add(
  name: string,
  text: string,
  flags: RemoteFlags & { severity?: Severity; field?: Fields; dryRun?: true },
): Promise<void> {
  await using remote = await openRemote(flags)
  const added = [
    {
      text,
      ...(flags.severity && { severity: flags.severity }),
      ...(flags.field && { fields: flags.field }),
    },
  ]
  if (!flags.dryRun)
    await changeSource(remote.api, name, ({ examples }) => ({ examples: withExamples(examples, added) }))
  await printResults(remote.api, name, added, flags)
  const needed = flags.field ? '' : fieldsText(envelopeFields((await readSource(remote.api, name)).rules))
  if (needed)
    note(
      `holdfast: A rule of ${name} needs a field that this example lacks. To test that rule, add --field '${needed}'.`,
    )
}

async function remove(name: string, number: number, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { examples: kept = [] } = await readSource(remote.api, name)
  const example = kept[number - 1]
  if (example === undefined)
    throw new CommandError(`${name} has no example ${number}; it has ${count(kept.length, 'example')}.`)
  await changeSource(remote.api, name, ({ examples = [] }) => ({
    examples: examples.filter((each) => exampleKey(each) !== exampleKey(example)),
  }))
  const { text, severity = 'normal', fields } = example
  if (flags.json) printJson({ number, text, severity, fields })
  else print(`Removed the example "${excerpt(text, excerptLength)}".`)
}

/** @param examples default: the kept ones, which are numbered */
async function printResults(
  api: Api,
  source: string,
  examples: SourceExample[] | undefined,
  { json }: RemoteFlags,
): Promise<void> {
  const found: PreviewView = await api.equipment.preview.mutate({ source, examples })
  const rows = found.examples.map(({ text, severity = 'normal', fields, current }, index) => ({
    ...(examples === undefined && { number: index + 1 }),
    ...{ text, severity, fields, ...current },
  }))
  printRows<(typeof rows)[number]>(rows, {
    json,
    empty: `${source} has no examples.`,
    columns: [
      ...(examples ? [] : [{ title: 'number', value: (row: (typeof rows)[number]) => row.number ?? null }]),
      { title: 'severity', value: ({ severity }) => severity },
      { title: 'rule', value: ({ rule }) => ruleName(rule) },
      { title: 'outcome', value: outcomeText },
      { title: 'fields', value: ({ fields }) => fieldsText(fields) },
      { title: 'text', value: ({ text }) => excerpt(text, excerptLength) },
    ],
  })
}
