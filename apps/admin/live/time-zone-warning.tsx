'use client'

import { timeZoneWarning } from '@holdfast/api/contract/time-zone'
import { useNodeText } from './use-node-text.ts'

/** Names the alternative to an ambiguous time zone, such as EST. Empty for other zones. */
export function TimeZoneWarning({
  timeZone,
  className = 'hf-callout',
}: {
  timeZone: string
  className?: string | undefined
}) {
  const text = useNodeText(timeZoneWarning(timeZone))
  return text ? (
    <p className={className} role="status">
      {text}
    </p>
  ) : null
}
