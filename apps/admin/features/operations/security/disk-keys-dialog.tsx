'use client'

import type { DiskKeys } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { Checkbox, Title } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { ActionDialog } from '../../../components/dialogs/action-dialog.tsx'
import { printAlone } from '../../../components/print/print-alone.ts'
import { PrintOrDownload } from '../../../components/print/print-or-download.tsx'
import { nodeNow } from '../../../lib/clock.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { DiskKeyList } from '../../identity/recovery/disk-key-list.tsx'
import { diskKeyLines } from '../../identity/recovery/disk-key-text.ts'
import { markDiskKeysSaved } from '../../identity/recovery/use-disk-keys.ts'

interface DiskKeysDialogProps {
  facility: string
  diskKeys: DiskKeys
  onClose: () => void
}

export function DiskKeysDialog({ facility, diskKeys, onClose }: DiskKeysDialogProps) {
  const [isStored, setIsStored] = useState(false)
  const save = useMutation({
    mutationFn: () => markDiskKeysSaved(diskKeys.keys),
    onSuccess: onClose,
    gcTime: 0,
  })
  const title = t`Disk recovery keys`
  const origin = `Holdfast · ${facility} · ${formatDateTime(nodeNow())}`
  const [first, ...others] = diskKeys.keys
  return (
    <ActionDialog
      title={title}
      variant="medium"
      confirm={t`Mark as saved`}
      dismiss={t`Close`}
      needsClick
      isReady={isStored && first !== undefined}
      isPending={save.isPending}
      error={save.error}
      onSubmit={() => save.mutate()}
      onClose={onClose}
    >
      <div ref={printAlone} className="hf-kit-sheet">
        <div className="hf-print-only">
          <Title headingLevel="h2">{title}</Title>
          <p>{origin}</p>
        </div>
        <DiskKeyList {...diskKeys} />
      </div>
      <PrintOrDownload
        download={t`Download as text`}
        file={first && others.length === 0 ? `holdfast-disk-key-${first.node}.txt` : 'holdfast-disk-keys.txt'}
        text={() => [origin, '', ...diskKeyLines(diskKeys)].join('\r\n')}
      />
      <Checkbox
        id="disk-keys-stored"
        label={t`I have printed or saved the keys`}
        isChecked={isStored}
        onChange={(_event, checked) => setIsStored(checked)}
      />
    </ActionDialog>
  )
}
