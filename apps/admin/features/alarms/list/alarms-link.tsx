'use client'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { SidebarLink } from '../../../components/chat/sidebar-link.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { isOpen } from '../store/alarm.ts'
import { useAlarms } from '../store/use-alarms.ts'

export function AlarmsLink() {
  const count = useAlarms(({ all }) => all.filter(isOpen).length)
  return (
    <SidebarLink
      icon={<BellIcon />}
      count={count}
      isCurrent={usePageQuery().get('view') === 'alarms'}
      onClick={() => changeQuery(paths.alarms())}
    >
      {t`Alarms`}
    </SidebarLink>
  )
}
