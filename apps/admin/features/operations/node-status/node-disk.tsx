'use client'

import type { DiskHealth, DiskUsage, NodeStatusView } from '@holdfast/api/contract/node-status'
import { t } from '@lingui/core/macro'
import { Alert, Progress, Stack } from '@patternfly/react-core'
import { Facts } from '../../../components/details/facts.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { formatBytes, formatMs, formatNumber } from '../../../lib/format.ts'

/** Shares of the disk in use from which the bar warns. */
const warningShare = 0.8
const dangerShare = 0.95

const kinds: [keyof DiskUsage, string][] = [
  ['database', t`Database`],
  ['files', t`Files`],
  ['backups', t`Backups`],
  ['audit', t`Audit log`],
  ['logs', t`Logs and charts`],
]

export function DiskUse({ view: { status, disk } }: { view: NodeStatusView }) {
  const { diskFreeBytes, diskTotalBytes } = status
  const used = diskTotalBytes - diskFreeBytes
  const share = diskTotalBytes > 0 ? used / diskTotalBytes : 0
  const { usage } = disk
  const listed = kinds.reduce((sum, [kind]) => sum + (usage?.[kind] ?? 0), 0)
  const size = (bytes: number | undefined) => (bytes === undefined ? t`measuring…` : formatBytes(bytes))
  return (
    <Stack hasGutter>
      <Progress
        value={Math.round(share * 100)}
        measureLocation="outside"
        size="sm"
        aria-label={t`Disk in use`}
        {...(share >= warningShare && { variant: share >= dangerShare ? 'danger' : 'warning' })}
      />
      <Facts
        label={t`Disk use`}
        facts={[
          ...kinds.map(([kind, term]) => ({ term, value: size(usage?.[kind]) })),
          { term: t`Other`, value: usage && formatBytes(Math.max(0, used - listed)) },
          {
            term: t`Free`,
            value: t`${{ free: formatBytes(diskFreeBytes) }} of ${{ total: formatBytes(diskTotalBytes) }}`,
          },
        ]}
      />
    </Stack>
  )
}

function faultOf({ isReadOnly, writeError, fileSystemErrors }: DiskHealth): string | null {
  if (isReadOnly) return t`The file system is read-only. Check the disk, then restart the machine.`
  if (writeError !== null) return t`The latest test write failed with ${writeError}.`
  if (fileSystemErrors) return t`The file system has recorded errors. Create a backup, then check the disk.`
  return null
}

export function DiskHealthFacts({ health }: { health: DiskHealth }) {
  const fault = faultOf(health)
  const counter = (count: number | null) => (count === null ? t`not reported` : formatNumber(count))
  return (
    <Stack hasGutter>
      {fault !== null && <Alert variant="danger" isInline isPlain component="h3" title={fault} />}
      <Facts
        label={t`Disk health`}
        facts={[
          { term: t`Device`, value: health.device },
          { term: t`Mounted`, value: health.isReadOnly ? t`read-only` : t`read-write` },
          { term: t`Flush latency`, value: health.flushMs !== null && formatMs(health.flushMs) },
          { term: t`I/O errors`, value: counter(health.ioErrors) },
          { term: t`File system errors`, value: counter(health.fileSystemErrors) },
        ]}
      />
      <p className="hf-subtle">
        {t`Holdfast cannot read SMART data. Use the host, the hypervisor or the server’s management controller.`}{' '}
        <HelpLink section="operating/node-logs#disk-health">{t`Disk health`}</HelpLink>
      </p>
    </Stack>
  )
}
