'use client'
import { containing } from '@holdfast/api/contract/fold-text'
import { t } from '@lingui/core/macro'
import { useId, useState } from 'react'
import { isInputMethodKey } from '../../../components/chat/input-method.ts'
import { channelTitle, kindIcons } from '../../../live/channels/channel-looks.tsx'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import css from './forward-dialog.module.css'

const shownRecipients = 50

export interface Recipient {
  /** Of a channel, or of a person with whom there is no conversation yet. */
  id: string
  isPerson: boolean
  title: string
  /** A person's user name. */
  name: string
  kind: keyof typeof kindIcons
}

/** The conversations in which the user may post, then everybody else. */
function useRecipients(): Recipient[] {
  const channels = [...useLive((state) => state.channels).values()]
  const me = useLive((state) => state.me?.id)
  const { people } = useDirectory()
  const listed = new Set([me, ...channels.map(({ peer }) => peer?.id)])
  return [
    ...channels
      .filter(({ mayPost }) => mayPost)
      .map((channel) => ({
        ...{ id: channel.id, isPerson: false, kind: channel.kind },
        ...{ title: channelTitle(channel), name: channel.peer?.name ?? '' },
      })),
    ...people
      .filter(({ id, status, kind }) => status === 'active' && kind === 'person' && !listed.has(id))
      .map(({ id, displayName, name }) => ({
        id,
        isPerson: true,
        kind: 'direct' as const,
        title: displayName,
        name,
      })),
  ]
}

interface RecipientFieldProps {
  chosen: Recipient | null
  onChoose: (recipient: Recipient | null) => void
}

/** Enter in the search field chooses the first match. */
export function RecipientField({ chosen, onChoose }: RecipientFieldProps) {
  const group = useId()
  const [text, setText] = useState('')
  const isWanted = containing(text.trim().replace(/^[#@]/, ''))
  const matches = useRecipients()
    .filter(({ title, name }) => isWanted(`${title} ${name}`))
    .slice(0, shownRecipients)
  return (
    <div>
      <label className={css.field}>
        {t`Search for a channel or person`}
        <input
          type="text"
          dir="auto"
          autoComplete="off"
          value={text}
          onChange={({ target }) => {
            setText(target.value)
            // A recipient that the filter hides must not stay chosen.
            onChoose(null)
          }}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || chosen !== null || isInputMethodKey(event.nativeEvent)) return
            event.preventDefault()
            onChoose(matches[0] ?? null)
          }}
        />
      </label>
      <div role="radiogroup" aria-label={t`Recipient`} className={css.recipients}>
        {matches.map((recipient) => {
          const Icon = kindIcons[recipient.kind]
          return (
            <label key={recipient.id} data-chosen={chosen?.id === recipient.id}>
              <input
                type="radio"
                name={group}
                checked={chosen?.id === recipient.id}
                onChange={() => onChoose(recipient)}
              />
              <Icon />
              <bdi>{recipient.title}</bdi>{' '}
              {recipient.name !== '' && <small dir="auto">@{recipient.name}</small>}
            </label>
          )
        })}
        {matches.length === 0 && <p>{t`No channel or person matches.`}</p>}
      </div>
    </div>
  )
}
