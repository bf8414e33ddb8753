'use client'
import { useEffect, useState } from 'react'
import { nodeNow } from '../../../lib/clock.ts'
import { localDate } from '../../../live/duty/zoned-time.ts'

const checkMs = 60_000

/** Today's date, by default in the browser's time zone. A page that stays open renders again after midnight. */
export function useToday(timeZone?: string): string {
  const [, setDate] = useState('')
  useEffect(() => {
    const timer = setInterval(() => setDate(localDate(nodeNow(), timeZone)), checkMs)
    return () => clearInterval(timer)
  }, [timeZone])
  return localDate(nodeNow(), timeZone)
}
