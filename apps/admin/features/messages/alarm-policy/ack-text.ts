import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { formatDuration } from '../../../lib/format.ts'

export function ackText({ withinMs, from }: AckRequest): string {
  const deadline = formatDuration(withinMs)
  return from === 'all'
    ? t`Everyone must acknowledge within ${deadline}`
    : t`One recipient must acknowledge within ${deadline}`
}
