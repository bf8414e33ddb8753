'use client'
import type { FileView } from '@holdfast/api/contract/files'
import { t } from '@lingui/core/macro'
import { Radio } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api } from '../../../lib/api.ts'

export function RemoveFileDialog({ files, onClose }: { files: readonly FileView[]; onClose: () => void }) {
  const group = useId()
  const [chosen, setChosen] = useState(files.length === 1 ? files[0] : undefined)
  return (
    <ConfirmDialog
      isDanger
      title={chosen ? t`Remove “${{ name: chosen.name }}” from the message?` : t`Remove a file`}
      confirm={t`Remove`}
      isReady={chosen !== undefined}
      run={async () => chosen && api.files.remove.mutate({ id: chosen.id })}
      onClose={onClose}
    >
      {files.length > 1 && (
        <div role="radiogroup" aria-label={t`Files`}>
          {files.map((file) => (
            <Radio
              key={file.id}
              id={`${group}-${file.id}`}
              name={group}
              label={<bdi>{file.name}</bdi>}
              isChecked={file === chosen}
              onChange={() => setChosen(file)}
            />
          ))}
        </div>
      )}
      <p>{t`The file is deleted for everyone, from every message that it is attached to. This cannot be undone.`}</p>
    </ConfirmDialog>
  )
}
