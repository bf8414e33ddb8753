'use client'
import { t } from '@lingui/core/macro'
import { BookmarkIcon } from '@patternfly/react-icons/dist/esm/icons/bookmark-icon'
import { closePanel, openPanel } from '../../../components/chat/panel-address.ts'
import { SidebarLink } from '../../../components/chat/sidebar-link.tsx'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'

export function SavedLink() {
  const isOpen = usePageQuery().get('panel') === 'saved'
  return (
    <SidebarLink
      icon={<BookmarkIcon />}
      isCurrent={isOpen}
      onClick={isOpen ? closePanel : () => openPanel('saved')}
    >
      {t`Saved`}
    </SidebarLink>
  )
}
