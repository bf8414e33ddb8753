'use client'

import { clusterInvite, invitationMinutes } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content, StackItem } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../../components/busy-button.tsx'
import { CopyableText } from '../../../../components/copyable-text.tsx'
import { SecretDialog } from '../../../../components/dialogs/secret-dialog.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { useNow } from '../../../../components/hooks/use-now.ts'
import { useToasts } from '../../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { formatDuration } from '../../../../lib/format.ts'
import { doneBy, refreshCluster } from '../refresh.ts'
import { JoinBlocked, type JoinBlockedProps } from './join-blocked.tsx'

const lives = [
  { value: 15, label: t`15 minutes` },
  { value: 60, label: t`1 hour` },
  { value: 8 * 60, label: t`8 hours` },
  { value: 24 * 60, label: t`1 day` },
  { value: 7 * 24 * 60, label: t`7 days` },
] as const

type InvitationMade = Awaited<ReturnType<typeof api.cluster.invite.mutate>>

const command = 'holdfast cluster join --data DIR --node NAME'

/** Makes a code with which one node may join; for nodes that discovery cannot see, or that are joined by somebody else. */
export function InviteDialog({ view, onReplace, onClose }: JoinBlockedProps & { onClose: () => void }) {
  const [made, setMade] = useState<InvitationMade | null>(null)
  const form = useSchemaForm({
    schema: clusterInvite.required(),
    values: { minutes: invitationMinutes.usual },
    send: async (life) => {
      setMade(await api.cluster.invite.mutate(life))
      void refreshCluster()
    },
  })
  if (made !== null) return <Invitation made={made} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`Invite a node by code`}
      confirm={t`Create code`}
      variant="medium"
      onClose={onClose}
    >
      <JoinBlocked view={view} onReplace={onReplace} />
      <Content component="p">
        <Trans>
          The code can be used once, by 1 new node. Anyone who has it can add a machine to the cluster, so
          treat it like a password.
        </Trans>
      </Content>
      <SelectField field={form.field('minutes')} label={t`Valid for`} options={lives} />
    </FormDialog>
  )
}

/** The code, which is shown once. */
function Invitation({ made, onClose }: { made: InvitationMade; onClose: () => void }) {
  const toasts = useToasts()
  const revoke = useMutation(
    trpc.cluster.revokeInvitation.mutationOptions({
      onSuccess: async () => {
        onClose()
        toasts.success(t`Invitation revoked`, t`Its code is no longer valid.`)
        await refreshCluster()
      },
    }),
  )
  return (
    <SecretDialog
      title={t`Invite a node by code`}
      secret={made.code}
      what={t`code`}
      warning={
        <>
          <Expiry at={made.expiresAt} /> {doneBy(made.by)}
        </>
      }
      actions={
        <BusyButton
          variant="link"
          isDanger
          isBusy={revoke.isPending}
          onClick={() => revoke.mutate({ id: made.id })}
        >
          <Trans>Revoke</Trans>
        </BusyButton>
      }
      onClose={onClose}
    >
      <StackItem>
        <Content component="p">
          <Trans>
            Open the new node in a browser, choose “Join a facility” and paste the code. Or run this command
            on the new node while its service is stopped, and enter the code when prompted:
          </Trans>
        </Content>
        <CopyableText text={command} label={t`command`} isWrapped />
        <FailureAlert error={revoke.error} />
      </StackItem>
    </SecretDialog>
  )
}

/** Counts down to the end of a code. */
function Expiry({ at }: { at: number }) {
  const left = at - useNow()
  return (
    <span>
      {left > 0
        ? t`The code expires in ${{ duration: formatDuration(left) }}.`
        : t`The code has expired. Create a new one.`}
    </span>
  )
}
