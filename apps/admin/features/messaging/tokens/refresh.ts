import { queryClient, trpc } from '../../../lib/api.ts'

/** A source's rules include its alarm rule, so they are reloaded too. */
export async function refreshTokens(): Promise<void> {
  await Promise.all([
    queryClient.invalidateQueries(trpc.tokens.pathFilter()),
    queryClient.invalidateQueries(trpc.equipment.rules.pathFilter()),
  ])
}
