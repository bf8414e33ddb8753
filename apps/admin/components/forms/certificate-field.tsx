'use client'

import { t } from '@lingui/core/macro'
import { Alert, Button, Flex, TextArea } from '@patternfly/react-core'
import { UploadIcon } from '@patternfly/react-icons/dist/esm/icons/upload-icon'
import { useState } from 'react'
import { certificatesAsPem } from '../../lib/pem.ts'
import { useFilePicker } from '../hooks/use-file-picker.tsx'
import { CustomField, type FieldProps, useField } from './custom-field.tsx'

const fileBytesMax = 256 * 1024

/** CA certificates in PEM format: pasted, or read from a PEM or DER file. */
export function CertificateField(props: FieldProps<string>) {
  const { value, onChange } = useField(props.field).input
  const [refusedFile, setRefusedFile] = useState<string | null>(null)
  const read = async (file: File) => {
    const bytes = file.size > fileBytesMax ? null : await file.arrayBuffer().catch(() => null)
    const pem = bytes && certificatesAsPem(new Uint8Array(bytes))
    setRefusedFile(pem === null ? file.name : null)
    if (pem !== null) onChange(pem)
  }
  const picker = useFilePicker(([file]) => file && void read(file), { accept: '.pem,.crt,.cer,.der,.txt' })
  return (
    <CustomField {...props}>
      {({ control }) => (
        <Flex direction={{ default: 'column' }} gap={{ default: 'gapSm' }}>
          <TextArea
            {...control}
            value={value}
            onChange={(_event, text) => {
              setRefusedFile(null)
              onChange(text)
            }}
            className="hf-code"
            placeholder="-----BEGIN CERTIFICATE-----"
            rows={3}
            resizeOrientation="vertical"
            spellCheck={false}
            autoComplete="off"
          />
          <div>
            <Button
              variant="secondary"
              size="sm"
              icon={<UploadIcon />}
              isDisabled={control.isDisabled}
              onClick={picker.open}
            >
              {t`Upload certificate…`}
            </Button>
            {picker.input}
          </div>
          {refusedFile !== null && (
            <Alert
              variant="danger"
              isInline
              isPlain
              role="alert"
              component="p"
              title={t`${{ file: refusedFile }} is not a certificate in PEM or DER format.`}
            />
          )}
        </Flex>
      )}
    </CustomField>
  )
}
