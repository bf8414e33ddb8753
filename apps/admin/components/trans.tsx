'use client'

import { I18nProvider, Trans as LinguiTrans, type TransProps } from '@lingui/react'
import { Fragment, type ReactNode } from 'react'
import { i18n } from '../lib/i18n.ts'

export function TranslationProvider({ children }: { children: ReactNode }) {
  return <I18nProvider i18n={i18n}>{children}</I18nProvider>
}

/**
 * The component behind the `<Trans>` macro. Lingui looks for tags such as `<0>` after it has inserted the values, so a
 * value that contains `<`, such as a user's name, is passed as an element and stays text.
 */
export function Trans({ values = {}, ...rest }: TransProps) {
  const literal = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === 'string' && value.includes('<') ? <Fragment key={name}>{value}</Fragment> : value,
  ])
  return <LinguiTrans {...rest} values={Object.fromEntries(literal)} />
}
