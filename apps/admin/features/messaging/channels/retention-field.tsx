'use client'

import { t } from '@lingui/core/macro'
import { ChoicesField, daysChoice } from '../../../components/forms/choice-field.tsx'
import type { FieldProps } from '../../../components/forms/custom-field.tsx'

/** As the API takes it: null keeps forever, undefined leaves it to the facility's settings. */
type Retention = number | null | undefined

const suggestedDays = 365

const texts = {
  messages: {
    always: t`Forever`,
    days: t`For a number of days`,
    description: t`Older messages are permanently deleted from every node.`,
    name: t`Days to keep messages`,
  },
  files: {
    always: t`As long as their messages`,
    days: t`For a shorter period`,
    description: t`Older files are permanently deleted from every node. Their messages remain.`,
    name: t`Days to keep files`,
  },
}

interface RetentionFieldProps extends FieldProps<Retention> {
  of?: keyof typeof texts
  /** A new channel can leave it to the facility's settings. */
  hasDefault?: boolean
}

/** How long messages or files are kept. */
export function RetentionField({ of = 'messages', hasDefault = false, ...props }: RetentionFieldProps) {
  const { always, days, description, name } = texts[of]
  return (
    <ChoicesField
      {...props}
      choices={({ control, value, onChange }) => [
        ...(hasDefault
          ? [
              {
                key: 'default',
                label: t`Use the facility default`,
                isChosen: value === undefined,
                onChoose: () => onChange(undefined),
              },
            ]
          : []),
        { key: 'forever', label: always, isChosen: value === null, onChoose: () => onChange(null) },
        daysChoice(
          { control, value, onChange },
          { label: days, description, suggested: suggestedDays, name },
        ),
      ]}
    />
  )
}
