'use client'

import { mayOwn } from '@holdfast/api/contract/ownership'
import type { Role } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { Alert, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { kindTitles } from './owner.tsx'

interface Props {
  people: readonly { id: string }[]
  /** Their new role. Absent: they are suspended or erased. */
  role?: Role
}

/** For a dialog that changes accounts: what will need a new owner. */
export function LapsingResources({ people, role }: Props) {
  const { data = [], error, refetch } = useQuery(trpc.ownership.list.queryOptions({}))
  const ids = new Set(people.map(({ id }) => id))
  const lapsing = data.filter(
    ({ owner, kind }) => owner && ids.has(owner.id) && !(role && mayOwn({ role, status: 'active' }, kind)),
  )
  if (lapsing.length === 0) return <FailureAlert error={error} onRetry={() => void refetch()} />
  return (
    <Alert variant="warning" isInline component="p" title={t`These will need a new owner`}>
      <Content component="ul">
        {lapsing.map(({ id, kind, name, sendsData }) => {
          const title = id === kind ? kindTitles[kind] : `${name} (${kindTitles[kind]})`
          return (
            <li key={id}>
              {sendsData ? t`${title} stops sending data.` : t`${title} keeps posting and ringing.`}
            </li>
          )
        })}
      </Content>
      <p>{t`Take them over or remove them under System health > Ownership.`}</p>
    </Alert>
  )
}
