'use client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import { Menu, MenuItem } from '../../../components/chat/menu.tsx'
import { AnswerButtons } from './answer-buttons.tsx'
import { GuardedButton } from './guarded-button.tsx'
import { type Command, useAlarmCommands } from './use-alarm-commands.tsx'

interface AlarmActionsProps {
  alarm: AlarmView
  /**
   * - `compact`: only the next step is a button, which is to answer or to mark as cleared. The other actions are in a menu.
   * - `banner`: only the answers and Escalate now, because on a phone the banner covers every menu and dialog.
   */
  variant?: 'compact' | 'banner' | 'full'
  tabIndex?: number | undefined
  /** The alarm's index in a list whose rows can move. */
  position?: number | undefined
  /** Further buttons, which precede the menu. */
  children?: ReactNode
  menuItems?: ReactNode
}

/** The actions that the node offers, as sibling buttons. The caller styles them, for example with `buttons` of alarms.module.css, and must show the alarm's whole text. */
export function AlarmActions({ variant = 'compact', children, menuItems, ...props }: AlarmActionsProps) {
  const { alarm, tabIndex, position } = props
  const offered = useAlarmCommands(alarm, { confirmsInLabel: variant === 'full' })
  const commands = variant === 'banner' ? offered.filter(({ action }) => action === 'escalate') : offered
  const isButton = ({ action }: Command) =>
    variant !== 'compact' || (action === 'clear' && alarm.closed !== null)
  const inMenu = commands.filter((each) => !isButton(each))
  return (
    <>
      <AnswerButtons {...props} />
      {commands.filter(isButton).map(({ action, label, description, run }) => (
        // A new button is guarded, because it may appear under a finger that was aimed at the previous one.
        <GuardedButton
          key={action}
          {...{ tabIndex, position }}
          title={description}
          aria-live="polite"
          onClick={run}
        >
          {label}
        </GuardedButton>
      ))}
      {children}
      {(inMenu.length > 0 || menuItems) && (
        <Menu
          label={t`Alarm actions`}
          trigger={(trigger) => <button type="button" tabIndex={tabIndex} {...trigger}>{t`More`}</button>}
        >
          {inMenu.map(({ action, label, description, run }) => (
            <MenuItem key={action} description={description} onSelect={run}>
              {label}
            </MenuItem>
          ))}
          {menuItems}
        </Menu>
      )}
    </>
  )
}
