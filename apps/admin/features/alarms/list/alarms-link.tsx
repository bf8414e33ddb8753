'use client'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { SidebarLink } from '../../../components/chat/sidebar-link.tsx'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { useAlarmBadge } from './use-faults.ts'

export function AlarmsLink() {
  const badge = useAlarmBadge()
  return (
    <SidebarLink
      icon={<BellIcon />}
      {...badge}
      isCurrent={usePageQuery().get('view') === 'alarms'}
      onClick={() => changeQuery(paths.alarms())}
    >
      {t`Alarms`}
    </SidebarLink>
  )
}
