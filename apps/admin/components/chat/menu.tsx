'use client'
import { createContext, type ReactNode, useContext } from 'react'
import { Popup, type TriggerProps } from './popup.tsx'
import css from './ui.module.css'

const CloseMenu = createContext(() => {})

interface MenuProps {
  label: string
  align?: 'start' | 'end'
  trigger: (props: TriggerProps) => ReactNode
  /** Mounted only while the menu is open, so an item opens its dialog with `showDialog`. */
  children: ReactNode
}

export function Menu({ children, ...popup }: MenuProps) {
  return (
    <Popup role="menu" {...popup}>
      {(close) => <CloseMenu value={close}>{children}</CloseMenu>}
    </Popup>
  )
}

/** A menu inside a `Popup` that has other content too. */
export function MenuList({
  label,
  onClose,
  children,
}: {
  label: string
  onClose: () => void
  children: ReactNode
}) {
  return (
    <div role="menu" aria-label={label}>
      <CloseMenu value={onClose}>{children}</CloseMenu>
    </div>
  )
}

interface MenuItemProps {
  icon?: ReactNode
  children: ReactNode
  description?: string
  /** Makes the item one of several choices. */
  isChecked?: boolean
  onSelect: () => void
}

export function MenuItem({ icon, children, description, isChecked, onSelect }: MenuItemProps) {
  const close = useContext(CloseMenu)
  const role =
    isChecked === undefined ? { role: 'menuitem' } : { role: 'menuitemradio', 'aria-checked': isChecked }
  return (
    <button
      type="button"
      {...role}
      tabIndex={-1}
      className={css.item}
      onClick={() => {
        close()
        onSelect()
      }}
    >
      <span className={css.itemIcon} aria-hidden="true">
        {isChecked ? '✓' : icon}
      </span>
      <span>
        {children}
        {description !== undefined && <small>{description}</small>}
      </span>
    </button>
  )
}

export function MenuGroup({ label, children }: { label: string; children: ReactNode }) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: a menu may not contain a fieldset
    <div role="group" aria-label={label} className={css.group}>
      <div aria-hidden="true" className={css.groupLabel}>
        {label}
      </div>
      {children}
    </div>
  )
}
