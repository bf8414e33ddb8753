import type { ComponentProps, ReactNode } from 'react'
import css from './channel.module.css'

export function ActionRow({ icon, children, ...button }: ComponentProps<'button'> & { icon: ReactNode }) {
  return (
    <button type="button" className={css.action} {...button}>
      <span className={css.icon}>{icon}</span>
      {children}
    </button>
  )
}
