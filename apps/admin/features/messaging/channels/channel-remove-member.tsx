'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { t } from '@lingui/core/macro'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { isPaged } from '../../../live/channels/member-pages.ts'

/** A person or a group that is about to be removed. */
export interface Removal {
  kind: 'members' | 'groups'
  id: string
  name: string
  isProgram?: true | undefined
}

interface RemoveProps {
  channel: ChannelMembership
  removal: Removal
  onClose: () => void
}

export function ChannelRemoveMember({
  channel,
  removal: { kind, id, name, isProgram },
  onClose,
}: RemoveProps) {
  const toasts = useToasts()
  const remove = async () => {
    const omitMembers = isPaged(channel)
    const after = await api.channels.removeMembers.mutate({ id: channel.id, [kind]: [id], omitMembers })
    const members =
      omitMembers && after.groups.length > 0
        ? (await api.channels.members.query({ id: channel.id, person: id })).rows
        : after.members
    const group = members.find((member) => member.id === id)?.via
    if (group)
      toasts.failure({
        code: 'conflict',
        retryAfterMs: null,
        title: t`${name} is still a member`,
        text: t`The group ${group} is in this channel.`,
      })
  }
  return (
    <ConfirmDialog
      isDanger
      title={
        kind === 'members'
          ? t`Remove ${name} from ${{ channel: channel.title }}?`
          : t`Remove the group ${name} from ${{ channel: channel.title }}?`
      }
      confirm={t`Remove`}
      run={remove}
      onClose={onClose}
    >
      {isProgram ? (
        <p>
          <strong>{t`This is a source or a program. Its alarms and messages for this channel will be dropped, and nobody here will be rung.`}</strong>
        </p>
      ) : (
        <>
          <p>
            {kind === 'members'
              ? t`They lose access to the channel immediately.`
              : t`People who are members only through this group lose access to the channel immediately.`}{' '}
            {channel.kind === 'open' && t`Anyone can join an open channel again.`}
          </p>
          <p>{t`Any duty shift in this channel that nobody else holds becomes a gap, in which alarms ring the whole channel.`}</p>
          <p>{t`Active faults that they have taken ring again for the other members.`}</p>
        </>
      )}
    </ConfirmDialog>
  )
}
