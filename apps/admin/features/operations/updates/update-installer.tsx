'use client'

import { checkBundle } from '@holdfast/api/client/check-bundle'
import type { UpdateCheckView } from '@holdfast/api/contract/updates'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Checkbox, FileUpload, Progress, Stack, StackItem } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { uploadFile } from '../../../lib/upload.ts'
import { ReleaseNotes } from './release-notes.tsx'

const variants = { ok: 'success', warn: 'warning', confirm: 'warning', stop: 'danger' } as const

/**
 * Upload, check, read the notes, install.
 * @param props.nodes nodes of the cluster; with more than one all are updated, one after the other
 */
export function UpdateInstaller({ isRequested, nodes }: { isRequested: boolean; nodes: number }) {
  const [file, setFile] = useState<File | null>(null)
  const [sent, setSent] = useState(0)
  const [isAsking, setAsking] = useState(false)
  const [isPauseAllowed, setPauseAllowed] = useState(false)
  const upload = useMutation({
    mutationFn: async (bundle: File): Promise<UpdateCheckView> => {
      await uploadFile(bundle, { purpose: 'updates', onProgress: (bytes) => setSent(bytes) })
      return await checkBundle(api.updates)
    },
    onSettled: () => queryClient.invalidateQueries(trpc.updates.status.pathFilter()),
  })
  const install = async (bundle: UpdateCheckView) => {
    await api.updates.install.mutate({ id: bundle.id, allowPause: isPauseAllowed })
    upload.reset()
    setFile(null)
    void queryClient.invalidateQueries(trpc.updates.status.pathFilter())
  }
  const checked = upload.data
  const isStopped = checked?.findings.some((finding) => finding.level === 'stop') ?? true
  const needsPause = checked?.findings.some((finding) => finding.level === 'confirm') ?? false
  if (isRequested)
    return (
      <Alert
        variant="info"
        isInline
        title={t`The update is being installed. The node will restart automatically.`}
      />
    )
  return (
    <Stack hasGutter>
      <StackItem>
        <FileUpload
          id="update-bundle"
          filename={file?.name ?? ''}
          filenamePlaceholder="holdfast-VERSION.raucb"
          browseButtonText={t`Choose bundle…`}
          hideDefaultPreview
          isDisabled={upload.isPending}
          isClearButtonDisabled={file === null || upload.isPending}
          onFileInputChange={(_event, chosen) => {
            upload.reset()
            setSent(0)
            setFile(chosen)
          }}
          onClearClick={() => {
            upload.reset()
            setFile(null)
          }}
        />
      </StackItem>
      {upload.isPending && file && (
        <Progress
          value={Math.round((sent / file.size) * 100)}
          title={sent < file.size ? t`Uploading` : t`Verifying the signature`}
        />
      )}
      {upload.error && failureOf(upload.error).code === 'bad-request' ? (
        <Alert variant="danger" isInline role="alert" title={t`The bundle was rejected`}>
          {failureOf(upload.error).text}
        </Alert>
      ) : (
        <FailureAlert error={upload.error} />
      )}
      {checked && (
        <StackItem>
          <h3>
            <Trans>Holdfast {ph({ version: checked.version })}, signed by the vendor</Trans>
          </h3>
          {checked.findings.map(({ check, level, found, mend }) => (
            <Alert
              key={`${check} ${found}`}
              variant={variants[level]}
              isInline
              isPlain
              title={`${check}: ${found}`}
            >
              {mend}
            </Alert>
          ))}
          <ReleaseNotes notes={checked.notes} />
        </StackItem>
      )}
      <StackItem>
        {checked ? (
          <Button
            isDisabled={isStopped}
            onClick={() => {
              setPauseAllowed(false)
              setAsking(true)
            }}
          >
            {nodes > 1
              ? t`Install ${{ version: checked.version }} on ${plural(nodes, { one: '# node', other: '# nodes' })}`
              : t`Install ${{ version: checked.version }}`}
          </Button>
        ) : (
          <BusyButton
            isDisabled={file === null}
            isBusy={upload.isPending}
            onClick={() => file && upload.mutate(file)}
          >
            <Trans>Upload and check</Trans>
          </BusyButton>
        )}
      </StackItem>
      {checked && isAsking && (
        <ConfirmDialog
          title={t`Install Holdfast ${{ version: checked.version }}?`}
          confirm={t`Install`}
          isReady={!needsPause || isPauseAllowed}
          run={() => install(checked)}
          onClose={() => setAsking(false)}
        >
          {needsPause
            ? t`Both nodes are updated, one at a time. Writes need both nodes, so messages sent while one restarts are queued until it is back. If the new version fails its health check, the node rolls back automatically and the update stops.`
            : nodes > 1
              ? t`All ${nodes} nodes are updated, one at a time, while clients fail over to the other nodes. If the new version fails its health check, the node rolls back automatically and the update stops.`
              : t`The node will restart, and clients will wait until it is back. If the new version fails its health check, the node rolls back automatically and keeps all stored data.`}
          {needsPause && (
            <Checkbox
              id="update-allow-pause"
              label={t`Users have been told that writes pause while a node restarts`}
              isChecked={isPauseAllowed}
              onChange={(_event, isChecked) => setPauseAllowed(isChecked)}
            />
          )}
        </ConfirmDialog>
      )}
    </Stack>
  )
}
