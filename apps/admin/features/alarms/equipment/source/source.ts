/** The queries and changes of a source's page. */

import type {
  InputView,
  PreviewChange,
  SourceChange,
  SourceRulesView,
} from '@holdfast/api/contract/equipment'
import { rulesRefusal } from '@holdfast/api/contract/permissions/programs'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { useQuery } from '@tanstack/react-query'
import { api, queryClient, trpc } from '../../../../lib/api.ts'
import { useAllowed } from '../../../../session/use-session.ts'

export type RulesChange = Omit<SourceChange, 'source' | 'version'>
export type PreviewedChange = Omit<PreviewChange, 'source' | 'version'>

export interface SourceProps {
  program: ProgramView
  view: SourceRulesView
}

/** The built-in programs post the nodes' own alerts, to which no rules apply. */
export const hasRules = (program: ProgramView): boolean =>
  !program.isBuiltIn && rulesRefusal(program) === null

/** Fails with `conflict` if the rules have changed since `view` was loaded. They are reloaded in either case. */
export async function saveRules(view: SourceRulesView, change: RulesChange): Promise<void> {
  try {
    await api.equipment.setRules.mutate({ source: view.source.id, version: view.version, ...change })
  } finally {
    await queryClient.invalidateQueries(trpc.equipment.rules.pathFilter())
  }
}

export const previewKey = 'rule preview'

/**
 * The outcomes of the inputs and examples, now and after a change. A result stays while the next one loads, unless the stored rules
 * have changed, because its rule numbers would then be wrong.
 * @param change null pauses the query
 * @param latestInput another value loads it again
 */
export function usePreview(view: SourceRulesView, change: PreviewedChange | null, latestInput?: string) {
  const mayPreview = useAllowed()('equipment.preview')
  const stored = JSON.stringify([view.source.id, view.version, view.alarmRule])
  return useQuery({
    queryKey: [previewKey, stored, change, latestInput],
    queryFn: () => api.equipment.preview.mutate({ source: view.source.id, ...change }),
    enabled: mayPreview && change !== null,
    placeholderData: (previous, query) => (query?.queryKey[1] === stored ? previous : undefined),
    gcTime: 0,
  })
}

export const inputKey = ({ node, id }: InputView): string => `${node} ${id}`

export const fieldsText = ({ fields }: InputView): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}`)
    .join(' · ')
