'use client'
import { plural, t } from '@lingui/core/macro'
import { kindIcons } from '../../../live/channels/channel-looks.tsx'
import { AuthorDisc } from '../../../live/people/author.tsx'
import type { Destination } from './destinations.ts'
import css from './find.module.css'

function noteOf({ type, unread, isArchived }: Destination): string {
  if (type === 'open') return t`Join channel`
  if (type === 'person') return t`New conversation`
  if (unread > 0) return plural(unread, { one: '# unread', other: '# unread' })
  return isArchived ? t`Archived` : ''
}

/** The content of a row that leads to a conversation, a person or an open channel. */
export function DestinationRow({
  destination,
  hasNote = true,
}: {
  destination: Destination
  hasNote?: boolean
}) {
  const { kind, person, title, unread } = destination
  const Icon = kindIcons[kind]
  return (
    <>
      <span className={css.icon}>{person ? <AuthorDisc author={person} small /> : <Icon />}</span>
      <span className={css.name} data-unread={hasNote && unread > 0}>
        <bdi>{title}</bdi> {person && <bdi className={css.note}>@{person.name}</bdi>}
      </span>
      {hasNote && <span className={css.note}>{noteOf(destination)}</span>}
    </>
  )
}
