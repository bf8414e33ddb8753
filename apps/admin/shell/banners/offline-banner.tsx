'use client'

import { isStaff } from '@holdfast/api/contract/permissions/facts'
import { allowed } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { Notice } from '../../components/notice/notice.tsx'
import { roleTitles } from '../../lib/text/role-titles.ts'
import { useSession } from '../../session/use-session.ts'

/** Tells staff why their administration pages are missing in an offline session. */
export function OfflineBanner() {
  const { accountRole } = useSession()
  if (accountRole === undefined || !isStaff(accountRole)) return null
  const role = roleTitles[accountRole]
  return (
    <Notice kind="status" summary={t`Offline session`}>
      {allowed('frame.sync', accountRole)
        ? t`You signed in during an outage, so you have a member’s rights only. Sign in again when the link is restored to use your role (${role}).`
        : t`You signed in during an outage. Your role (${role}) has no access to messages, and its pages need the link to the core.`}
    </Notice>
  )
}
