'use client'

import { t } from '@lingui/core/macro'
import { Button, Flex, Label } from '@patternfly/react-core'
import { UploadIcon } from '@patternfly/react-icons/dist/esm/icons/upload-icon'
import { CustomField, type FieldProps, useField } from '../../../components/forms/custom-field.tsx'
import { useFilePicker } from '../../../components/hooks/use-file-picker.tsx'

/** Collects files over several selections, because a certificate and its key are often in different folders. */
export function FilesField(props: FieldProps<File[]>) {
  const { value, onChange } = useField(props.field).input
  const add = (files: File[]) => {
    const byName = new Map([...value, ...files].map((file) => [file.name, file]))
    onChange([...byName.values()])
  }
  const picker = useFilePicker(add, { multiple: true })
  return (
    <CustomField {...props} role="group">
      {({ control }) => (
        <Flex gap={{ default: 'gapSm' }} alignItems={{ default: 'alignItemsCenter' }}>
          <Button
            ref={control.ref}
            aria-describedby={control['aria-describedby']}
            variant="secondary"
            icon={<UploadIcon />}
            onClick={picker.open}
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
          {picker.input}
        </Flex>
      )}
    </CustomField>
  )
}
