'use client'
import { useEffect } from 'react'
import { api } from '../lib/api.ts'
import { reachability } from '../lib/connection/reachability.ts'
import { failoverNode, loadFailover } from '../lib/failover/current-node.ts'

/** Well within the token's lifetime of 1 hour. */
const renewEveryMs = 10 * 60_000
const retryMs = 15_000
/** Time for the browser to delete its stored messages before the page is left. */
const leaveDelayMs = 1_000

/**
 * Keeps the page's failover credential fresh.
 * @param key changes with the session and the cluster's members; null if there is no session or no other member
 */
export function useFailoverCredential(key: string | null): void {
  useEffect(() => {
    if (key === null) return
    let timer: ReturnType<typeof setTimeout> | undefined
    let isStopped = false
    const renew = async () => {
      const failover = await loadFailover()
      const signal = AbortSignal.timeout(retryMs)
      const delayMs = await failover
        ?.renew((thumbprint) => api.auth.failover.mutate({ thumbprint }, { signal }))
        .then(
          () => renewEveryMs,
          () => retryMs,
        )
      if (!isStopped && delayMs !== undefined) timer = setTimeout(renew, delayMs)
    }
    void renew()
    return () => {
      isStopped = true
      clearTimeout(timer)
    }
  }, [key])
}

/** Opens the sign-in page. After a failover it is that of the working node, because only a page's own node can sign it in. */
export function openLogin(router: { replace(path: string): void }, path: string): void {
  const node = failoverNode()
  if (node === null || !reachability().reachable) router.replace(path)
  else setTimeout(() => window.location.replace(node + path), leaveDelayMs)
}
