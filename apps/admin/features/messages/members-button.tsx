'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import { plural, t } from '@lingui/core/macro'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import { useState } from 'react'
import { PresenceDot } from './channel-looks.tsx'
import css from './messages.module.css'
import { IconButton } from './ui/icon-button.tsx'
import { Popup } from './ui/popup.tsx'
import { Tag } from './ui/tag.tsx'
import { useLive } from './use-messaging.tsx'

/** From so many on, the list can be searched. */
const searchFrom = 12
const roleWords = { member: '', poster: t`Poster`, manager: t`Manager` }

function Members({ members }: { members: ChannelDetail['members'] }) {
  const presence = useLive((state) => state.presence)
  const [text, setText] = useState('')
  const wanted = text.trim().toLowerCase()
  const shown = members.filter(
    ({ name, displayName }) => name.includes(wanted) || displayName.toLowerCase().includes(wanted),
  )
  return (
    <div className={css.details}>
      <h2>{plural(members.length, { one: '# member', other: '# members' })}</h2>
      {members.length >= searchFrom && (
        <input
          aria-label={t`Search members`}
          placeholder={t`Name`}
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
      )}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it */}
      <ul className={css.members} tabIndex={0} aria-label={t`Members`}>
        {shown.map((member) => (
          <li key={member.id} className={css.member}>
            <PresenceDot state={presence.get(member.id)?.state ?? 'offline'} />
            <bdi title={member.name}>{member.displayName}</bdi>
            {member.role !== 'member' && <Tag>{roleWords[member.role]}</Tag>}
          </li>
        ))}
      </ul>
    </div>
  )
}

export function MembersButton({ detail: { members } }: { detail: ChannelDetail }) {
  const label = plural(members.length, { one: 'Show # member', other: 'Show # members' })
  return (
    <Popup
      label={t`Members`}
      trigger={(button) => (
        <IconButton label={label} icon={<UsersIcon />} {...button}>
          {members.length}
        </IconButton>
      )}
    >
      {() => <Members members={members} />}
    </Popup>
  )
}
