'use client'

import { ph } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useQuery } from '@tanstack/react-query'
import { Notice, NoticeLink } from '../../../components/notice/notice.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDate } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'

/** Asks a person whose browser has not shown yet that it trusts the new CA to add it in time. */
export function NewCaBanner() {
  const { data } = useQuery(trpc.ca.check.queryOptions())
  const node = useQuery(trpc.setup.state.queryOptions(undefined, { enabled: Boolean(data) }))
  if (!data || node.isPending || node.data?.isSiteName) return null
  return (
    <Notice
      kind="deadline"
      actions={
        <NoticeLink href={paths.trust(data.code)}>
          <Trans>Show instructions</Trans>
        </NoticeLink>
      }
    >
      <Trans>
        This facility has a new CA. Add it to this computer before {ph({ date: formatDate(data.endsAt) })}.
        After that date, browsers without it show a certificate warning.
      </Trans>
    </Notice>
  )
}
