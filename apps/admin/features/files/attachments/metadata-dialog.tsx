'use client'
import { plural, t } from '@lingui/core/macro'
import { Button, Content, ModalBody, ModalFooter } from '@patternfly/react-core'
import { useId } from 'react'
import { Dialog } from '../../../components/dialogs/dialog.tsx'

interface MetadataDialogProps {
  files: readonly File[]
  onAttach: () => void
  onClose: () => void
}

/** Asks about files whose metadata cannot be removed. The first button has the focus, so Enter and Escape both leave them out. */
export function MetadataDialog({ files, onAttach, onClose }: MetadataDialogProps) {
  const id = useId()
  const attach = () => {
    onClose()
    onAttach()
  }
  return (
    <Dialog
      title={t`Metadata cannot be removed`}
      titleIconVariant="warning"
      variant="small"
      onClose={onClose}
      aria-describedby={id}
    >
      <ModalBody id={id}>
        <Content>
          <p>
            {plural(files.length, {
              one: 'This file may show recipients where and when it was made, and by whom:',
              other: 'These files may show recipients where and when they were made, and by whom:',
            })}
          </p>
          <ul>
            {[...new Set(files.map(({ name }) => name))].map((name) => (
              <li key={name}>
                <bdi>{name}</bdi>
              </li>
            ))}
          </ul>
        </Content>
      </ModalBody>
      <ModalFooter className="hf-dialog-footer">
        <Button onClick={onClose}>{t`Do not attach`}</Button>
        <Button variant="secondary" onClick={attach}>{t`Attach with metadata`}</Button>
      </ModalFooter>
    </Dialog>
  )
}
