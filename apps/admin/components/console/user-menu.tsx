'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Divider, Dropdown, DropdownGroup, DropdownItem, DropdownList } from '@patternfly/react-core'
import { type ReactNode, useState } from 'react'
import { paths } from '../../lib/paths.ts'
import { setTheme, themes, useTheme } from '../../lib/theme.ts'
import { useLanguageDialog } from '../language/use-language-dialog.tsx'
import css from './app-shell.module.css'

interface UserMenuProps {
  name: string
  avatar: ReactNode
  /** Login name and role in words. */
  detail: string
  onAccount: () => void
  onSignOut: () => void
}

const themeWords = { system: t`System theme`, light: t`Light theme`, dark: t`Dark theme` } as const

/** The account menu: account, language, manual, theme and sign-out. */
export function UserMenu({ name, avatar, detail, onAccount, onSignOut }: UserMenuProps) {
  const [isOpen, setIsOpen] = useState(false)
  const chosen = useTheme((theme) => theme.chosen)
  const language = useLanguageDialog()
  return (
    <>
      <Dropdown
        isOpen={isOpen}
        activeItemId={chosen}
        onOpenChange={setIsOpen}
        onSelect={() => setIsOpen(false)}
        popperProps={{ position: 'end', preventOverflow: true }}
        toggle={(ref) => (
          <button
            ref={ref}
            type="button"
            className={css.account}
            aria-expanded={isOpen}
            onClick={() => setIsOpen((open) => !open)}
            aria-label={t`Account menu for ${name}`}
          >
            {avatar}
            <bdi>{name}</bdi>
          </button>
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
              <DropdownItem
                key={theme}
                isSelected={theme === chosen}
                value={theme}
                onClick={() => setTheme(theme)}
              >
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
