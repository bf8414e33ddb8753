'use client'
import { t } from '@lingui/core/macro'
import { Button, ModalBody, ModalFooter, ModalHeader } from '@patternfly/react-core'
import { type ReactNode, useId } from 'react'
import { Dialog } from '../../../components/dialogs/dialog.tsx'

interface ListDialogProps {
  title: string
  variant: 'small' | 'medium'
  onClose: () => void
  children: ReactNode
}

/** A dialog whose rows lead to further dialogs, and that has no action of its own. */
export function ListDialog({ title, variant, onClose, children }: ListDialogProps) {
  const id = useId()
  return (
    <Dialog variant={variant} isOpen onClose={onClose} aria-labelledby={id}>
      <ModalHeader title={title} labelId={id} />
      <ModalBody>{children}</ModalBody>
      <ModalFooter>
        <Button variant="link" onClick={onClose}>
          {t`Close`}
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
