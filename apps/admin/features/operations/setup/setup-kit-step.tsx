'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import * as z from 'zod'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { KitSheet } from '../../identity/recovery/kit-sheet.tsx'
import type { RecoveryKit } from '../../identity/recovery/kit-text.ts'
import { useKitDiskKeys } from '../../identity/recovery/use-disk-keys.ts'

const schema = z.object({
  isSaved: z
    .boolean()
    .refine(Boolean, t`Save the recovery kit, then tick this box. The codes will not be shown again.`),
})

interface SetupKitStepProps {
  kit: RecoveryKit
  onDone: () => void
}

/** Step 4: the only time that the recovery codes and the backup key are shown. */
export function SetupKitStep({ kit, onDone }: SetupKitStepProps) {
  const disks = useKitDiskKeys(true)
  const form = useSchemaForm({
    schema,
    values: { isSaved: false },
    send: async () => {
      // After a failure, the node creates the first backup by itself, and an alert asks for the key.
      await Promise.all([disks.markSaved(), api.backups.markKeySaved.mutate().catch(() => {})])
      onDone()
    },
  })
  return (
    <div className="hf-kit">
      <Alert variant="warning" isInline title={t`This kit is shown only once`} component="h2">
        <Trans>
          If you forget your password, you can sign in with one of the codes. If you lose the node, you need
          the backup key to restore a backup. Neither can be shown again.
        </Trans>
      </Alert>
      <KitSheet kit={kit} disks={disks} />
      <SchemaForm form={form} submit={t`Open the overview`} isReady={!disks.isLoading}>
        <CheckboxField field={form.field('isSaved')} label={t`I have printed or saved the recovery kit`} />
      </SchemaForm>
    </div>
  )
}
