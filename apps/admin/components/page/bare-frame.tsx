'use client'

import type { ReactNode } from 'react'
import { BrandName } from './brand.tsx'
import css from './entry-frame.module.css'
import { ThemeToggle } from './theme-toggle.tsx'

interface BareFrameProps {
  /** Beside the theme buttons. */
  tools?: ReactNode
  footer?: ReactNode
  isWide?: boolean
  children: ReactNode
}

/** The frame of pages without a session. The brand stands where the chat and the console have their sidebar. */
export function BareFrame({ tools, footer, isWide = false, children }: BareFrameProps) {
  return (
    <div className={css.frame}>
      <header className={css.side}>
        <BrandName size={32} />
        <div className={css.tools}>
          {tools}
          <ThemeToggle />
        </div>
      </header>
      <main className={css.main} data-wide={isWide}>
        {children}
      </main>
      {footer !== undefined && <footer className={css.footer}>{footer}</footer>}
    </div>
  )
}
