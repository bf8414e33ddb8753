'use client'

import { decodeText } from '@holdfast/api/client/text-file'
import { unsignedBackupText } from '@holdfast/api/contract/backups'
import { keyFileBytes } from '@holdfast/api/contract/recovery-key-text'
import { t } from '@lingui/core/macro'
import { Alert, FileUpload, TextArea } from '@patternfly/react-core'
import { useState } from 'react'
import * as z from 'zod'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { translateText } from '../../../lib/text/translate-text.ts'

/** The text around a key. `pickBackupKey` takes the key out of it. */
export const keyTextSchema = z.string().max(keyFileBytes)

/** The secret backup key: typed, pasted, or read from a file. */
export function BackupKeyField({ field }: { field: FormField<string> }) {
  const [fileName, setFileName] = useState('')
  return (
    <CustomField
      field={field}
      label={t`Backup key`}
      help={t`Choose the file of your recovery kit or of the key, or type the printed key. It starts with AGE-SECRET-KEY-1.`}
      isRequired
    >
      {({ control, value, onChange }) => (
        <FileUpload
          id={control.id}
          validated={control.validated}
          filename={fileName}
          filenamePlaceholder={t`Key file`}
          filenameAriaLabel={t`Key file`}
          browseButtonText={t`Choose…`}
          isClearButtonDisabled={value === ''}
          hideDefaultPreview
          onFileInputChange={async (_event, file) => {
            setFileName(file.name)
            onChange(decodeText(new Uint8Array(await file.slice(0, keyFileBytes).arrayBuffer())).text)
          }}
          onClearClick={() => {
            setFileName('')
            onChange('')
          }}
        >
          <TextArea
            {...control}
            value={value}
            onChange={(_event, text) => onChange(text)}
            aria-label={t`Backup key`}
            rows={4}
            dir="ltr"
            resizeOrientation="vertical"
            // Browsers keep or send out the text of fields that they complete or check.
            autoComplete="off"
            autoCorrect="off"
            autoCapitalize="off"
            spellCheck={false}
          />
        </FileUpload>
      )}
    </CustomField>
  )
}

export function UnsignedBackupField({ field }: { field: FormField<boolean> }) {
  return (
    <Alert variant="danger" isInline title={t`This backup is not signed`}>
      <p className="hf-gap-below">{translateText(unsignedBackupText)}</p>
      <CheckboxField field={field} label={t`I know where this backup was stored, and I trust it`} />
    </Alert>
  )
}
