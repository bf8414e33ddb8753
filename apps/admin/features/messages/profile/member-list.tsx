'use client'
import type { ChannelDetail } from '@holdfast/api/contract/channels'
import { plural, t } from '@lingui/core/macro'
import { TextInput } from '@patternfly/react-core'
import { useState } from 'react'
import { AuthorDisc } from '../author.tsx'
import { PresenceDot } from '../channel-looks.tsx'
import { useLive } from '../use-messaging.tsx'
import { AuthorName } from './author-name.tsx'
import css from './profile.module.css'

/** From this many members on, the list can be searched. */
const searchFrom = 12
/** Further members are found by searching. */
const maxShown = 200
const roleWords = { member: '', poster: t`Poster`, manager: t`Manager` }

export function MemberList({ members }: { members: ChannelDetail['members'] }) {
  const presence = useLive((state) => state.presence)
  const [text, setText] = useState('')
  const wanted = text.trim().toLowerCase()
  const found = members.filter(
    ({ name, displayName }) => name.includes(wanted) || displayName.toLowerCase().includes(wanted),
  )
  const hidden = found.length - maxShown
  return (
    <div className={css.members}>
      <strong>{plural(members.length, { one: '# member', other: '# members' })}</strong>
      {members.length >= searchFrom && (
        <TextInput
          type="search"
          aria-label={t`Search members`}
          placeholder={t`Name`}
          value={text}
          onChange={(_event, value) => setText(value)}
        />
      )}
      <ul aria-label={t`Members`}>
        {found.slice(0, maxShown).map((member) => (
          <li key={member.id}>
            <PresenceDot state={presence.get(member.id)?.state ?? 'offline'} />
            <AuthorDisc author={member} small />
            <AuthorName author={member} />
            <span className={css.subtle}>{roleWords[member.role]}</span>
          </li>
        ))}
      </ul>
      {hidden > 0 && (
        <span className={css.subtle}>
          {plural(hidden, { one: 'Search to find # more member.', other: 'Search to find # more members.' })}
        </span>
      )}
    </div>
  )
}
