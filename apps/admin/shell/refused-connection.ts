import type { Client } from '@holdfast/api/client'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { queryClient, trpc } from '../lib/api.ts'

const checkEveryMs = 5_000

/**
 * A browser that is no approved device can be refused its connection, but still use the console and wait for its approval.
 * Nothing reports changes to it, so it asks again, until the facility admits it.
 * @returns the function that ends this
 */
export function pollWhileRefused(client: Pick<Client, 'on'>, onAdmitted: () => void): () => void {
  let timer: ReturnType<typeof setInterval> | undefined
  const check = async () => {
    const me = await queryClient.fetchQuery(trpc.auth.me.queryOptions(undefined, { staleTime: 0 }))
    if (timer === undefined) return
    if (me.needsDevice === false) onAdmitted()
    else if (!document.hidden)
      await queryClient.refetchQueries(
        { type: 'active', stale: true, predicate: ({ state }) => state.data !== undefined },
        { cancelRefetch: false },
      )
  }
  const off = client.on('state', ({ state, error }) => {
    if (state === 'stopped' && error instanceof HoldfastError && error.code === 'device-required')
      // The query's own error handling reports a failure.
      timer ??= setInterval(() => void check().catch(() => {}), checkEveryMs)
  })
  return () => {
    off()
    clearInterval(timer)
    timer = undefined
  }
}
