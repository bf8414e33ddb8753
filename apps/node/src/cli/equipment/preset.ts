/** `holdfast equipment preset`. */
import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import type { Preset } from '@holdfast/api/contract/source-rules'
import { Command } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { type ChangeFlags, saveChange, withChangeFlags } from './change.ts'
import { stepColumns, stepsOfPreset } from './rule-order.ts'
import { readPresets, readSource, sourceArgumentHelp, sourceCommand } from './source.ts'

const presetArgument = ['<preset>', "name of the preset, as in 'holdfast equipment preset list'"] as const

export const presetCommand = (): Command =>
  new Command('preset')
    .description('List the ready-made rules for common equipment and monitors, and add them to a source.')
    .addCommand(
      remoteCommand('list')
        .description('List the presets. With a source, also show which of them it uses.')
        .argument('[name]', sourceArgumentHelp)
        .action(list),
    )
    .addCommand(
      remoteCommand('show')
        .description("List a preset's rules.")
        .argument(...presetArgument)
        .action(show),
    )
    .addCommand(
      withChangeFlags(sourceCommand('add', "Add a preset to a source. Its rules follow the source's own."))
        .argument(...presetArgument)
        .action(add),
    )
    .addCommand(
      withChangeFlags(sourceCommand('remove', 'Remove a preset from a source.'))
        .argument(...presetArgument)
        .action(remove),
    )

async function list(name: string | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const used = name === undefined ? undefined : (await readSource(remote.api, name)).presets
  const rows = (await readPresets(remote.api)).map((preset) => ({
    ...preset,
    ...(used && { isUsed: used.includes(preset.name) }),
  }))
  printRows<Preset & { isUsed?: boolean }>(rows, {
    json: flags.json,
    empty: 'There are no presets.',
    columns: [
      { title: 'name', value: (row) => row.name },
      ...(used ? [{ title: 'used', value: (row: Preset) => (used.includes(row.name) ? 'yes' : 'no') }] : []),
      { title: 'sender', value: (row) => row.title },
      { title: 'protocols', value: (row) => row.protocols.join(', ') },
      { title: 'rules', value: (row) => row.rules.length, right: true },
    ],
  })
}

async function show(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const presets = await readPresets(remote.api)
  const preset = presets.find((each) => each.name === name)
  if (preset === undefined)
    throw new UsageError(`There is no preset ${name}. Use ${presets.map((each) => each.name).join(', ')}.`)
  printRows(stepsOfPreset(preset), { json: flags.json, empty: '', columns: stepColumns() })
  const always = preset.rules.flatMap((rule, index) => (rule.always ? [index + 1] : []))
  if (!flags.json && always.length > 0)
    print(
      `\nThese rules also identify the input of sources without this preset, but do not make it ring: ${always.join(', ')}.`,
    )
}

const add = (name: string, preset: string, flags: ChangeFlags): Promise<void> =>
  changePresets(name, flags, ({ presets }) => [...new Set([...presets, preset])])

const remove = (name: string, preset: string, flags: ChangeFlags): Promise<void> =>
  changePresets(name, flags, ({ source, presets }) => {
    if (!presets.includes(preset)) throw new CommandError(`${source.name} does not use the preset ${preset}.`)
    return presets.filter((each) => each !== preset)
  })

async function changePresets(
  name: string,
  flags: ChangeFlags,
  change: (current: SourceRulesView) => string[],
): Promise<void> {
  await using remote = await openRemote(flags)
  const view = await saveChange(remote.api, name, flags, (current) => ({ presets: change(current) }))
  if (flags.dryRun) return
  if (flags.json) printJson(view)
  else print(`Presets of ${view.source.name}: ${view.presets.join(', ') || 'none'}.`)
}
