'use client'

import { t } from '@lingui/core/macro'
import { DesktopIcon } from '@patternfly/react-icons/dist/esm/icons/desktop-icon'
import { MoonIcon } from '@patternfly/react-icons/dist/esm/icons/moon-icon'
import { SunIcon } from '@patternfly/react-icons/dist/esm/icons/sun-icon'
import { setTheme, type Theme, useTheme } from '../../lib/theme.ts'

const choices: { theme: Theme; label: string; icon: typeof SunIcon }[] = [
  { theme: 'light', label: t`Light theme`, icon: SunIcon },
  { theme: 'dark', label: t`Dark theme`, icon: MoonIcon },
  { theme: 'system', label: t`System theme`, icon: DesktopIcon },
]

export function ThemeToggle() {
  const chosen = useTheme((theme) => theme.chosen)
  return (
    <fieldset aria-label={t`Theme`}>
      {choices.map(({ theme, label, icon: Icon }) => (
        <button
          key={theme}
          type="button"
          aria-label={label}
          aria-pressed={chosen === theme}
          onClick={() => setTheme(theme)}
        >
          <Icon />
        </button>
      ))}
    </fieldset>
  )
}
