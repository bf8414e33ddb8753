'use client'
import type { ChannelMembership } from '@holdfast/api/contract/channels'
import { containing } from '@holdfast/api/contract/fold-text'
import { addMembersRefusal, memberChangeRefusal } from '@holdfast/api/contract/permissions/channels'
import { mayDisconnect } from '@holdfast/api/contract/permissions/sources'
import { plural, t } from '@lingui/core/macro'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { UserPlusIcon } from '@patternfly/react-icons/dist/esm/icons/user-plus-icon'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { lazy, useState } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Tag } from '../../../components/chat/tag.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { PresenceDot } from '../../../live/channels/channel-looks.tsx'
import { isPaged, useMemberPage } from '../../../live/channels/member-pages.ts'
import { AuthorDisc } from '../../../live/people/author.tsx'
import { usePresence } from '../../../live/presence/use-presence.ts'
import { useUser } from '../../../session/use-permissions.ts'
import { AuthorName } from '../../identity/profile/author-name.tsx'
import { managersFirst, roleTag } from '../channels/member-roles.ts'
import { ActionRow } from './action-row.tsx'
import css from './channel.module.css'
import { askToRemove, MemberMenu } from './member-menu.tsx'

const AddDialog = lazy(async () => ({
  default: (await import('../channels/channel-add-members.tsx')).ChannelAddMembers,
}))

/** From this many members on, the list can be searched. */
const searchFrom = 12
/** Further members are found by searching. */
const maxShown = 200

interface MembersProps {
  detail: ChannelMembership
  mayManage: boolean
}

const MemberPresence = ({ id }: { id: string }) => <PresenceDot state={usePresence(id)} />

export function MembersTab({ detail }: Pick<MembersProps, 'detail'>) {
  const user = useUser()
  const mayManage = memberChangeRefusal(user, detail) === null
  const [text, setText] = useState('')
  const typed = text.trim().replace(/^@/, '')
  const isWanted = containing(typed)
  const query = useMemberPage(detail, typed, { offset: 0, limit: maxShown })
  const page = isPaged(detail) ? query.data : undefined
  const loaded = new Map([...detail.members, ...(page?.rows ?? [])].map((member) => [member.id, member]))
  const found = [...loaded.values()]
    .filter(({ name, displayName }) => isWanted(`${displayName} ${name}`))
    .sort((a, b) => managersFirst(a, b) || a.displayName.localeCompare(b.displayName))
  const total = page?.total ?? (isPaged(detail) ? detail.memberCount : found.length)
  const hidden = total - maxShown
  return (
    <>
      {(detail.memberCount >= searchFrom || text !== '') && (
        <input
          type="search"
          className={css.search}
          aria-label={t`Search members`}
          placeholder={t`Search members`}
          value={text}
          onChange={({ target }) => setText(target.value)}
        />
      )}
      {addMembersRefusal(user, detail) === null && (
        <ActionRow
          icon={<UserPlusIcon />}
          onClick={() => showDialog((close) => <AddDialog channel={detail} onClose={close} />)}
        >
          {t`Add people or groups`}
        </ActionRow>
      )}
      {detail.groups.length > 0 && typed === '' && <Groups detail={detail} mayManage={mayManage} />}
      <ul aria-label={t`Members`} className={css.list}>
        {found.slice(0, maxShown).map((member) => (
          <li key={member.id}>
            <span className={css.avatar}>
              <AuthorDisc author={member} />
              {!member.isProgram && (
                <span className={css.presence}>
                  <MemberPresence id={member.id} />
                </span>
              )}
            </span>
            <div className={css.text}>
              <div className={css.person}>
                <AuthorName author={member} />
              </div>
              {member.isProgram && <small>{t`Source or program`}</small>}
              {member.isSuspended && <small>{t`Suspended`}</small>}
              {member.via !== null && <small>{t`Through the group ${{ group: member.via }}`}</small>}
              {mayManage && member.source === 'equipment' && !mayDisconnect(user, member) && (
                <small>{t`Only an administrator can disconnect it.`}</small>
              )}
              {member.isUnassigned && (
                <small>{t`Does not use this channel until an owner or security officer adds it.`}</small>
              )}
            </div>
            {roleTag(member) && <Tag>{roleTag(member)}</Tag>}
            {mayManage && <MemberMenu detail={detail} member={member} />}
          </li>
        ))}
      </ul>
      {query.isError && <FailureAlert error={query.error} onRetry={() => void query.refetch()} />}
      {total === 0 && <p className={css.note}>{t`No people match “${text}”`}</p>}
      {hidden > 0 && (
        <p className={css.note}>
          {plural(hidden, { one: 'Search to find # more member.', other: 'Search to find # more members.' })}
        </p>
      )}
    </>
  )
}

function Groups({ detail, mayManage }: MembersProps) {
  const user = useUser()
  return (
    <div className={css.groups}>
      <ul aria-label={t`Groups`} className={css.list}>
        {detail.groups.map(({ id, name, source }) => (
          <li key={id}>
            <span className={css.icon}>
              <UsersIcon />
            </span>
            <span className={css.text}>
              <bdi>{name}</bdi>
            </span>
            {mayManage && mayDisconnect(user, { source }) && (
              <IconButton
                label={t`Remove the group ${name}`}
                icon={<TimesIcon />}
                onClick={() => askToRemove(detail, { kind: 'groups', id, name })}
              />
            )}
          </li>
        ))}
      </ul>
      <p
        className={css.note}
      >{t`Everyone in these groups is a member. To remove one of them, staff must remove that person from the group.`}</p>
    </div>
  )
}
