'use client'

import type { IdentityView } from '@holdfast/api/contract/identities'
import { t } from '@lingui/core/macro'
import { List, ListItem } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { DetailPart } from '../../../../components/details/detail-part.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../../lib/api.ts'
import { formatDateTime } from '../../../../lib/format.ts'
import { providerTitles } from '../../identities/providers.ts'

function stateOf({ subject, suspendedBySync, signedInAt }: IdentityView): string {
  if (suspendedBySync)
    return t`Suspended by the sync. Enabling the user in the directory resumes the account.`
  if (subject === null) return t`The link is completed at the first single sign-on with this name.`
  return signedInAt === null ? t`No sign-in yet` : t`Last sign-in: ${{ time: formatDateTime(signedInAt) }}`
}

export function PersonIdentities({ personId }: { personId: string }) {
  const { data, error, refetch } = useQuery(trpc.identities.list.queryOptions({ personId }))
  return (
    <DetailPart title={t`Linked identities`}>
      <FailureAlert error={error} onRetry={() => void refetch()} />
      <List isPlain isBordered>
        {data?.map((identity) => (
          <ListItem key={identity.provider}>
            {providerTitles[identity.provider]}: <bdi>{identity.name}</bdi>
            <div className="hf-subtle">{stateOf(identity)}</div>
          </ListItem>
        ))}
      </List>
    </DetailPart>
  )
}
