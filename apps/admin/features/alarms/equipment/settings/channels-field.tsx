'use client'

import { ChannelPicker } from '../../../../components/channel-picker.tsx'
import { CustomField, type FieldProps } from '../../../../components/forms/custom-field.tsx'

/** Channels to choose from, by id. */
export function ChannelsField(props: FieldProps<string[]>) {
  return (
    <CustomField {...props} role="group">
      {({ value, onChange }) => <ChannelPicker picked={value} onChange={onChange} />}
    </CustomField>
  )
}
