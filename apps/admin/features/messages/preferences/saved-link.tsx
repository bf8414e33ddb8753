'use client'
import { t } from '@lingui/core/macro'
import { BookmarkIcon } from '@patternfly/react-icons/dist/esm/icons/bookmark-icon'
import { usePageQuery } from '../../../lib/page-query.ts'
import { closePanel, openPanel } from '../ui/panel-address.ts'
import { SidebarLink } from '../ui/sidebar-link.tsx'
import { useLive } from '../use-messaging.tsx'
import { preferencesOf } from './preferences.ts'

export function SavedLink() {
  const isOpen = usePageQuery().get('panel') === 'saved'
  return (
    <SidebarLink icon={<BookmarkIcon />} isCurrent={isOpen} onClick={isOpen ? closePanel : () => openPanel('saved')}>
      {t`Saved`}
    </SidebarLink>
  )
}

/** Marks a message that the user has saved. */
export function SavedMark({ channel, seq }: { channel: string; seq: number }) {
  const isSaved = useLive((state) => preferencesOf(state, channel).saved?.includes(seq) === true)
  return isSaved ? <BookmarkIcon title={t`Saved`} /> : null
}
