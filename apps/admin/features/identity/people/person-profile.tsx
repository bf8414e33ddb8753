'use client'

import type { PersonView } from '@holdfast/api/contract/people'
import { mayGrant } from '@holdfast/api/contract/policy'
import type { ProfileClear } from '@holdfast/api/contract/profiles'
import { t } from '@lingui/core/macro'
import { Button, Content, Flex } from '@patternfly/react-core'
import { useState } from 'react'
import { DetailPart } from '../../../components/details/detail-part.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api } from '../../../lib/api.ts'
import { Disc } from '../../../live/people/author.tsx'
import { pictureUrl, useProfile } from '../../../live/people/people.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'

/** A person's picture and status, which an administrator can remove. Nothing if they have neither. */
export function PersonProfile({ person }: { person: PersonView }) {
  const may = useAllowed()
  const { role } = useSession()
  const [field, setField] = useState<ProfileClear['field'] | null>(null)
  const profile = useProfile(may('profiles.get') ? person.id : '')
  if (profile === undefined) return null
  const mayClear = may('profiles.clear') && mayGrant(role, person.role)
  const name = person.displayName
  return (
    <DetailPart title={t`Profile`}>
      {profile.picture !== null && (
        <Flex alignItems={{ default: 'alignItemsCenter' }} gap={{ default: 'gapSm' }}>
          <Disc author={person} url={pictureUrl(profile.picture)} large />
          {mayClear && (
            <Button variant="link" onClick={() => setField('picture')}>{t`Remove picture…`}</Button>
          )}
        </Flex>
      )}
      {profile.status !== null && (
        <Flex alignItems={{ default: 'alignItemsCenter' }} gap={{ default: 'gapSm' }}>
          <span>
            {profile.status.emoji} <bdi>{profile.status.text}</bdi>
          </span>
          {mayClear && <Button variant="link" onClick={() => setField('status')}>{t`Remove status…`}</Button>}
        </Flex>
      )}
      {field !== null && (
        <ConfirmDialog
          title={field === 'picture' ? t`Remove the picture of ${name}?` : t`Remove the status of ${name}?`}
          confirm={t`Remove`}
          run={async () => {
            await api.profiles.clear.mutate({ id: person.id, field })
            await refreshPeople()
          }}
          onClose={() => setField(null)}
        >
          <Content component="p">{t`The removal is recorded in the audit log. The person can set another.`}</Content>
        </ConfirmDialog>
      )}
    </DetailPart>
  )
}
