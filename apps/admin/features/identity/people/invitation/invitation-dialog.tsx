'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, ModalBody, ModalFooter } from '@patternfly/react-core'
import { Dialog } from '../../../../components/dialogs/dialog.tsx'
import type { Invitee } from './invitation-sheet.tsx'
import { PrintInvitations } from './print-invitations.tsx'

interface InvitationDialogProps {
  person: Invitee
  /** The account signs in through an identity provider, so it cannot be given a password. */
  isLinked?: boolean
  onClose: () => void
}

export function InvitationDialog({ person, isLinked = false, onClose }: InvitationDialogProps) {
  return (
    <Dialog title={t`Invitation for ${{ name: person.displayName }}`} variant="small" onClose={onClose}>
      <ModalBody>
        <Content component="p">
          <Trans>
            The page shows the address, a QR code, the login name and how to trust the facility’s CA.
          </Trans>{' '}
          {person.password === null
            ? !isLinked && t`It has no password. To include one, choose “Set password…”.`
            : t`It includes the password, so give it to the person directly.`}
        </Content>
      </ModalBody>
      <ModalFooter>
        <PrintInvitations people={[person]} />
        <Button variant="link" onClick={onClose}>
          <Trans>Done</Trans>
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
