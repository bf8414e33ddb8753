'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { leaveRefusal, topicRefusal } from '@holdfast/api/contract/permissions/channels'
import { isManager } from '@holdfast/api/contract/permissions/facts'
import { plural, t } from '@lingui/core/macro'
import { ArchiveIcon } from '@patternfly/react-icons/dist/esm/icons/archive-icon'
import { PencilAltIcon } from '@patternfly/react-icons/dist/esm/icons/pencil-alt-icon'
import { SignOutAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-out-alt-icon'
import { useMutation } from '@tanstack/react-query'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { formatDate, formatList } from '../../../lib/format.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { kindTexts } from '../../../live/channels/channel-looks.tsx'
import { useUser } from '../../../session/use-permissions.ts'
import { managersOf } from '../channels/member-roles.ts'
import { refreshChannels } from '../channels/refresh.ts'
import { ActionRow } from './action-row.tsx'
import css from './channel.module.css'
import { askToLeave } from './leave-item.tsx'

const TopicDialog = lazy(async () => ({ default: (await import('./topic-dialog.tsx')).TopicDialog }))
const ArchiveDialog = lazy(async () => ({
  default: (await import('../channels/channel-archive.tsx')).ChannelArchive,
}))

interface AboutProps {
  detail: ChannelMembership
}

export function AboutTab({ detail }: AboutProps) {
  const { kind, topic, retentionDays: days } = detail
  const managers = managersOf(detail)
  return (
    <>
      <dl className={css.facts}>
        {kind !== 'direct' && (
          <>
            <dt>{t`Topic`}</dt>
            <dd>
              <bdi>{topic || t`No topic`}</bdi>
            </dd>
          </>
        )}
        <dt>{kindTexts[kind].title}</dt>
        <dd>{kindTexts[kind].text}</dd>
        {managers.length > 0 && (
          <>
            <dt>{t`Managed by`}</dt>
            <dd>{formatList(managers.map(({ displayName }) => displayName))}</dd>
          </>
        )}
        <dt>{t`Message retention`}</dt>
        <dd>{days === null ? t`Forever` : plural(days, { one: '# day', other: '# days' })}</dd>
        <dt>{t`Created`}</dt>
        <dd>{formatDate(detail.createdAt)}</dd>
      </dl>
      {kind !== 'direct' && <Actions detail={detail} />}
    </>
  )
}

function Actions({ detail }: AboutProps) {
  const user = useUser()
  const self = detail.members.find(({ id }) => id === user.id)
  const unarchive = useMutation(trpc.channels.setArchived.mutationOptions({ onSuccess: refreshChannels }))
  const toggleArchived = () => {
    if (!detail.archived) showDialog((close) => <ArchiveDialog channel={detail} onClose={close} />)
    else if (!unarchive.isPending) unarchive.mutate({ id: detail.id, archived: false })
  }
  return (
    <div className={css.actions}>
      {topicRefusal(user, detail) === null && (
        <ActionRow
          icon={<PencilAltIcon />}
          onClick={() => showDialog((close) => <TopicDialog channel={detail} onClose={close} />)}
        >
          {t`Edit topic`}
        </ActionRow>
      )}
      {detail.mayArchive && (
        <ActionRow icon={<ArchiveIcon />} onClick={toggleArchived}>
          {detail.archived ? t`Unarchive channel` : t`Archive channel`}
        </ActionRow>
      )}
      <FailureAlert error={unarchive.error} />
      {self?.via && (
        <p
          className={css.note}
        >{t`You are in this channel through the group ${{ group: self.via }}, so you cannot leave it.`}</p>
      )}
      {leaveRefusal(detail, self) === null && (
        <ActionRow
          icon={<SignOutAltIcon />}
          onClick={() => askToLeave(detail, () => changeQuery(paths.messages()))}
        >
          {t`Leave this channel`}
        </ActionRow>
      )}
      {isManager(detail) && !detail.mayArchive && (
        <p className={css.note}>
          {detail.source === 'equipment' && !detail.archived
            ? t`This channel has equipment. Ask an owner or security officer to archive it.`
            : t`Ask an operator or owner to archive or unarchive this channel.`}
        </p>
      )}
    </div>
  )
}
