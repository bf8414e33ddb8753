'use client'
import { type ComponentProps, type ComponentType, createContext, type ReactNode, useContext } from 'react'
import { Popup, PopupLibrary, type TriggerProps } from './popup.tsx'
import css from './ui.module.css'

interface OpenMenu {
  close: () => void
  Item: 'button' | ComponentType<ComponentProps<'button'>>
}

const OpenMenu = createContext<OpenMenu>({ close: () => {}, Item: 'button' })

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
      {(close) => (
        <MenuList label={popup.label} onClose={close}>
          {children}
        </MenuList>
      )}
    </Popup>
  )
}

/** A menu inside a `Popup`, which may have other content too. */
export function MenuList({
  label,
  onClose,
  children,
}: {
  label: string
  onClose: () => void
  children: ReactNode
}) {
  const headless = useContext(PopupLibrary)
  const List = headless?.MenuList ?? 'div'
  return (
    <List role="menu" aria-label={label}>
      <OpenMenu value={{ close: onClose, Item: headless?.MenuItem ?? 'button' }}>{children}</OpenMenu>
    </List>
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
  const { close, Item } = useContext(OpenMenu)
  const role =
    isChecked === undefined ? { role: 'menuitem' } : { role: 'menuitemradio', 'aria-checked': isChecked }
  return (
    <Item
      type="button"
      {...role}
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
    </Item>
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
