'use client'

import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { type ReactNode, useEffect, useState } from 'react'
import { ActionDialog } from '../../../../components/dialogs/action-dialog.tsx'
import { onReauthenticated, openReauthentication, type PopupPurpose } from './reauthentication-window.ts'
import { useProviderLabel } from './use-provider-label.ts'

interface ProviderDialogProps {
  title: string
  purpose: PopupPurpose
  onDone: () => void
  onClose: () => void
  children: ReactNode
}

/** Opens the identity provider in a pop-up window, and waits for the result. */
export function ProviderDialog({ title, purpose, onDone, onClose, children }: ProviderDialogProps) {
  const provider = useProviderLabel() ?? t`single sign-on`
  const [popup, setPopup] = useState<'opened' | 'blocked' | null>(null)
  useEffect(() => onReauthenticated(onDone), [onDone])
  return (
    <ActionDialog
      title={title}
      confirm={t`Sign in with ${provider}`}
      isPending={false}
      error={null}
      onSubmit={(event) => {
        event.preventDefault()
        setPopup(openReauthentication(purpose) ? 'opened' : 'blocked')
      }}
      onClose={onClose}
    >
      {children}
      {popup !== null && (
        <Alert
          variant={popup === 'opened' ? 'info' : 'warning'}
          isInline
          role="status"
          component="p"
          title={
            popup === 'opened'
              ? t`Finish signing in in the new window.`
              : t`The browser blocked the sign-in window. Allow pop-ups for this site and try again.`
          }
        />
      )}
    </ActionDialog>
  )
}
