'use client'

import { Trans } from '@lingui/react/macro'
import { usePathname } from 'next/navigation'
import type { ReactNode } from 'react'
import { pageHelp } from '../../lib/help.ts'
import { HelpLink } from './help-link.tsx'
import css from './page-header.module.css'

interface PageHeaderProps {
  title: string
  /** One sentence on what the page is for. */
  description?: ReactNode
  /** Labels or ages beside the title. */
  status?: ReactNode
  actions?: ReactNode
  /** A section of the manual; by default the one for the page's path. */
  help?: string
  /** The header of a section of Settings, below the page's own heading. */
  isSection?: boolean
}

/** Title, purpose and main actions of a page: the same place on every page. */
export function PageHeader({ title, description, status, actions, help, isSection }: PageHeaderProps) {
  const pathname = usePathname()
  const section = help ?? pageHelp[pathname]
  return (
    <div className={css.header}>
      <div className={css.text}>
        <div className={css.title}>
          {isSection ? <h2>{title}</h2> : <h1>{title}</h1>}
          {status}
          {section !== undefined && (
            <HelpLink section={section}>
              <Trans>Help</Trans>
            </HelpLink>
          )}
        </div>
        {description !== undefined && <p className="hf-subtle">{description}</p>}
      </div>
      {actions !== undefined && <div>{actions}</div>}
    </div>
  )
}
