/** Reads and changes the settings of a source. */
import type { Api } from '@holdfast/api/client/api'
import type { SourceChange, SourceRulesView } from '@holdfast/api/contract/equipment'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Preset } from '@holdfast/api/contract/source-rules'
import type { Command } from 'commander'
import { remoteCommand } from '../remote.ts'

/** Of 1 change. Each failed attempt means that someone else's change has succeeded. */
const maxAttempts = 20

export const sourceArgumentHelp = "name of the source, as in 'holdfast equipment list'"

export const sourceCommand = (name: string, description: string): Command =>
  remoteCommand(name).description(description).argument('<name>', sourceArgumentHelp)

export const readSource = (api: Api, source: string): Promise<SourceRulesView> =>
  api.equipment.rules.query({ source })

export const readPresets = async (api: Api): Promise<Preset[]> =>
  (await api.equipment.presets.query()).presets

/** @param change is called again with the new settings if someone else has changed them first */
export async function changeSource(
  api: Api,
  name: string,
  change: (current: SourceRulesView) => Omit<SourceChange, 'source' | 'version'>,
): Promise<SourceRulesView> {
  let current = await readSource(api, name)
  for (let attempt = 1; ; attempt++) {
    const { source, version } = current
    try {
      return await api.equipment.setRules.mutate({ source: source.id, version, ...change(current) })
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.code !== 'conflict' || attempt === maxAttempts)
        throw error
      current = await readSource(api, source.id)
      if (current.version === version) throw error
    }
  }
}
