'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Divider,
  Dropdown,
  DropdownGroup,
  DropdownItem,
  DropdownList,
  MenuToggle,
} from '@patternfly/react-core'
import { UserIcon } from '@patternfly/react-icons/dist/esm/icons/user-icon'
import { useState } from 'react'
import { paths } from '../lib/paths.ts'
import { setTheme, themes } from '../lib/theme.ts'
import { useLanguageDialog } from './language/use-language-dialog.tsx'

interface UserMenuProps {
  name: string
  /** Login name and role in words. */
  detail: string
  onAccount: () => void
  onSignOut: () => void
}

const themeWords = { system: t`System theme`, light: t`Light theme`, dark: t`Dark theme` } as const

/** Who is signed in, with the way out. Holds the theme too, for screens too narrow for its buttons. */
export function UserMenu({ name, detail, onAccount, onSignOut }: UserMenuProps) {
  const [isOpen, setIsOpen] = useState(false)
  const language = useLanguageDialog()
  return (
    <>
      <Dropdown
        isOpen={isOpen}
        onOpenChange={setIsOpen}
        onSelect={() => setIsOpen(false)}
        popperProps={{ position: 'end' }}
        toggle={(ref) => (
          <MenuToggle
            ref={ref}
            variant="plainText"
            isExpanded={isOpen}
            onClick={() => setIsOpen((open) => !open)}
            icon={<UserIcon />}
            aria-label={t`Account menu for ${name}`}
          >
            <span className="hf-user-name">{name}</span>
          </MenuToggle>
        )}
      >
        <DropdownGroup label={detail}>
          <DropdownList>
            <DropdownItem onClick={onAccount}>
              <Trans>My account</Trans>
            </DropdownItem>
            <DropdownItem onClick={language.open}>
              <Trans>Language…</Trans>
            </DropdownItem>
            <DropdownItem to={paths.manual()} isExternalLink>
              <Trans>Manual</Trans>
            </DropdownItem>
          </DropdownList>
        </DropdownGroup>
        <Divider />
        <DropdownGroup label={t`Theme`}>
          <DropdownList>
            {themes.map((theme) => (
              <DropdownItem key={theme} onClick={() => setTheme(theme)}>
                {themeWords[theme]}
              </DropdownItem>
            ))}
          </DropdownList>
        </DropdownGroup>
        <Divider />
        <DropdownList>
          <DropdownItem onClick={onSignOut}>
            <Trans>Sign out</Trans>
          </DropdownItem>
        </DropdownList>
      </Dropdown>
      {language.dialog}
    </>
  )
}
