'use client'

import { backupSigningKey } from '@holdfast/api/contract/backup-signing-key'
import type { BackupSettings } from '@holdfast/api/contract/backups'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Checkbox, Content, Flex, Title } from '@patternfly/react-core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { printAlone } from '../../../components/print/print-alone.ts'
import { PrintOrDownload } from '../../../components/print/print-or-download.tsx'
import { queryClient, trpc } from '../../../lib/api.ts'
import { nodeNow } from '../../../lib/clock.ts'

interface NewKey {
  secret: string
  recipient: string
  signingKey: string
  madeAt: number
}

/** Made in this browser: the node is told what encrypts and signs, and only after the secret is kept. */
async function makeKey(): Promise<NewKey> {
  const { generateX25519Identity, identityToRecipient } = await import('age-encryption')
  const secret = await generateX25519Identity()
  return {
    secret,
    recipient: await identityToRecipient(secret),
    signingKey: await backupSigningKey(secret),
    madeAt: nodeNow(),
  }
}

/** Shows the public half, and makes a new key. */
export function RecoveryKeyCard({ settings, mayChange }: { settings: BackupSettings; mayChange: boolean }) {
  const [isAsked, setIsAsked] = useState(false)
  const make = useMutation({ mutationFn: makeKey, gcTime: 0 })
  const { recipient } = settings
  if (make.data !== undefined) return <NewKeySheet made={make.data} settings={settings} onDone={make.reset} />
  return (
    <>
      <Content component="p">
        <Trans>
          Every backup is encrypted with this key. Keep the secret key on paper or on a USB stick: no node
          stores it, and backups cannot be restored without it.
        </Trans>
      </Content>
      {recipient !== null && <CopyableText text={recipient} label={t`public key`} isWrapped />}
      {recipient !== null && !settings.signed && (
        <Alert
          variant="warning"
          isInline
          title={t`Backups that use this key are not signed`}
          className="hf-gap-above"
        >
          <Trans>A forged backup cannot be detected. Create a new key to sign future backups.</Trans>
        </Alert>
      )}
      <FailureAlert error={make.error} />
      {mayChange ? (
        <Flex className="hf-gap-above">
          <BusyButton
            variant={recipient === null ? 'primary' : 'secondary'}
            onClick={() => (recipient === null ? make.mutate() : setIsAsked(true))}
            isBusy={make.isPending}
          >
            {recipient === null ? t`Create backup key` : t`Create new key`}
          </BusyButton>
        </Flex>
      ) : (
        recipient === null && (
          <Alert variant="info" isInline title={t`Only an owner can create the backup key.`} />
        )
      )}
      {isAsked && (
        <ConfirmDialog
          title={t`Create a new backup key?`}
          confirm={t`Create new key`}
          run={() => make.mutateAsync()}
          onClose={() => setIsAsked(false)}
        >
          <Trans>Existing backups still need the previous key. Keep both keys.</Trans>
        </ConfirmDialog>
      )}
    </>
  )
}

/** The secret, shown once; it becomes the facility's key when the person says that it is kept. */
function NewKeySheet({
  made,
  settings,
  onDone,
}: {
  made: NewKey
  settings: BackupSettings
  onDone: () => void
}) {
  const [isKept, setIsKept] = useState(false)
  // This key must not silently replace one that someone else has set meanwhile.
  const [opened] = useState(settings)
  const { version } = settings.recipient === opened.recipient ? settings : opened
  const state = useQuery(trpc.setup.state.queryOptions())
  const facility = state.data?.facility ?? ''
  const set = useMutation(
    trpc.backups.setKey.mutationOptions({
      onSuccess: async () => {
        await queryClient.invalidateQueries(trpc.backups.status.pathFilter())
        onDone()
      },
    }),
  )
  return (
    <div className="hf-kit">
      <Alert variant="warning" isInline title={t`This key is shown only once`}>
        <Trans>
          Print it or save it to a USB stick, and add it to your recovery kit. Keep a second copy in another
          place, away from the nodes. It cannot be shown again.
        </Trans>
      </Alert>
      <section ref={printAlone} className="hf-kit-sheet" aria-label={t`Backup key`}>
        <div className="hf-print-only">
          <Title headingLevel="h2">
            <Trans>Holdfast recovery kit: backup key</Trans>
          </Title>
          <p>{facility}</p>
        </div>
        <Title headingLevel="h2" size="md">
          <Trans>Secret key</Trans>
        </Title>
        <CopyableText text={made.secret} label={t`secret key`} isWrapped />
        <Title headingLevel="h2" size="md">
          <Trans>Public key</Trans>
        </Title>
        <CopyableText text={made.recipient} label={t`public key`} isWrapped />
      </section>
      <PrintOrDownload
        download={t`Download key file`}
        file="holdfast-recovery.key"
        text={() => recoveryKeyText(made, facility, made.madeAt)}
      />
      <Checkbox
        id="recovery-key-kept"
        label={t`I have printed or saved the key`}
        isChecked={isKept}
        onChange={(_event, checked) => setIsKept(checked)}
      />
      <FailureAlert error={set.error} />
      <Flex gap={{ default: 'gapSm' }}>
        <BusyButton
          onClick={() => set.mutate({ version, recipient: made.recipient, signingKey: made.signingKey })}
          isDisabled={!isKept}
          isBusy={set.isPending}
        >
          <Trans>Use this key</Trans>
        </BusyButton>
        <Button variant="link" onClick={onDone} isDisabled={set.isPending}>
          <Trans>Discard key</Trans>
        </Button>
      </Flex>
    </div>
  )
}
