/** The node that this page uses. Only a page of a cluster loads the failover code. */
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { create } from 'zustand'
import { otherNodes } from '../connection/other-nodes.ts'
import type { Failover } from './failover.ts'
import { type NodeAccess, signedFetch } from './signed-fetch.ts'

let loading: Promise<Failover | null> | null = null

/** The origin of the node that the page has failed over to; null while it uses its own. */
export const useFailoverNode = create<string | null>(() => null)
export const failoverNode = useFailoverNode.getState

const onMove = (url: string) => useFailoverNode.setState(url === window.location.origin ? null : url)

/** Null on a single node, and if the code cannot be loaded. */
export function loadFailover(): Promise<Failover | null> {
  if (loading === null && otherNodes().length > 0)
    loading = import('./start.ts').then(({ startFailover }) => startFailover(onMove)).catch(() => null)
  return loading ?? Promise.resolve(null)
}

/** @param deviceKey this browser's key, if it is an approved device */
export async function nodeAccess(deviceKey: DeviceKey | null): Promise<NodeAccess> {
  const failover = await loadFailover()
  return failover?.access(deviceKey) ?? { url: window.location.origin, ...(deviceKey && { deviceKey }) }
}

/** `fetch` for a path at the current node. */
export async function fetchAtNode(
  path: string,
  init: RequestInit = {},
  deviceKey: DeviceKey | null = null,
): Promise<Response> {
  const failover = await loadFailover()
  if (failover !== null) return failover.fetch(path, init, deviceKey)
  return signedFetch(await nodeAccess(deviceKey), path, init)
}
