'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { isManager } from '@holdfast/api/contract/permissions/facts'
import { mayRemoveMember } from '@holdfast/api/contract/permissions/sources'
import { t } from '@lingui/core/macro'
import { EllipsisVIcon } from '@patternfly/react-icons/dist/esm/icons/ellipsis-v-icon'
import { UserMinusIcon } from '@patternfly/react-icons/dist/esm/icons/user-minus-icon'
import { lazy } from 'react'
import { Confirm } from '../../../components/chat/confirm.tsx'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Menu, MenuGroup, MenuItem } from '../../../components/chat/menu.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { useUser } from '../../../session/use-permissions.ts'
import type { Removal } from '../channels/channel-remove-member.tsx'
import { type Member, roleChoices, roleWords } from '../channels/member-roles.ts'
import { refreshChannels } from '../channels/refresh.ts'

const RemoveDialog = lazy(async () => ({
  default: (await import('../channels/channel-remove-member.tsx')).ChannelRemoveMember,
}))

export const askToRemove = (channel: ChannelMembership, removal: Removal): void =>
  showDialog((close) => <RemoveDialog channel={channel} removal={removal} onClose={close} />)

export function MemberMenu({ detail, member }: { detail: ChannelMembership; member: Member }) {
  const { id, displayName: name } = member
  const toasts = useToasts()
  const user = useUser()
  const isSelf = user.id === id
  const roles = roleChoices(user, detail, member)
  const choose = (role: Member['role']) => {
    if (role === member.role) return
    const save = () =>
      api.channels.setMemberRole
        .mutate({ id: detail.id, person: id, role, omitMembers: true })
        .then(refreshChannels)
    if (isSelf && isManager(detail))
      showDialog((close) => (
        <Confirm
          title={t`Stop managing ${{ channel: detail.title }}?`}
          confirm={t`Change role`}
          run={save}
          onClose={close}
        >
          <p>{t`Only another manager or staff can make you a manager again.`}</p>
        </Confirm>
      ))
    else save().catch((error) => toasts.failure(failureOf(error)))
  }
  const label = t`Manage ${name}`
  return (
    <Menu
      label={label}
      trigger={(button) => <IconButton label={label} icon={<EllipsisVIcon />} {...button} />}
    >
      <MenuGroup label={t`Role of ${name}`}>
        {roles.map((role) => (
          <MenuItem key={role} isChecked={role === member.role} onSelect={() => choose(role)}>
            {roleWords[role]}
          </MenuItem>
        ))}
      </MenuGroup>
      {member.via === null && !isSelf && mayRemoveMember(user, member) && (
        <MenuItem
          icon={<UserMinusIcon />}
          onSelect={() => askToRemove(detail, { kind: 'members', id, name, isProgram: member.isProgram })}
        >{t`Remove from channel`}</MenuItem>
      )}
    </Menu>
  )
}
