'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, ModalBody, ModalFooter, ModalHeader } from '@patternfly/react-core'
import { CopyableText } from '../../components/copyable-text.tsx'
import { OnceDialog } from '../../components/dialog.tsx'
import { Facts } from '../../components/facts.tsx'

interface PasswordShownProps {
  name: string
  password: string
  onClose: () => void
}

/** The one time that a password made here is seen. */
export function PasswordShown({ name, password, onClose }: PasswordShownProps) {
  return (
    <OnceDialog variant="small" isOpen aria-labelledby="password-title">
      <ModalHeader title={t`Password for ${name}`} labelId="password-title" />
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
            { term: t`Login name`, value: <CopyableText text={name} label={t`login name`} /> },
            { term: t`Password`, value: <CopyableText text={password} label={t`password`} isWrapped /> },
          ]}
        />
      </ModalBody>
      <ModalFooter>
        <Button onClick={onClose}>
          <Trans>I have shared the password</Trans>
        </Button>
      </ModalFooter>
    </OnceDialog>
  )
}
