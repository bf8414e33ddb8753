'use client'
import { t } from '@lingui/core/macro'
import { Button, ModalBody, ModalFooter } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { Dialog } from './dialog.tsx'

interface ListDialogProps {
  title: string
  variant: 'small' | 'medium'
  onClose: () => void
  children: ReactNode
}

/** A dialog whose rows have the actions, so that its only button closes it. */
export function ListDialog({ title, variant, onClose, children }: ListDialogProps) {
  return (
    <Dialog title={title} variant={variant} onClose={onClose}>
      <ModalBody>{children}</ModalBody>
      <ModalFooter>
        <Button variant="link" onClick={onClose}>
          {t`Close`}
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
