'use client'

import { useEffect, useState } from 'react'
import { failureOf } from '../../../lib/errors.ts'

/** Seconds until it is worth trying again after a refusal; 0 when it is now. */
export function useRetryWait(error: unknown): number {
  const [endsAt, setEndsAt] = useState(0)
  const [now, setNow] = useState(0)
  useEffect(() => {
    const waitMs = error === null ? null : failureOf(error).retryAfterMs
    if (waitMs === null) {
      setEndsAt(0)
      return
    }
    const start = Date.now()
    setNow(start)
    setEndsAt(start + waitMs)
    const timer = setInterval(() => setNow(Date.now()), 250)
    const stop = setTimeout(() => {
      clearInterval(timer)
      setEndsAt(0)
    }, waitMs)
    return () => {
      clearInterval(timer)
      clearTimeout(stop)
    }
  }, [error])
  return Math.max(0, Math.ceil((endsAt - now) / 1000))
}
