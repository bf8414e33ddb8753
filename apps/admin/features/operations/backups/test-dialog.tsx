'use client'

import type { BackupFile } from '@holdfast/api/contract/backups'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { BackupKeyField, keyTextSchema, UnsignedBackupField } from './backup-key-fields.tsx'
import { pickBackupKey } from './pick-backup-key.ts'

const schema = z.object({ key: keyTextSchema, allowUnsigned: z.boolean() })

/** Asks for the key and starts the test. The page shows its progress, so the key goes away with the dialog. */
export function TestDialog({ backup, onClose }: { backup: BackupFile; onClose: () => void }) {
  const form = useSchemaForm({
    schema,
    values: { key: '', allowUnsigned: false },
    refusals: { 'wrong-key': 'key' },
    send: async ({ key: text, allowUnsigned }) => {
      const key = await pickBackupKey(text, backup.recipient)
      await api.backups.test.mutate({ file: backup.file, key, allowUnsigned })
      await queryClient.invalidateQueries(trpc.backups.status.pathFilter())
      onClose()
    },
  })
  const { key, allowUnsigned } = form.watch()
  return (
    <FormDialog
      form={form}
      title={t`Test backup`}
      confirm={t`Start test`}
      variant="medium"
      isReady={key.trim() !== '' && (backup.signed || allowUnsigned)}
      onClose={onClose}
    >
      <p>
        {t`The node restores the backup of ${{ time: formatDateTime(backup.createdAt) }} into a temporary folder, checks it and deletes it again. Your live data does not change, and the node does not keep the key.`}
      </p>
      <BackupKeyField field={form.field('key')} />
      {!backup.signed && <UnsignedBackupField field={form.field('allowUnsigned')} />}
    </FormDialog>
  )
}
