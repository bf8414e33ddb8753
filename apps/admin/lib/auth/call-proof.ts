/** Proofs (DPoP, RFC 9449) that a call comes from this browser as an enrolled device. */
import { loadBrowserKey } from '@holdfast/api/client/browser-key-store'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import type { AppRouter } from '@holdfast/api/router'
import { type QueryClient, queryOptions } from '@tanstack/react-query'
import type { TRPCOptionsProxy } from '@trpc/tanstack-react-query'
import { nodeNow } from '../clock.ts'

/** Passed in, because api.ts loads this file. */
interface Queries {
  queryClient: QueryClient
  trpc: TRPCOptionsProxy<AppRouter>
}

/** This browser's key, or null before it was enrolled; fails where the browser keeps none. */
export const browserKeyOptions = queryOptions({
  queryKey: ['browser-key'],
  queryFn: loadBrowserKey,
  staleTime: Number.POSITIVE_INFINITY,
  // A key is an object with methods, not data to compare.
  structuralSharing: false,
  retry: false,
})

/** The device that a key belongs to. A node of the previous release lists no `keys`. */
export const deviceWithKey = <Device extends { thumbprint: string; keys?: string[] }>(
  devices: readonly Device[] | undefined,
  key: Pick<DeviceKey, 'thumbprint'> | null | undefined,
): Device | undefined =>
  key ? devices?.find(({ thumbprint, keys = [thumbprint] }) => keys.includes(key.thumbprint)) : undefined

/** This browser's key, if it is an approved device of the person, because the node refuses any other. Its proofs use the node's clock. */
export async function signingKey(queries: Queries): Promise<DeviceKey | null> {
  const key = await approvedKey(queries)
  return key === null ? null : { ...key, proof: (claims) => key.proof({ atMs: nodeNow(), ...claims }) }
}

async function approvedKey({ queryClient, trpc }: Queries) {
  try {
    const key = await queryClient.ensureQueryData(browserKeyOptions)
    if (key === null) return null
    const mine = await queryClient.ensureQueryData(trpc.devices.mine.queryOptions())
    return deviceWithKey(mine, key)?.status === 'approved' ? key : null
  } catch {
    // The call goes out without a proof, and the node's answer to it says what is the matter.
    return null
  }
}
