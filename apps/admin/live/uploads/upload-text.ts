import { t } from '@lingui/core/macro'
import { formatBytes, formatDuration } from '../../lib/format.ts'
import type { Attachment, Progress } from './file-upload.ts'

/** How far an upload is: 3.1 MB of 12 MB · 1.4 MB/s · 6 s left. */
export function uploadText({
  size,
  sent,
  rate,
  id,
}: Pick<Attachment & Progress, 'size' | 'sent' | 'rate' | 'id'>): string {
  if (id !== null) return formatBytes(size)
  const total = formatBytes(size)
  const done = sent === 0 ? total : t`${{ sent: formatBytes(sent) }} of ${total}`
  if (rate === null || rate === 0) return done
  const leftMs = ((size - sent) / rate) * 1000
  const remaining = t`${{ duration: formatDuration(Math.max(1000, leftMs)) }} left`
  return `${done} · ${formatBytes(rate)}/s · ${remaining}`
}
