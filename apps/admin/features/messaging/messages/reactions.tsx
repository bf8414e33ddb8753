'use client'
import { type Reaction, withReaction } from '@holdfast/api/contract/reactions'
import { plural, t } from '@lingui/core/macro'
import { type ComponentProps, useId, useState } from 'react'
import { Tooltip } from '../../../components/chat/tooltip.tsx'
import { formatList } from '../../../lib/format.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { type AnyMessage, useQueuedChanges } from './queued.tsx'
import css from './reactions.module.css'

/** People named in a reaction's tooltip. */
const namedPeople = 20
export const commonReactions = ['👍', '👎', '✅', '👀', '❤️', '😂', '🙏', '⚠️']

export interface ReactionsProps {
  entry: AnyMessage & { reactions?: Reaction[] | undefined }
  tabIndex: number
}

/** A message's stored and queued reactions, and the function that adds or removes the user's own; null where nobody may react. */
export function useReactions(message: ReactionsProps['entry']) {
  const { channel } = message
  const reactions = useQueuedChanges(message)
    .filter(({ kind }) => kind === 'reaction')
    .reduce(withReaction, message.reactions ?? [])
  const messaging = useMessaging()
  const me = useLive((state) => state.me?.id ?? '')
  const isArchived = useLive((state) => state.channels.get(channel)?.archived === true)
  const isMine = (emoji: string) => reactions.some((each) => each.emoji === emoji && each.people.includes(me))
  const toggle = (emoji: string) =>
    messaging.outbox.change(message, { t: 'react', emoji, ...(isMine(emoji) && { remove: true }) })
  return { reactions, isMine, toggle: isArchived ? null : toggle }
}

/** The reactions below a message. Selecting one adds or removes the user's own. */
export function ReactionBar({ entry, tabIndex }: ReactionsProps) {
  const { reactions, isMine, toggle } = useReactions(entry)
  if (reactions.length === 0) return null
  return (
    <ul className={css.bar} aria-label={t`Reactions`}>
      {reactions.map((reaction) => (
        <li key={reaction.emoji}>
          <ReactionButton
            reaction={reaction}
            tabIndex={tabIndex}
            aria-pressed={isMine(reaction.emoji)}
            aria-disabled={toggle === null}
            onClick={() => toggle?.(reaction.emoji)}
          />
        </li>
      ))}
    </ul>
  )
}

function ReactionButton({ reaction, ...rest }: { reaction: Reaction } & ComponentProps<'button'>) {
  const id = useId()
  const [anchor, setAnchor] = useState<HTMLElement | null>(null)
  const hide = () => setAnchor(null)
  return (
    <>
      <button
        type="button"
        aria-describedby={anchor ? id : undefined}
        onPointerEnter={({ pointerType, currentTarget }) =>
          pointerType !== 'touch' && setAnchor(currentTarget)
        }
        onPointerLeave={hide}
        onFocus={({ currentTarget }) => currentTarget.matches(':focus-visible') && setAnchor(currentTarget)}
        onBlur={hide}
        onKeyDown={({ key }) => key === 'Escape' && hide()}
        {...rest}
      >
        <span className={css.emoji}>{reaction.emoji}</span> {reaction.people.length}
      </button>
      {anchor && (
        <Tooltip id={id} anchor={anchor}>
          <People {...reaction} />
        </Tooltip>
      )}
    </>
  )
}

export function People({ people }: Reaction) {
  const authorOf = useAuthorOf()
  const names = people.slice(0, namedPeople).map((id) => authorOf(id).displayName)
  const more = people.length - names.length
  return formatList([...names, ...(more > 0 ? [plural(more, { one: '# other', other: '# others' })] : [])])
}
