import type { DiskKey, DiskKeys } from '@holdfast/api/contract/security'
import { useMutation } from '@tanstack/react-query'
import { useEffect } from 'react'
import { api, queryClient, trpc } from '../../../lib/api.ts'

/** Reads the report first, so that a facility without keys is spared the re-authentication. */
async function fetchDiskKeys(): Promise<DiskKeys> {
  const { nodes } = await api.security.report.query()
  if (nodes.some(({ facts }) => facts?.diskKey)) return await api.security.diskKeys.mutate({})
  return {
    keys: [],
    unreachable: nodes.filter(({ state }) => state === 'unreachable').map(({ name }) => name),
  }
}

/** Every node's disk recovery key, for a recovery kit. The keys stay in memory, and only while the kit is shown. */
export function useKitDiskKeys(mayRead: boolean) {
  const request = useMutation({ mutationFn: fetchDiskKeys, gcTime: 0 })
  const { mutate } = request
  useEffect(() => {
    if (mayRead) mutate()
  }, [mayRead, mutate])
  return {
    diskKeys: request.data ?? { keys: [], unreachable: [] },
    isLoading: mayRead && (request.isIdle || request.isPending),
    error: request.error,
    retry: () => mutate(),
    /** A failure must not hold up the kit: the node's alert stays open instead. */
    markSaved: () => markDiskKeysSaved(request.data?.keys ?? []).catch(() => {}),
  }
}

export async function markDiskKeysSaved(keys: readonly DiskKey[]): Promise<void> {
  if (keys.length === 0) return
  await api.security.markDiskKeysSaved.mutate({ keys: keys.map(({ nodeId, keyId }) => ({ nodeId, keyId })) })
  void queryClient.invalidateQueries(trpc.security.pathFilter())
}
