'use client'

import { createImport } from '@holdfast/api/client/create-import'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ImportView } from '@holdfast/api/contract/imports'
import { t } from '@lingui/core/macro'
import { Button, FileUpload, Progress, Stack } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import { useUnloadWarning } from '../../../components/dialogs/unsaved-changes.ts'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { api } from '../../../lib/api.ts'
import { formatBytes } from '../../../lib/format.ts'
import { uploadFile } from '../../../lib/upload.ts'

/** @returns the import, which is still `uploading` if `signal` paused the upload */
async function send(file: File, signal: AbortSignal, onSent: (bytes: number) => void): Promise<ImportView> {
  if (file.size === 0) throw new HoldfastError('bad-request', t`The file is empty.`)
  const view = await createImport(api, file)
  if (view.state !== 'uploading') return view
  onSent(view.uploadedBytes)
  try {
    await uploadFile(file, {
      purpose: 'imports',
      uploadId: view.id,
      signal,
      onProgress: (bytes) => onSent(bytes),
    })
  } catch (error) {
    if (!signal.aborted) throw error
  }
  return api.imports.status.query({ id: view.id })
}

interface ExportUploadProps {
  onUploading: (isUploading: boolean) => void
  onUploaded: (view: ImportView) => void
}

export function ExportUpload({ onUploading, onUploaded }: ExportUploadProps) {
  const [sentBytes, setSentBytes] = useState(0)
  const pause = useRef<AbortController | null>(null)
  const upload = useMutation({
    mutationFn: (file: File) => {
      pause.current = new AbortController()
      setSentBytes(0)
      return send(file, pause.current.signal, setSentBytes)
    },
    onMutate: () => onUploading(true),
    onSettled: () => onUploading(false),
  })
  // This callback is dropped when the owner leaves the page, so it cannot change the address of another.
  const start = (chosen: File) => upload.mutate(chosen, { onSuccess: onUploaded })
  const { isPending, variables: file } = upload
  const isPaused = upload.data?.state === 'uploading'
  useUnloadWarning(isPending)
  useEffect(() => () => pause.current?.abort(), [])
  return (
    <TitledCard title={t`Upload an export`}>
      <Stack hasGutter className="hf-form-card">
        <p>
          {t`Choose a Mattermost bulk export: a JSONL file, or a ZIP archive with attachments. Convert exports of Slack and Rocket.Chat with mmetl first. Uploading changes nothing.`}
        </p>
        <FileUpload
          // A new input accepts the same file again.
          key={upload.status}
          id="import-export"
          filename={upload.isSuccess && !isPaused ? '' : (file?.name ?? '')}
          filenamePlaceholder={t`JSONL file or ZIP archive`}
          browseButtonText={t`Choose export…`}
          hideDefaultPreview
          isDisabled={isPending}
          isClearButtonDisabled={!upload.isError && !isPaused}
          // `onFileInputChange` fires twice per file.
          dropzoneProps={{ disabled: isPending, onDropAccepted: ([chosen]) => chosen && start(chosen) }}
          onClearClick={upload.reset}
        />
        {file && (isPending || isPaused) && (
          <>
            <Progress
              title={isPaused ? t`Upload paused` : t`Uploading. Keep this page open.`}
              value={(sentBytes / file.size) * 100}
              label={t`${{ sent: formatBytes(sentBytes) }} of ${{ size: formatBytes(file.size) }}`}
            />
            <div>
              <Button variant="secondary" onClick={() => (isPaused ? start(file) : pause.current?.abort())}>
                {isPaused ? t`Continue upload` : t`Pause upload`}
              </Button>
            </div>
          </>
        )}
        <FailureAlert error={upload.error} onRetry={file?.size ? () => start(file) : undefined} />
      </Stack>
    </TitledCard>
  )
}
