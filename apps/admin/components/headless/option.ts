import type { ReactNode } from 'react'

export interface Option {
  key: string
  content: ReactNode
  choose: () => void
}

/** The properties of a single-line field that has an `OptionList`. */
export const comboboxProps = (isExpanded: boolean) =>
  ({
    role: 'combobox',
    'aria-expanded': isExpanded,
    autoComplete: 'off',
    autoCapitalize: 'off',
    spellCheck: false,
  }) as const
