'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Banner, Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import Link from 'next/link'
import { useState } from 'react'
import { trpc } from '../../lib/api.ts'
import { formatDate } from '../../lib/format.ts'
import { paths } from '../../lib/paths.ts'
import { useSession } from '../session/use-session.ts'

/** Asks people who look after others for a second factor, and everybody of whom the rules want one. */
export function FactorBanner() {
  const { factorDue, role } = useSession()
  if (factorDue?.isOver) return null
  if (factorDue)
    return (
      <Banner status="warning" screenReaderText={t`Second factor`}>
        <span className="hf-banner">
          <span>
            {factorDue.demand === 'passkey'
              ? t`Add a passkey by ${{ date: formatDate(factorDue.until) }}. After that, you cannot use your account until you add one.`
              : t`Add a second factor by ${{ date: formatDate(factorDue.until) }}. After that, you cannot use your account until you add one.`}
          </span>
          <AddLink />
        </span>
      </Banner>
    )
  return role === 'member' ? null : <Suggestion />
}

const AddLink = () => (
  <Link prefetch={false} href={paths.account()}>
    <Trans>Add it now</Trans>
  </Link>
)

/** Shown until there is one, or the person said no in this browser. */
function Suggestion() {
  const { personId } = useSession()
  const key = `holdfast-no-factor-${personId}`
  const [isRefused, setIsRefused] = useState(() => localStorage.getItem(key) !== null)
  const mine = useQuery(
    trpc.factors.mine.queryOptions(undefined, { enabled: !isRefused, staleTime: Number.POSITIVE_INFINITY }),
  )
  if (isRefused || mine.data === undefined || mine.data.factors.length > 0) return null
  const refuse = () => {
    localStorage.setItem(key, 'yes')
    setIsRefused(true)
  }
  return (
    <Banner status="info" screenReaderText={t`Second factor`}>
      <span className="hf-banner">
        <span>
          <Trans>
            Anyone with your password has full access to your account. Add a second factor to protect it.
          </Trans>
        </span>
        <AddLink />
        <Button variant="link" isInline onClick={refuse}>
          <Trans>Not now</Trans>
        </Button>
      </span>
    </Banner>
  )
}
