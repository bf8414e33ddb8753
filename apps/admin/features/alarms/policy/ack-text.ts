import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { formatDuration } from '../../../lib/format.ts'

export function ackText({ withinMs, from, rollCall }: AckRequest): string {
  const deadline = formatDuration(withinMs)
  if (rollCall && from === 'all') return t`Roll call: everyone must answer within ${deadline}`
  return from === 'all'
    ? t`Everyone must acknowledge within ${deadline}`
    : t`One recipient must acknowledge within ${deadline}`
}
