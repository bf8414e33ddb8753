'use client'

import { t } from '@lingui/core/macro'
import { Button, Flex, Label } from '@patternfly/react-core'
import { UploadIcon } from '@patternfly/react-icons/dist/esm/icons/upload-icon'
import { useRef } from 'react'
import { CustomField, type FieldProps } from '../../../components/forms/custom-field.tsx'

/** Collects files over several selections, because a certificate and its key are often in different folders. */
export function FilesField(props: FieldProps<File[]>) {
  const picker = useRef<HTMLInputElement>(null)
  return (
    <CustomField {...props} role="group">
      {({ control, value, onChange }) => (
        <Flex gap={{ default: 'gapSm' }} alignItems={{ default: 'alignItemsCenter' }}>
          <Button
            ref={control.ref}
            aria-describedby={control['aria-describedby']}
            variant="secondary"
            icon={<UploadIcon />}
            onClick={() => picker.current?.click()}
          >
            {t`Add files…`}
          </Button>
          {value.map((file) => (
            <Label
              key={file.name}
              textMaxWidth="14rem"
              closeBtnAriaLabel={t`Remove ${{ name: file.name }}`}
              onClose={() => onChange(value.filter((each) => each !== file))}
            >
              {file.name}
            </Label>
          ))}
          <input
            ref={picker}
            type="file"
            multiple
            hidden
            onChange={({ target }) => {
              const byName = new Map([...value, ...(target.files ?? [])].map((file) => [file.name, file]))
              onChange([...byName.values()])
              target.value = ''
            }}
          />
        </Flex>
      )}
    </CustomField>
  )
}
