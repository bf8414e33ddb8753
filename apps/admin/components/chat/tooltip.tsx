'use client'
import type { ReactNode } from 'react'
import { useHeadless } from '../headless/load.ts'
import css from './ui.module.css'

/** Rendered by its owner while the anchor is hovered or has the keyboard's focus. */
export function Tooltip(props: { id: string; anchor: HTMLElement; children: ReactNode }) {
  const headless = useHeadless()
  return (
    headless && (
      <headless.Floating
        role="tooltip"
        className={css.tooltip}
        hideOnEscape={false}
        hideOnInteractOutside={false}
        {...props}
      />
    )
  )
}
