'use client'

import { generatePassword } from '@holdfast/api/client/made-password'
import { type PersonView, personUpdate, setPassword, setRoleInput } from '@holdfast/api/contract/people'
import { needsApprovalToReset } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useSession } from '../../../session/use-session.ts'
import { LapsingResources } from '../ownership/lapsing-resources.tsx'
import { RoleField } from '../pickers/role-field.tsx'
import { PasswordChoiceField } from './password-choice-field.tsx'
import type { NewPassword } from './password-shown.tsx'

export interface PersonDialogProps {
  person: PersonView
  onClose: () => void
}

export function RenameDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  const { id, displayName } = person
  const form = useSchemaForm({
    schema: personUpdate,
    values: { id, displayName },
    send: async (changed) => {
      const saved = await api.people.update.mutate(changed)
      onClose()
      toasts.success(t`${{ name: saved.displayName }} saved`)
    },
  })
  return (
    <FormDialog form={form} title={t`Edit ${{ name: displayName }}`} confirm={t`Save`} onClose={onClose}>
      <TextField
        field={form.field('displayName')}
        label={t`Display name`}
        help={t`The login name ${{ name: person.name }} does not change.`}
        isRequired
        autoFocus
      />
      {person.providers.length > 0 && (
        <p>{t`The identity provider replaces the display name at the next sign-in or sync.`}</p>
      )}
    </FormDialog>
  )
}

export function RoleDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  const { id, role } = person
  const form = useSchemaForm({
    schema: setRoleInput,
    values: { id, role },
    send: async (changed) => {
      const saved = await api.people.setRole.mutate(changed)
      onClose()
      toasts.success(t`Role of ${{ name: saved.displayName }} changed to ${{ role: roleTitles[saved.role] }}`)
    },
  })
  const chosenRole = form.watch('role')
  return (
    <FormDialog
      form={form}
      title={t`Role of ${{ name: person.displayName }}`}
      confirm={t`Change role`}
      isReady={form.isChanged}
      onClose={onClose}
    >
      <RoleField field={form.field('role')} />
      <LapsingResources people={[person]} role={chosenRole} />
      {person.providers.length > 0 && (
        <p>{t`A group mapping can change this role at the next sign-in or sync. A linked account cannot be an owner.`}</p>
      )}
    </FormDialog>
  )
}

const passwordSchema = setPassword.extend({ password: setPassword.shape.password.nullable() })

interface PasswordDialogProps extends PersonDialogProps {
  onMade: (made: NewPassword) => void
}

export function PasswordDialog({ person, onClose, onMade }: PasswordDialogProps) {
  const toasts = useToasts()
  const { id, name, displayName, kind } = person
  const form = useSchemaForm({
    schema: passwordSchema,
    values: { id, password: null },
    refusals: { 'weak-password': 'password' },
    send: async ({ password: typed, ...rest }) => {
      const password = typed ?? generatePassword()
      await api.people.setPassword.mutate({ ...rest, password })
      onClose()
      onMade({ person: { ...person, mustChange: true }, password, isGenerated: typed === null })
      toasts.success(t`Password set for ${displayName}`)
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`New password for ${displayName}`}
      confirm={t`Set password`}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>All sessions will end, and the previous password will stop working.</Trans>{' '}
        {kind === 'person' &&
          t`The person must choose a new password at next sign-in. Older messages stay hidden until they sign in on a previously approved device, or someone else confirms their identity.`}
      </Content>
      <PasswordChoiceField field={form.field('password')} unlike={[name, displayName]} />
    </FormDialog>
  )
}

export function SuspendDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  return (
    <ConfirmDialog
      isDanger
      title={t`Suspend ${{ name: person.displayName }}?`}
      confirm={t`Suspend`}
      run={async () => {
        await api.people.suspend.mutate({ id: person.id })
        toasts.success(t`${{ name: person.displayName }} suspended`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          All sessions end within 1 second, and sign-in is blocked. Messages and memberships are kept. You can
          resume the account at any time.
        </Trans>
      </Content>
      <LapsingResources people={[person]} />
    </ConfirmDialog>
  )
}

export function ResetFactorsDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  const { personId, role } = useSession()
  const isOwnRequest = person.factorResetBy === personId
  const mustAsk = needsApprovalToReset(role) && (person.factorResetBy === null || isOwnRequest)
  return (
    <ConfirmDialog
      isDanger={!mustAsk}
      title={t`Reset the second factor for ${{ name: person.displayName }}?`}
      confirm={mustAsk ? t`Request approval` : t`Reset`}
      isReady={!(mustAsk && isOwnRequest)}
      run={async () => {
        const { isDone } = await api.people.resetFactors.mutate({ id: person.id })
        toasts.success(
          isDone
            ? t`Second factor reset for ${{ name: person.displayName }}`
            : t`Reset requested. A second person must approve it.`,
        )
      }}
      onClose={onClose}
    >
      <Content component="p">
        {t`Use this when someone has lost their phone, passkeys and recovery codes. Verify their identity first, because the password alone will be enough to sign in. All sessions will end, and ${{ name: person.displayName }} will be notified.`}
      </Content>
      <Content component="p">
        {mustAsk
          ? t`A second person must approve the reset in this dialog: another helpdesk user, a security officer or an owner.`
          : person.factorResetBy !== null && t`You are approving a reset that a helpdesk user requested.`}
      </Content>
    </ConfirmDialog>
  )
}

export function EndSessionsDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  return (
    <ConfirmDialog
      title={t`End all sessions for ${{ name: person.displayName }}?`}
      confirm={t`End all sessions`}
      run={async () => {
        await api.people.endSessions.mutate({ id: person.id })
        toasts.success(t`${{ name: person.displayName }} is signed out everywhere`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Every browser, terminal and device is signed out within 1 second and must sign in again.
        </Trans>
      </Content>
    </ConfirmDialog>
  )
}

export function EraseDialog({ person, onClose }: PersonDialogProps) {
  const toasts = useToasts()
  return (
    <ConfirmDialog
      isDanger
      title={t`Permanently erase ${{ name: person.displayName }}?`}
      confirm={t`Erase`}
      typed={person.name}
      run={async () => {
        await api.people.erase.mutate({ id: person.id })
        toasts.success(t`${{ name: person.displayName }} erased`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          The person’s name, password, sessions, devices, memberships and sent files, including file names,
          are permanently deleted. Their messages remain, without their name. To block access temporarily,
          suspend the account instead.
        </Trans>
      </Content>
      <LapsingResources people={[person]} />
    </ConfirmDialog>
  )
}
