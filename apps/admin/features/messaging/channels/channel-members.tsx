'use client'

import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { memberRoles } from '@holdfast/api/contract/names'
import { addMembersRefusal, memberChangeRefusal } from '@holdfast/api/contract/permissions/channels'
import { mayDisconnect, mayGiveRole, mayRemoveMember } from '@holdfast/api/contract/permissions/sources'
import { maySpeakForServices } from '@holdfast/api/contract/policy'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  Content,
  FormSelect,
  FormSelectOption,
  Label,
  LabelGroup,
  Stack,
  StackItem,
  Title,
} from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { useToasts } from '../../../components/notice/toasts.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { useUser } from '../../../session/use-permissions.ts'
import { ChannelAddMembers } from './channel-add-members.tsx'
import { ChannelRemoveMember, type Removal } from './channel-remove-member.tsx'
import css from './channels.module.css'
import { type Member, roleWords } from './member-roles.ts'
import { MemberTable } from './member-table.tsx'
import { refreshChannels } from './refresh.ts'

/** Who is in a channel and as what, with what may be changed there. */
export function ChannelMembers({ channel }: { channel: ChannelMembership }) {
  const toasts = useToasts()
  const [isAdding, setIsAdding] = useState(false)
  const [removing, setRemoving] = useState<Removal | null>(null)
  const user = useUser()
  const mayChange = memberChangeRefusal(user, channel) === null
  const mayAdd = addMembersRefusal(user, channel) === null
  const setRole = useMutation(
    trpc.channels.setMemberRole.mutationOptions({
      onSuccess: refreshChannels,
      onError: (error) => toasts.failure(failureOf(error)),
    }),
  )
  const mayAssign = maySpeakForServices(user.role) && mayAdd
  const assign = useMutation(
    trpc.channels.addMembers.mutationOptions({
      onSuccess: refreshChannels,
      onError: (error) => toasts.failure(failureOf(error)),
    }),
  )
  const columns: Column<Member>[] = [
    {
      key: 'name',
      title: t`Person`,
      cell: (member) => (
        <>
          <span dir="auto" title={member.name}>
            {member.displayName}
          </span>
          {member.via !== null && (
            <Content component="small">
              <Trans>
                via <span dir="auto">{ph({ group: member.via })}</span>
              </Trans>
            </Content>
          )}
          {member.isUnassigned && (
            <Content component="small">
              <Trans>Does not use this channel until an owner or security officer adds it.</Trans>{' '}
              {mayAssign && (
                <Button
                  variant="link"
                  isInline
                  isDisabled={assign.isPending}
                  onClick={() => assign.mutate({ id: channel.id, members: [member.id], omitMembers: true })}
                >
                  <Trans>Assign</Trans>
                </Button>
              )}
            </Content>
          )}
        </>
      ),
      modifier: 'breakWord',
    },
    {
      key: 'role',
      title: t`Role`,
      cell: (member) => (
        <FormSelect
          className={css.role}
          aria-label={t`Role of ${{ name: member.displayName }}`}
          value={member.role}
          isDisabled={!mayChange || setRole.isPending}
          onChange={(_event, role) =>
            setRole.mutate({
              id: channel.id,
              person: member.id,
              role: role as Member['role'],
              omitMembers: true,
            })
          }
        >
          {memberRoles
            .filter((role) => role === member.role || mayGiveRole(user, channel, member, role))
            .map((role) => (
              <FormSelectOption key={role} value={role} label={roleWords[role]} />
            ))}
        </FormSelect>
      ),
    },
    {
      key: 'remove',
      title: t`Remove`,
      isTitleHidden: true,
      modifier: 'fitContent',
      cell: (member) =>
        member.via === null &&
        mayChange &&
        mayRemoveMember(user, member) && (
          <Button
            variant="plain"
            size="sm"
            icon={<TimesIcon />}
            aria-label={t`Remove ${{ name: member.displayName }}`}
            onClick={() =>
              setRemoving({
                kind: 'members',
                id: member.id,
                name: member.displayName,
                isProgram: member.isProgram,
              })
            }
          />
        ),
    },
  ]

  return (
    <Stack hasGutter>
      <Title headingLevel="h3" size="md">
        {plural({ count: channel.memberCount }, { one: '# member', other: '# members' })}
      </Title>
      {channel.groups.length > 0 && (
        <StackItem>
          <LabelGroup categoryName={t`Groups`} numLabels={12}>
            {channel.groups.map((group) => (
              <Label
                key={group.id}
                color="blue"
                textMaxWidth="12rem"
                {...(mayChange && mayDisconnect(user, group)
                  ? {
                      onClose: () => setRemoving({ kind: 'groups', ...group }),
                      closeBtnAriaLabel: t`Remove the group ${{ name: group.name }}`,
                    }
                  : {})}
              >
                {group.name}
              </Label>
            ))}
          </LabelGroup>
        </StackItem>
      )}
      {mayAdd && (
        <StackItem>
          <Button variant="secondary" size="sm" onClick={() => setIsAdding(true)}>
            <Trans>Add people or groups…</Trans>
          </Button>
        </StackItem>
      )}
      <MemberTable key={channel.id} channel={channel} columns={columns} />
      {isAdding && <ChannelAddMembers channel={channel} onClose={() => setIsAdding(false)} />}
      {removing !== null && (
        <ChannelRemoveMember channel={channel} removal={removing} onClose={() => setRemoving(null)} />
      )}
    </Stack>
  )
}
