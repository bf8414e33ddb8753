/** Previews and saves a change of a source's rules, presets or examples. */
import type { Api } from '@holdfast/api/client/api'
import type { SourceChange, SourceRulesView } from '@holdfast/api/contract/equipment'
import type { Command } from 'commander'
import { CommandError } from '../errors.ts'
import type { RemoteFlags } from '../remote.ts'
import { changedExamples, printPreview } from './inputs.ts'
import { changeSource, readSource } from './source.ts'

export interface ChangeFlags extends RemoteFlags {
  dryRun?: true
  yes?: true
}

export type Change = Pick<SourceChange, 'rules' | 'presets' | 'examples' | 'confirm'>

export const withChangeFlags = (command: Command): Command =>
  command
    .option(
      '--dry-run',
      "save nothing, and show the change's effect on the source's latest inputs and examples",
    )
    .option('--yes', 'save the change even if it changes the result of an example')

/**
 * @param intended the examples whose result the change is meant to set
 * @returns the source after the change
 * @throws CommandError if another example would get a different result
 */
export async function saveChange(
  api: Api,
  name: string,
  flags: ChangeFlags,
  change: (current: SourceRulesView) => Change,
  intended: readonly string[] = [],
): Promise<SourceRulesView> {
  const current = await readSource(api, name)
  const proposed = { source: name, ...change(current) }
  if (flags.dryRun) {
    await printPreview(api, proposed, flags)
    return { ...current, rules: proposed.rules ?? current.rules }
  }
  if (!flags.yes && current.examples?.length) {
    const { examples } = await api.equipment.preview.mutate(proposed)
    const changes = changedExamples(examples.filter(({ text }) => !intended.includes(text)))
    if (changes.length > 0)
      throw new CommandError(
        [...changes, 'Nothing was saved. To save the change anyway, add --yes.'].join('\n'),
      )
  }
  return await changeSource(api, name, change)
}
