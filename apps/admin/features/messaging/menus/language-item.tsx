'use client'
import { t } from '@lingui/core/macro'
import { GlobeIcon } from '@patternfly/react-icons/dist/esm/icons/globe-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { MenuItem } from '../../../components/chat/menu.tsx'

const LanguageDialog = lazy(() => import('../../../components/language/language-dialog.tsx'))

export function LanguageItem() {
  return (
    <MenuItem icon={<GlobeIcon />} onSelect={() => showDialog((close) => <LanguageDialog onClose={close} />)}>
      {t`Language…`}
    </MenuItem>
  )
}
