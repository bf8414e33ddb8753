import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { formatDuration } from '../../../lib/format.ts'

export function ackText({ withinMs, from, rollCall, eachRole, onShift }: AckRequest): string {
  const deadline = formatDuration(withinMs)
  if (from === 'any') return t`One recipient must acknowledge within ${deadline}`
  if (rollCall && onShift) return t`Roll call: everyone on shift must answer within ${deadline}`
  if (rollCall) return t`Roll call: everyone must answer within ${deadline}`
  if (eachRole) return t`Each duty role must acknowledge within ${deadline}`
  return onShift
    ? t`Everyone on shift must acknowledge within ${deadline}`
    : t`Everyone must acknowledge within ${deadline}`
}
