'use client'

import { t } from '@lingui/core/macro'
import { Button, ClipboardCopy } from '@patternfly/react-core'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'

async function replaceKey(): Promise<void> {
  queryClient.setQueryData(['backupSshKey'], await api.backupTarget.replaceSshKey.mutate())
  await queryClient.invalidateQueries(trpc.backupTarget.status.pathFilter())
}

/** The facility's public SSH key, and its replacement. */
export function SshKey({ publicKey }: { publicKey: string }) {
  const mayReplace = useAllowed()('backupTarget.replaceSshKey')
  const [isConfirming, setConfirming] = useState(false)
  return (
    <div>
      <p className="hf-subtle">{t`Public SSH key of the facility`}</p>
      <ClipboardCopy
        key={publicKey}
        isReadOnly
        hoverTip={t`Copy`}
        clickTip={t`Copied`}
        textAriaLabel={t`Public SSH key of the facility`}
      >
        {publicKey}
      </ClipboardCopy>
      {mayReplace && (
        <Button variant="link" isInline onClick={() => setConfirming(true)}>{t`Replace SSH key…`}</Button>
      )}
      {isConfirming && (
        <ConfirmDialog
          title={t`Replace the SSH key?`}
          confirm={t`Replace SSH key`}
          isDanger
          run={replaceKey}
          onClose={() => setConfirming(false)}
        >
          {t`Copies that use the key fail until you replace it in the server’s authorized keys.`}
        </ConfirmDialog>
      )}
    </div>
  )
}
