'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, ModalBody, ModalFooter, Stack, StackItem } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { CopyableText } from '../copyable-text.tsx'
import { OnceDialog } from './dialog.tsx'

interface SecretDialogProps {
  title: string
  secret: string
  /** Its noun: "token". */
  what: string
  /** Who may have it, and for how long it is good. */
  warning: ReactNode
  /** What to do with it. */
  children?: ReactNode
  /** Beside the button that closes. */
  actions?: ReactNode
  onClose: () => void
}

/** What somebody has to copy now, because nobody can ever show it again. */
export function SecretDialog({
  title,
  secret,
  what,
  warning,
  children,
  actions,
  onClose,
}: SecretDialogProps) {
  return (
    <OnceDialog title={title} variant="medium">
      <ModalBody>
        <Stack hasGutter>
          <Alert variant="warning" isInline component="h2" title={t`The ${what} is shown only once`}>
            {warning}
          </Alert>
          <StackItem>
            <CopyableText text={secret} label={what} isWrapped />
          </StackItem>
          {children}
        </Stack>
      </ModalBody>
      <ModalFooter>
        <Button onClick={onClose}>
          <Trans>I have copied the {what}</Trans>
        </Button>
        {actions}
      </ModalFooter>
    </OnceDialog>
  )
}
