'use client'
import { useEffect } from 'react'
import { useSession } from '../../../session/use-session.ts'
import { useBrowserDevice } from './use-browser-device.ts'

const retryMs = 10_000
/** Only the browsers of people who have an approved device load it. */
const vouchers = () => import('./vouchers.ts')

/** Keeps an approved browser approved at the facility's other addresses. */
export function useVouchers(): void {
  const { key, device, isApprovedElsewhere, isLoaded } = useBrowserDevice()
  const approvedKey = device?.status === 'approved' ? key.data : null
  const members = useSession()
    .others.flatMap(({ url, isHeard }) => (isHeard === false ? [] : [url]))
    .join(' ')
  useEffect(() => {
    if (!approvedKey) return
    // The next page load tries again, and the refusal page has another way.
    vouchers()
      .then(({ storeVouchers }) => storeVouchers(approvedKey, members.split(' ').filter(Boolean)))
      .catch(() => {})
  }, [approvedKey, members])
  const mayRedeem = isLoaded && isApprovedElsewhere
  useEffect(() => {
    if (!mayRedeem) return
    let timer: ReturnType<typeof setTimeout> | undefined
    let isStopped = false
    const redeem = () =>
      vouchers()
        .then(({ redeemVoucher }) => redeemVoucher())
        .catch(() => {
          if (!isStopped) timer = setTimeout(redeem, retryMs)
        })
    void redeem()
    return () => {
      isStopped = true
      clearTimeout(timer)
    }
  }, [mayRedeem])
}
