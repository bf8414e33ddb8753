'use client'
import { t } from '@lingui/core/macro'
import { BookmarkIcon } from '@patternfly/react-icons/dist/esm/icons/bookmark-icon'
import { EnvelopeOpenIcon } from '@patternfly/react-icons/dist/esm/icons/envelope-open-icon'
import { UserCheckIcon } from '@patternfly/react-icons/dist/esm/icons/user-check-icon'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { openPanel } from '../../../components/chat/panel-address.ts'
import { useIsPhone } from '../../../components/hooks/use-media.ts'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'

export function ListMenuItems({ onAllRead }: { onAllRead: () => void }) {
  const router = useRouter()
  const may = useAllowed()
  const isPhone = useIsPhone()
  return (
    <>
      <MenuItem
        icon={<EnvelopeOpenIcon />}
        {...(!isPhone && { description: t`Shift+Esc` })}
        onSelect={onAllRead}
      >
        {t`Mark all as read`}
      </MenuItem>
      <MenuItem icon={<BookmarkIcon />} onSelect={() => openPanel('saved')}>{t`Saved messages`}</MenuItem>
      {may('presence.list') && (
        <MenuItem
          icon={<UserCheckIcon />}
          onSelect={() => router.push(paths.presence())}
        >{t`Presence`}</MenuItem>
      )}
    </>
  )
}
