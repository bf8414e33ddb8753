import { storedWording, type Wording } from '@holdfast/api/contract/source-rules'
import { api, queryClient, trpc } from '../../../../lib/api.ts'
import { previewKey } from '../source/source.ts'

export const refreshWordings = (): Promise<unknown> =>
  Promise.all([
    queryClient.invalidateQueries(trpc.equipment.wordings.pathFilter()),
    queryClient.invalidateQueries(trpc.equipment.review.pathFilter()),
    queryClient.invalidateQueries({ queryKey: [previewKey] }),
  ])

export const confirmWordings = (source: string, wordings: readonly Wording[]): Promise<unknown> =>
  api.equipment.setWordings.mutate({
    source,
    confirm: wordings.map(storedWording),
  })
