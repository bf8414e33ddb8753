'use client'

import { t } from '@lingui/core/macro'
import { Checkbox } from '@patternfly/react-core'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { useField } from '../../../components/forms/custom-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'

interface PagerTextFieldsProps {
  text: FormField<boolean>
  ackWithoutText: FormField<boolean>
}

/** Hiding the text also removes the button, unless the user turns that on again. */
export function PagerTextFields({ text, ackWithoutText }: PagerTextFieldsProps) {
  const { input } = useField(text)
  const { input: ack } = useField(ackWithoutText)
  const { id, ref, isDisabled } = input.control
  return (
    <Checkbox
      {...{ id, ref, isDisabled }}
      label={t`Show message text on pagers`}
      description={t`The ntfy app stores notifications and can show them on the lock screen. If this is off, pagers still ring, but users read the message in the chat.`}
      isChecked={input.value}
      onChange={(_event, isOn) => {
        input.onChange(isOn)
        if (!isOn) ack.onChange(false)
      }}
      body={
        !input.value && (
          <CheckboxField
            field={ackWithoutText}
            label={t`Acknowledge on pagers without the text`}
            description={t`If this is on, people can acknowledge an alarm that they have not read. If it is off, they answer in the chat.`}
          />
        )
      }
    />
  )
}
