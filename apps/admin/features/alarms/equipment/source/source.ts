/** The queries and changes of a source's page. */

import type { InputView, SourceRulesView } from '@holdfast/api/contract/equipment'
import { rulesRefusal } from '@holdfast/api/contract/permissions/programs'
import type { SourceSettings } from '@holdfast/api/contract/source-rules'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { api, queryClient, trpc } from '../../../../lib/api.ts'

export type RulesChange = Partial<SourceSettings>

/** The built-in programs post the nodes' own alerts, to which no rules apply. */
export const isSource = (program: ProgramView): boolean =>
  !program.isBuiltIn && rulesRefusal(program) === null

/** Fails with `conflict` if the rules have changed since `view` was loaded. They are reloaded in either case. */
export async function saveRules(view: SourceRulesView, change: RulesChange): Promise<void> {
  try {
    await api.equipment.setRules.mutate({ source: view.source.id, version: view.version, ...change })
  } finally {
    await queryClient.invalidateQueries(trpc.equipment.rules.pathFilter())
  }
}

export const fieldsText = ({ fields }: InputView): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}`)
    .join(' · ')
