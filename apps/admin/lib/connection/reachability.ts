/**
 * Whether the node answers. A call that got no answer marks the node unreachable; from then on its health address is
 * asked until it answers, and everything on the page is loaded again.
 */

import { create } from 'zustand'
import { fetchAtNode } from '../failover/current-node.ts'
import { paths } from '../paths.ts'

interface Reachability {
  reachable: boolean
  /** When the first call went unanswered, by this computer's clock; null while reachable. */
  since: number | null
  attempts: number
}

/** Between two looks at a node that does not answer; short, because a restart takes a second or two. */
const probeIntervalMs = 2000
const probeTimeoutMs = 4000
const watchIntervalMs = 10_000

/** With jitter, so that the browsers of a restarted node do not all return at once. */
const probeDelayMs = () => probeIntervalMs * (0.5 + Math.random() / 2)

const reachable: Reachability = { reachable: true, since: null, attempts: 0 }
export const useReachability = create(() => reachable)
export const reachability = useReachability.getState
let timer: ReturnType<typeof setTimeout> | null = null

/** @param send `fetch` asks the page's own node, also after a failover */
export function responds(
  send: (path: string, init: RequestInit) => Promise<Response> = fetchAtNode,
): Promise<boolean> {
  return send(paths.health(), { cache: 'no-store', signal: AbortSignal.timeout(probeTimeoutMs) }).then(
    ({ ok }) => ok,
    () => false,
  )
}

/**
 * Health checks for a page without a heartbeat: a request to a node that drops packets takes minutes to fail.
 * @returns the function that stops them
 */
export function watchReachability(): () => void {
  let isStopped = false
  const check = async () => {
    next = setTimeout(check, watchIntervalMs)
    const since = Date.now()
    if (reachability().reachable && !(await responds()) && !isStopped) markUnreachable(since)
  }
  let next = setTimeout(check, probeIntervalMs)
  return () => {
    isStopped = true
    clearTimeout(next)
  }
}

async function probe(): Promise<void> {
  if (await responds()) return markReachable()
  useReachability.setState(({ attempts }) => ({ attempts: attempts + 1 }))
  timer = setTimeout(probe, probeDelayMs())
}

export function markUnreachable(since = Date.now()): void {
  if (!reachability().reachable) return
  useReachability.setState({ reachable: false, since, attempts: 0 })
  timer = setTimeout(probe, probeDelayMs())
}

export function markReachable(): void {
  if (reachability().reachable) return
  if (timer !== null) clearTimeout(timer)
  timer = null
  useReachability.setState(reachable)
}

/** Asks at once instead of waiting for the next look. */
export function probeNow(): void {
  if (reachability().reachable) return
  if (timer !== null) clearTimeout(timer)
  void probe()
}

/** Calls `recovered` each time the node answers again. */
export function onRecovery(recovered: () => void): () => void {
  return useReachability.subscribe((now, before) => now.reachable && !before.reachable && recovered())
}
