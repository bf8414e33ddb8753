'use client'

import { generatePassword } from '@holdfast/api/client/made-password'
import { type PersonView, personUpdate, setPassword, setRoleInput } from '@holdfast/api/contract/people'
import { needsApprovalToReset, roleTitles } from '@holdfast/api/contract/policy'
import { Content } from '@patternfly/react-core'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { TextField } from '../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { useToasts } from '../../components/toasts.tsx'
import { api } from '../../lib/api.ts'
import { useSession } from '../session/use-session.ts'
import { PasswordChoiceField } from './password-choice-field.tsx'
import { refreshPeople } from './refresh.ts'
import { RoleField } from './role-field.tsx'

export interface PersonDialogProps {
  person: PersonView
  onClose: () => void
}

/** Says what was done, and loads again what shows it. */
function useDone() {
  const toasts = useToasts()
  return (title: string) => {
    toasts.success(title)
    void refreshPeople()
  }
}

export function RenameDialog({ person, onClose }: PersonDialogProps) {
  const done = useDone()
  const { id, displayName } = person
  const form = useSchemaForm({
    schema: personUpdate,
    values: { id, displayName },
    send: async (changed) => {
      const saved = await api.people.update.mutate(changed)
      onClose()
      done(`${saved.displayName} is saved`)
    },
  })
  return (
    <FormDialog form={form} title={`Edit ${displayName}`} confirm="Save" onClose={onClose}>
      <TextField
        field={form.field('displayName')}
        label="Display name"
        help={`Signs in as ${person.name}, which stays.`}
        isRequired
        autoFocus
      />
    </FormDialog>
  )
}

export function RoleDialog({ person, onClose }: PersonDialogProps) {
  const done = useDone()
  const { id, role } = person
  const form = useSchemaForm({
    schema: setRoleInput,
    values: { id, role },
    send: async (changed) => {
      const saved = await api.people.setRole.mutate(changed)
      onClose()
      done(`${saved.displayName} is ${roleTitles[saved.role].toLowerCase()} now`)
    },
  })
  return (
    <FormDialog
      form={form}
      title={`Role of ${person.displayName}`}
      confirm="Change the role"
      isReady={form.isChanged}
      onClose={onClose}
    >
      <RoleField field={form.field('role')} />
    </FormDialog>
  )
}

const passwordSchema = setPassword.extend({ password: setPassword.shape.password.nullable() })

interface PasswordDialogProps extends PersonDialogProps {
  onMade: (name: string, password: string) => void
}

export function PasswordDialog({ person, onClose, onMade }: PasswordDialogProps) {
  const done = useDone()
  const { id, name, displayName, kind } = person
  const form = useSchemaForm({
    schema: passwordSchema,
    values: { id, password: null },
    refusals: { 'weak-password': 'password' },
    send: async ({ password: typed, ...rest }) => {
      const password = typed ?? generatePassword()
      await api.people.setPassword.mutate({ ...rest, password })
      onClose()
      if (typed === null) onMade(name, password)
      done(`${displayName} has a new password`)
    },
  })
  return (
    <FormDialog
      form={form}
      title={`New password for ${displayName}`}
      confirm="Set the password"
      onClose={onClose}
    >
      <Content component="p">
        All sessions end, and the old password is of no use any more.
        {kind === 'person' &&
          ' Another one has to be chosen at the next sign-in. Older messages are closed to the account until the person signs in on a device they had before, or somebody else confirms that it is them.'}
      </Content>
      <PasswordChoiceField field={form.field('password')} unlike={[name, displayName]} />
    </FormDialog>
  )
}

export function SuspendDialog({ person, onClose }: PersonDialogProps) {
  const done = useDone()
  return (
    <ConfirmDialog
      isDanger
      title={`Suspend ${person.displayName}?`}
      confirm="Suspend"
      run={async () => {
        await api.people.suspend.mutate({ id: person.id })
        done(`${person.displayName} is suspended`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        All sessions are cut within a second and signing in is refused. Messages, groups and channels stay;
        you can resume the person at any time.
      </Content>
    </ConfirmDialog>
  )
}

export function ResetFactorsDialog({ person, onClose }: PersonDialogProps) {
  const done = useDone()
  const { personId, role } = useSession()
  const isOwnRequest = person.factorResetBy === personId
  const mustAsk = needsApprovalToReset(role) && (person.factorResetBy === null || isOwnRequest)
  return (
    <ConfirmDialog
      isDanger={!mustAsk}
      title={`Reset the second factor of ${person.displayName}?`}
      confirm={mustAsk ? 'Ask for approval' : 'Reset'}
      isReady={!(mustAsk && isOwnRequest)}
      run={async () => {
        const { isDone } = await api.people.resetFactors.mutate({ id: person.id })
        done(
          isDone
            ? `${person.displayName} has no second factor any more`
            : 'Somebody else has to approve it now',
        )
      }}
      onClose={onClose}
    >
      <Content component="p">
        For somebody who lost phone, passkeys and recovery codes. Make sure who asks: with the password alone
        they can sign in afterwards. All sessions end, and {person.displayName} is told.
      </Content>
      <Content component="p">
        {mustAsk
          ? 'A second person has to approve it: another one of the helpdesk, a security officer or an owner opens this dialog as well.'
          : person.factorResetBy !== null && 'Somebody of the helpdesk asked for it; you approve it.'}
      </Content>
    </ConfirmDialog>
  )
}

export function EndSessionsDialog({ person, onClose }: PersonDialogProps) {
  const done = useDone()
  return (
    <ConfirmDialog
      title={`End all sessions of ${person.displayName}?`}
      confirm="End all sessions"
      run={async () => {
        await api.people.endSessions.mutate({ id: person.id })
        done(`${person.displayName} is signed out everywhere`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        Every browser, terminal and device is signed out within a second and has to sign in again.
      </Content>
    </ConfirmDialog>
  )
}

export function EraseDialog({ person, onClose }: PersonDialogProps) {
  const done = useDone()
  return (
    <ConfirmDialog
      isDanger
      title={`Erase ${person.displayName} for good?`}
      confirm="Erase"
      typed={person.name}
      run={async () => {
        await api.people.erase.mutate({ id: person.id })
        done(`${person.displayName} is erased`)
      }}
      onClose={onClose}
    >
      <Content component="p">
        Name, password, sessions, devices, memberships and sent files, with their names, are removed and
        cannot be brought back. What the person wrote stays, without the name. To keep somebody out for a
        while, suspend instead.
      </Content>
    </ConfirmDialog>
  )
}
