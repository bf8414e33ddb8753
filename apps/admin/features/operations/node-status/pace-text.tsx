import type { Pace } from '@holdfast/api/contract/overview'
import { t } from '@lingui/core/macro'
import { formatMs } from '../../../lib/format.ts'

/** How long a message takes to be acknowledged. */
export function PaceText({ pace }: { pace: Pace | undefined }) {
  return pace === undefined || pace.ackMs === null ? t`no recent messages` : formatMs(pace.ackMs)
}

/** The time that a write spends in each stage. */
export function PaceStages({ pace }: { pace: Pace | undefined }) {
  if (pace === undefined || pace.stages === null) return t`no recent writes`
  const { wait, log, apply, flush } = pace.stages
  return [
    t`queue ${{ time: formatMs(wait) }}`,
    ...(log > 0 ? [t`replication ${{ time: formatMs(log) }}`] : []),
    t`apply ${{ time: formatMs(apply) }}`,
    ...(flush > 0 ? [t`disk flush ${{ time: formatMs(flush) }}`] : []),
  ].join(', ')
}
