'use client'
import { voucherPagePath } from '@holdfast/api/contract/device-voucher'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useEffect, useRef, useState } from 'react'
import { EntryFrame } from '../../../components/page/entry-frame.tsx'
import { paths } from '../../../lib/paths.ts'
import { redeemVoucher, voucherFor } from './vouchers.ts'

/** @returns where the tab goes next; null if the approval cannot be shared */
async function nextStep(): Promise<string | null> {
  const request = new URLSearchParams(window.location.hash.slice(1))
  const received = request.get('voucher')
  if (received !== null) return (await redeemVoucher(received)) ? paths.overview() : null
  const to = request.get('to') ?? ''
  // This origin's node may be down, so the other one says what time it is.
  const voucher = await voucherFor(to, Date.now() + (Number(request.get('offsetMs')) || 0))
  return voucher === null ? null : `${to}${voucherPagePath}#voucher=${voucher}`
}

/** Signs a voucher at the origin that has the approved key, and then redeems it at the one that asked. It opens without a connection. */
export function ShareApprovalPage() {
  const [hasFailed, setFailed] = useState(false)
  const isStarted = useRef(false)
  useEffect(() => {
    if (isStarted.current) return
    isStarted.current = true
    void nextStep()
      .catch(() => null)
      .then((url) => (url === null ? setFailed(true) : window.location.replace(url)))
  }, [])
  if (!hasFailed)
    return (
      <main className="hf-entry">
        <span className="hf-spinner" role="progressbar" aria-label={t`Loading`} />
      </main>
    )
  return (
    <EntryFrame
      title={t`The approval could not be shared`}
      description={t`This browser is not approved at the address that you selected, or that address does not know the new one. Go back and select another address, or enrol this browser.`}
    >
      <Button isBlock onClick={() => window.history.back()}>
        {t`Back`}
      </Button>
    </EntryFrame>
  )
}
