'use client'

import { lazy, useEffect, useRef, useState } from 'react'
import { OnDemand } from '../../../../components/failures/on-demand.tsx'
import { askForProofBy } from '../../../../lib/auth/proof-link.ts'

const Proof = lazy(async () => ({ default: (await import('./proof.tsx')).Proof }))

/** Appears when the node wants to know again who is sitting here, and lets the call that waits go on. */
export function ProofDialog() {
  const [isAsking, setIsAsking] = useState(false)
  const answer = useRef<(isProven: boolean) => void>(() => {})
  useEffect(() => {
    const stop = askForProofBy(
      () =>
        new Promise((resolve) => {
          answer.current = resolve
          setIsAsking(true)
        }),
    )
    return () => {
      stop()
      answer.current(false)
    }
  }, [])
  if (!isAsking) return null
  const close = (isProven: boolean) => {
    setIsAsking(false)
    answer.current(isProven)
  }
  return (
    <OnDemand onFailure={() => close(false)}>
      <Proof onClose={close} />
    </OnDemand>
  )
}
