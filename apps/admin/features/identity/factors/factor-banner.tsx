'use client'

import { isStaff } from '@holdfast/api/contract/permissions/facts'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { Notice, NoticeButton, NoticeLink } from '../../../components/notice/notice.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDate } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { browserItems } from '../../../lib/storage/items.ts'
import { useSession } from '../../../session/use-session.ts'

/** Asks people who look after others for a second factor, and everybody of whom the rules want one. */
export function FactorBanner() {
  const { factorDue, staffFactorDue, role } = useSession()
  if (factorDue?.isOver) return null
  if (factorDue)
    return (
      <Notice kind="deadline" actions={<AddLink />}>
        {factorDue.demand === 'passkey'
          ? t`Add a passkey by ${{ date: formatDate(factorDue.until) }}. After that, you cannot use your account until you add one.`
          : t`Add a second factor by ${{ date: formatDate(factorDue.until) }}. After that, you cannot use your account until you add one.`}
      </Notice>
    )
  if (staffFactorDue)
    return (
      <Notice kind="deadline" actions={<AddLink />}>
        {staffFactorDue.isOver
          ? t`Add a second factor. Until you do, you cannot make privileged changes, such as assigning roles or changing settings.`
          : t`Add a second factor by ${{ date: formatDate(staffFactorDue.until) }}. After that, you cannot make privileged changes until you add one.`}
      </Notice>
    )
  return isStaff(role) ? <Suggestion /> : null
}

const AddLink = () => (
  <NoticeLink href={paths.account()}>
    <Trans>Add it now</Trans>
  </NoticeLink>
)

/** Shown until there is one, or the person said no in this browser. */
function Suggestion() {
  const { personId } = useSession()
  const key = `holdfast-no-factor-${personId}`
  const [isRefused, setIsRefused] = useState(() => browserItems.read(key) !== null)
  const mine = useQuery(
    trpc.factors.mine.queryOptions(undefined, { enabled: !isRefused, staleTime: Number.POSITIVE_INFINITY }),
  )
  if (isRefused || mine.data === undefined || mine.data.factors.length > 0) return null
  const refuse = () => {
    browserItems.write(key, 'yes')
    setIsRefused(true)
  }
  return (
    <Notice
      kind="advice"
      summary={t`Add a second factor`}
      actions={
        <>
          <AddLink />
          <NoticeButton onClick={refuse}>
            <Trans>Not now</Trans>
          </NoticeButton>
        </>
      }
    >
      <Trans>
        Anyone with your password has full access to your account. Add a second factor to protect it.
      </Trans>
    </Notice>
  )
}
