'use client'
import { t } from '@lingui/core/macro'
import { BookmarkIcon } from '@patternfly/react-icons/dist/esm/icons/bookmark-icon'
import { usePageQuery } from '../../../lib/page-query.ts'
import { closePanel, openPanel } from '../ui/panel-address.ts'
import { SidebarLink } from '../ui/sidebar-link.tsx'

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
