'use client'

import type { PersonView } from '@holdfast/api/contract/people'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, ModalBody, ModalFooter } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { OnceDialog } from '../../../components/dialogs/dialog.tsx'
import { trpc } from '../../../lib/api.ts'
import { invitationAddress } from './invitation/address.ts'
import { InvitationDialog } from './invitation/invitation-dialog.tsx'
import { PrintInvitations } from './invitation/print-invitations.tsx'

export interface NewPassword {
  person: Pick<PersonView, 'name' | 'displayName' | 'kind' | 'mustChange'>
  password: string
  isGenerated: boolean
}

/** Follows a new password: shows a generated one once, and offers a person's invitation. */
export function PasswordShown({
  person,
  password,
  isGenerated,
  onClose,
}: NewPassword & { onClose: () => void }) {
  const { name } = person
  const { data: node } = useQuery(trpc.setup.state.queryOptions())
  const address = node && invitationAddress(window.location.origin, node.host, node.sharedAddress)
  const invitee = person.kind === 'person' ? { ...person, password } : null
  if (!isGenerated) return invitee && <InvitationDialog person={invitee} onClose={onClose} />
  return (
    <OnceDialog title={t`Password for ${name}`} variant="small">
      <ModalBody>
        <Alert variant="warning" isInline title={t`This password is shown only once`}>
          <Trans>
            The node does not store a readable copy. Give the password to the person directly. They must
            choose a new one at first sign-in.
          </Trans>
        </Alert>
        <br />
        <Facts
          label={t`Credentials`}
          facts={[
            {
              term: t`Address`,
              value: address && <CopyableText text={address} label={t`address`} isWrapped />,
            },
            { term: t`Login name`, value: <CopyableText text={name} label={t`login name`} /> },
            { term: t`Password`, value: <CopyableText text={password} label={t`password`} isWrapped /> },
          ]}
        />
      </ModalBody>
      <ModalFooter className="hf-dialog-footer">
        <Button onClick={onClose}>
          <Trans>I have shared the password</Trans>
        </Button>
        {invitee && <PrintInvitations people={[invitee]} />}
      </ModalFooter>
    </OnceDialog>
  )
}
