'use client'

import { t } from '@lingui/core/macro'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import Link from 'next/link'
import type { ReactNode } from 'react'
import { paths } from '../lib/paths.ts'
import css from './member-shell.module.css'

interface MemberShellProps {
  /** Unread messages. */
  badge: ReactNode
  place: ReactNode
  userMenu: ReactNode
  notices: { badge: ReactNode; drawer: ReactNode }
  banner: ReactNode
  children: ReactNode
}

/** The frame of a member's pages outside the chat: one header that leads back to it, and no navigation. */
export function MemberShell({ badge, place, userMenu, notices, banner, children }: MemberShellProps) {
  return (
    <div className={css.shell}>
      <header className={css.top}>
        <Link href={paths.messages()} className={css.back}>
          <ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />
          {t`Messages`}
          {badge}
        </Link>
        <div className={css.place}>{place}</div>
        {notices.badge}
        {userMenu}
      </header>
      {notices.drawer !== null && (
        <aside className={css.notices} aria-label={t`Account notices`}>
          {notices.drawer}
        </aside>
      )}
      <main className={css.main}>
        {banner}
        {/* The page's sections take their spacing from the variables of this class. */}
        <div className={`pf-v6-c-page ${css.page}`}>{children}</div>
      </main>
    </div>
  )
}
