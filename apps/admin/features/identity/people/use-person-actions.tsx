'use client'

import type { PersonView } from '@holdfast/api/contract/people'
import { t } from '@lingui/core/macro'
import { useMutation } from '@tanstack/react-query'
import { type ComponentType, useState } from 'react'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'
import { useSession } from '../../../session/use-session.ts'
import { useLinkableProviders } from '../identities/providers.ts'
import { type PersonAction, personActions } from '../pickers/person-rules.ts'
import { LinkDialog, UnlinkDialog } from './identities/link-dialogs.tsx'
import { InvitationDialog } from './invitation/invitation-dialog.tsx'
import { type NewPassword, PasswordShown } from './password-shown.tsx'
import {
  EndSessionsDialog,
  EraseDialog,
  PasswordDialog,
  type PersonDialogProps,
  RenameDialog,
  ResetFactorsDialog,
  RoleDialog,
  SuspendDialog,
} from './person-dialogs.tsx'

const words: Record<PersonAction, string> = {
  update: t`Edit…`,
  setRole: t`Change role…`,
  setPassword: t`Set password…`,
  invite: t`Invitation…`,
  link: t`Link…`,
  unlink: t`Unlink…`,
  resetFactors: t`Reset second factor…`,
  endSessions: t`End all sessions…`,
  unlock: t`Unlock`,
  suspend: t`Suspend…`,
  resume: t`Resume`,
  erase: t`Erase…`,
}
const dangerous: ReadonlySet<PersonAction> = new Set(['suspend', 'erase'])

const dialogs: Partial<Record<PersonAction, ComponentType<PersonDialogProps>>> = {
  update: RenameDialog,
  setRole: RoleDialog,
  invite: ({ person, onClose }) => (
    <InvitationDialog
      person={{ ...person, password: null }}
      isLinked={person.providers.length > 0}
      onClose={onClose}
    />
  ),
  link: LinkDialog,
  unlink: UnlinkDialog,
  resetFactors: ResetFactorsDialog,
  endSessions: EndSessionsDialog,
  suspend: SuspendDialog,
  erase: EraseDialog,
}

export interface OfferedAction {
  key: PersonAction
  title: string
  isDanger: boolean
  onClick: () => void
}

/** The actions offered for a person, and the dialogs that they open. */
export function usePersonActions() {
  const session = useSession()
  const toasts = useToasts()
  const linkable = useLinkableProviders()
  const [open, setOpen] = useState<{ action: PersonAction; person: PersonView } | null>(null)
  const [made, setMade] = useState<NewPassword | null>(null)
  const report = (title: string) => ({
    onSuccess: async () => {
      toasts.success(title)
      await refreshPeople()
    },
    onError: (error: unknown) => toasts.failure(failureOf(error)),
  })
  const unlock = useMutation(trpc.people.unlock.mutationOptions(report(t`Account unlocked`)))
  const resume = useMutation(trpc.people.resume.mutationOptions(report(t`Account resumed`)))

  const actionsOf = (person: PersonView): OfferedAction[] =>
    personActions(session, person, linkable).map((key) => ({
      key,
      title: words[key],
      isDanger: dangerous.has(key),
      onClick: () => {
        if (key === 'unlock') unlock.mutate({ id: person.id })
        else if (key === 'resume') resume.mutate({ id: person.id })
        else setOpen({ action: key, person })
      },
    }))
  const close = () => setOpen(null)
  const Dialog = open === null ? undefined : dialogs[open.action]
  const dialog = (
    <>
      {open !== null && Dialog !== undefined && <Dialog person={open.person} onClose={close} />}
      {open?.action === 'setPassword' && (
        <PasswordDialog person={open.person} onClose={close} onMade={setMade} />
      )}
      {made !== null && <PasswordShown {...made} onClose={() => setMade(null)} />}
    </>
  )
  return { actionsOf, dialog, showPassword: setMade }
}
