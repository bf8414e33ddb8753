'use client'

import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { GlobeIcon } from '@patternfly/react-icons/dist/esm/icons/globe-icon'
import { language } from '../../lib/i18n.ts'
import { languages } from '../../lib/text/languages.ts'
import { useLanguageDialog } from './use-language-dialog.tsx'

/** The language selector of pages without a user menu. */
export function LanguageButton() {
  const { open, dialog } = useLanguageDialog()
  const { name } = languages[language]
  return (
    <>
      <Button variant="link" size="sm" icon={<GlobeIcon />} aria-label={t`Language: ${name}`} onClick={open}>
        {name}
      </Button>
      {dialog}
    </>
  )
}
