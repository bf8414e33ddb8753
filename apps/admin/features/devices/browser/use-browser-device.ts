'use client'
import { isPager } from '@holdfast/api/contract/pager-link'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { browserKeyOptions, deviceWithKey } from '../../../lib/auth/call-proof.ts'

/** This browser's key and the node's record of it. */
export function useBrowserDevice() {
  const key = useQuery(browserKeyOptions)
  const mine = useQuery(trpc.devices.mine.queryOptions())
  const device = deviceWithKey(mine.data, key.data)
  /** This may be the same browser, approved at another of the facility's addresses. */
  const isApprovedElsewhere =
    device?.status !== 'approved' &&
    mine.data?.some((each) => each.status === 'approved' && !isPager(each)) === true
  return {
    key,
    mine,
    device,
    isApprovedElsewhere,
    isLoaded: key.data !== undefined && mine.data !== undefined,
  }
}

/**
 * The key to prove the connection with: only that of an approved device, because the node hangs up on any other.
 * Undefined until it is known whether there is one; null when this browser has none or keeps none.
 */
export function useApprovedKey() {
  const { key, mine, device } = useBrowserDevice()
  if (key.isError || key.data === null) return null
  if (key.data === undefined) return undefined
  // Where nobody can tell, as at a site whose line is cut, a key that was once enrolled is taken for approved. A later look that fails
  // changes nothing, nor does one under way: else the page would begin again, and look again.
  if (mine.data === undefined) return mine.errorUpdateCount > 0 ? key.data : undefined
  return device?.status === 'approved' ? key.data : null
}
