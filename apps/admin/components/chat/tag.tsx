import type { ReactNode } from 'react'
import css from './ui.module.css'

/** A short state beside a name or above a message; coloured only with a `tone`. */
export function Tag({ tone, children }: { tone?: 'warning' | 'danger'; children: ReactNode }) {
  return (
    <span className={css.tag} data-tone={tone}>
      {children}
    </span>
  )
}
