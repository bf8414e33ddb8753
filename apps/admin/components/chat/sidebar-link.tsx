'use client'
import type { ReactNode } from 'react'
import css from './ui.module.css'

interface SidebarLinkProps {
  icon: ReactNode
  children: ReactNode
  /** Unread items; 0 shows nothing. */
  count?: number
  /** The count is red. */
  isUrgent?: boolean
  isCurrent?: boolean
  onClick: () => void
}

/** A link in the sidebar. */
export function SidebarLink({
  icon,
  children,
  count = 0,
  isUrgent,
  isCurrent = false,
  onClick,
}: SidebarLinkProps) {
  return (
    <button type="button" className={css.link} aria-current={isCurrent} onClick={onClick}>
      {icon}
      <span>{children}</span>
      {count > 0 && (
        <span className={css.count} data-urgent={isUrgent}>
          {count > 99 ? '99+' : count}
        </span>
      )}
    </button>
  )
}
