'use client'

import { TextArea, TextInput } from '@patternfly/react-core'
import * as z from 'zod'
import { CustomField, type FieldProps } from './custom-field.tsx'

interface TextFieldProps extends FieldProps<string | undefined> {
  autoFocus?: boolean
  autoComplete?: string
  placeholder?: string
  /** Capitals in fixed width, as codes are printed. */
  isCode?: boolean
  /** Phones show their keys for digits. */
  isDigits?: boolean
  type?: 'datetime-local'
  /** The browser offers these, and accepts any other text. */
  suggestions?: readonly string[]
}

export function TextField({
  autoFocus,
  autoComplete = 'off',
  placeholder,
  isCode = false,
  isDigits = false,
  type,
  suggestions,
  ...props
}: TextFieldProps) {
  return (
    <CustomField {...props}>
      {({ control, value, onChange }) => (
        <>
          <TextInput
            {...control}
            type={type}
            list={suggestions && `${control.id}-list`}
            value={value ?? ''}
            onChange={(_event, text) => onChange(isCode ? text.toUpperCase() : text)}
            isRequired={props.isRequired}
            autoComplete={autoComplete}
            autoFocus={autoFocus}
            placeholder={placeholder}
            {...(isDigits ? { className: 'hf-code-input', inputMode: 'numeric' } : {})}
            {...(isCode
              ? { className: 'hf-code-input', spellCheck: false, autoCapitalize: 'characters' }
              : {})}
          />
          {suggestions && (
            <datalist id={`${control.id}-list`}>
              {suggestions.map((each) => (
                <option key={each} value={each} />
              ))}
            </datalist>
          )}
        </>
      )}
    </CustomField>
  )
}

/** Several lines in fixed width. */
export function TextAreaField({ rows, ...props }: FieldProps<string> & { rows: number }) {
  return (
    <CustomField {...props}>
      {({ control: { isDisabled, ...control }, value, onChange }) => (
        <TextArea
          {...control}
          value={value}
          onChange={(_event, text) => onChange(text)}
          isDisabled={isDisabled}
          isRequired={props.isRequired}
          className="hf-code-input"
          rows={rows}
          resizeOrientation="vertical"
          spellCheck={false}
          autoComplete="off"
        />
      )}
    </CustomField>
  )
}

/** For a text that may stay empty, where the contract wants it absent then. */
export const optional = <Schema extends z.ZodType<unknown, string | undefined>>(schema: Schema) =>
  z
    .string()
    .transform((text) => text.trim() || undefined)
    .pipe(schema)

/** For a text that may stay empty, where the contract wants null then. */
export const nullIfEmpty = z.string().transform((text) => text.trim() || null)
