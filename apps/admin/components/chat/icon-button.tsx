'use client'
import type { ComponentProps, ReactNode } from 'react'
import css from './ui.module.css'

interface IconButtonProps extends ComponentProps<'button'> {
  label: string
  icon: ReactNode
}

/** A button that shows an icon and, as `children`, an optional count. 32 px, and 44 px on phones. */
export function IconButton({ label, icon, children, className = '', ...button }: IconButtonProps) {
  return (
    <button
      type="button"
      aria-label={label}
      title={label}
      className={`${css.iconButton} ${className}`}
      {...button}
    >
      {icon}
      {children}
    </button>
  )
}
