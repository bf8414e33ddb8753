'use client'

import { contentText } from '@holdfast/api/contract/backups'
import { type BackupFacts, restoreBegin } from '@holdfast/api/contract/restore'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, FileUpload, FormGroup, Progress, Stack, StackItem } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { formatBytes, formatDateTime, formatNumber } from '../../../lib/format.ts'
import { translateText } from '../../../lib/text/translate-text.ts'
import { uploadFile } from '../../../lib/upload.ts'
import { BackupKeyField, keyTextSchema, UnsignedBackupField } from '../backups/backup-key-fields.tsx'
import { pickBackupKey } from '../backups/pick-backup-key.ts'
import type { StepProps } from './step-form.tsx'
import { StickBackups } from './stick-backups.tsx'

/** Step 2 of restoring: the backup, what it is, and its key. */
export function SetupBackupStep({ draft, onDraft }: StepProps) {
  const { code } = draft
  const [file, setFile] = useState<File | null>(null)
  const [sent, setSent] = useState(0)
  const upload = useMutation({
    mutationFn: async (backup: File) => {
      await uploadFile(backup, { purpose: 'restore', setupCode: code, onProgress: (bytes) => setSent(bytes) })
      return await api.restore.look.mutate({ code })
    },
  })
  const look = useMutation({ mutationFn: () => api.restore.look.mutate({ code }) })
  const backup = upload.data ?? look.data
  // The field tells of one choice twice, and the second time before the first upload shows as pending.
  const isSending = useRef(false)
  const choose = (chosen: File | null) => {
    if (isSending.current) return
    upload.reset()
    look.reset()
    setSent(0)
    setFile(chosen)
    if (chosen === null) return
    isSending.current = true
    upload.mutate(chosen, {
      onSettled: () => {
        isSending.current = false
      },
    })
  }
  return (
    <Stack hasGutter>
      <FormGroup label={t`Backup`} fieldId="backup-file">
        <FileUpload
          id="backup-file"
          filename={file?.name ?? ''}
          filenamePlaceholder="FACILITY-NODE-TIME.hfbackup"
          browseButtonText={t`Choose…`}
          hideDefaultPreview
          isDisabled={upload.isPending}
          isClearButtonDisabled={file === null || upload.isPending}
          onFileInputChange={(_event, chosen) => choose(chosen)}
          onClearClick={() => choose(null)}
        />
      </FormGroup>
      <StackItem>
        <StickBackups code={code} isDisabled={upload.isPending} onTaken={() => look.mutate()} />
      </StackItem>
      {upload.isPending && file !== null && (
        <Progress value={Math.floor((sent / file.size) * 100)} title={t`Uploading`} />
      )}
      <FailureAlert error={upload.error ?? look.error} />
      {backup != null && (
        <RestoreIt code={code} backup={backup} onBegun={() => onDraft({ step: 'restoring' })} />
      )}
      <StackItem>
        <Button
          variant="link"
          isInline
          isDisabled={upload.isPending}
          onClick={() => onDraft({ step: 'code' })}
        >
          <Trans>Back</Trans>
        </Button>
      </StackItem>
    </Stack>
  )
}

interface RestoreItProps {
  code: string
  backup: BackupFacts
  onBegun: () => void
}

/** What the backup is, and the key that opens it; the key is kept nowhere. */
function RestoreIt({ code, backup, onBegun }: RestoreItProps) {
  const form = useSchemaForm({
    schema: restoreBegin.omit({ code: true }).required().extend({ key: keyTextSchema }),
    values: { key: '', allowUnsigned: false, drill: false },
    refusals: { 'wrong-key': 'key' },
    send: async (typed) => {
      await api.restore.begin.mutate({
        code,
        ...typed,
        key: await pickBackupKey(typed.key, backup.recipient),
      })
      onBegun()
    },
  })
  const { key, allowUnsigned, drill } = form.watch()
  return (
    <>
      <Facts
        label={t`Backup details`}
        facts={[
          { term: t`Facility`, value: backup.facility },
          { term: t`Created by`, value: `${backup.nodeName}, Holdfast ${backup.version}` },
          { term: t`Created`, value: formatDateTime(backup.createdAt) },
          { term: t`Size`, value: formatBytes(backup.bytes) },
          { term: t`Attachments`, value: translateText(contentText(backup.files, formatBytes)) },
          { term: t`Log entries`, value: formatNumber(backup.index) },
        ]}
      />
      <SchemaForm
        form={form}
        submit={t`Restore`}
        isReady={key.trim() !== '' && (backup.signed || allowUnsigned)}
      >
        <BackupKeyField field={form.field('key')} />
        <CheckboxField field={form.field('drill')} label={t`This is a drill: the live node keeps running`} />
        {drill ? (
          <Alert variant="info" isInline title={t`This node will not affect the live facility`}>
            {t`Backup copies, alert mail, outgoing webhooks, audit forwarding and discovery are paused.`}
          </Alert>
        ) : (
          <Alert
            variant="warning"
            isInline
            title={t`All changes after ${{ time: formatDateTime(backup.createdAt) }} will be lost`}
          >
            <Trans>
              The machine that this node replaces must never be started again. All users will have to sign in
              again.
            </Trans>
          </Alert>
        )}
        {!backup.signed && <UnsignedBackupField field={form.field('allowUnsigned')} />}
      </SchemaForm>
    </>
  )
}
