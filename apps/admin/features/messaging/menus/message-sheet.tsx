'use client'
import { t } from '@lingui/core/macro'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { CopyIcon } from '@patternfly/react-icons/dist/esm/icons/copy-icon'
import { PlusIcon } from '@patternfly/react-icons/dist/esm/icons/plus-icon'
import { ReplyIcon } from '@patternfly/react-icons/dist/esm/icons/reply-icon'
import { useContext, useState } from 'react'
import { MenuItem, MenuList } from '../../../components/chat/menu.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { EmojiPicker } from '../../../live/emoji/emoji-picker.tsx'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useMessaging } from '../../../live/use-messaging.tsx'
import type { MessageMenuProps } from '../messages/message-actions.ts'
import { commonReactions, People, useReactions } from '../messages/reactions.tsx'
import { openThread, ThreadRoot } from '../messages/thread-links.tsx'
import { MessageMenuItems } from './message-menu.tsx'
import css from './message-sheet.module.css'

const quickReactions = 6

/** The reactions and actions of a message on a touch screen. */
export function MessageSheet({ onClose, ...props }: MessageMenuProps & { onClose: () => void }) {
  const { entry, mayReply, actions } = props
  const text = useEntryText(entry.body, entry)
  const messaging = useMessaging()
  const toasts = useToasts()
  const isInThread = useContext(ThreadRoot) !== null
  const { reactions, isMine, toggle } = useReactions(entry)
  const [isPicking, setIsPicking] = useState(false)
  const react = (emoji: string) => {
    toggle?.(emoji)
    onClose()
  }
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text)
      toasts.success(t`Text copied`)
    } catch {
      toasts.failure({
        code: 'forbidden',
        title: t`The browser did not allow copying`,
        text,
        retryAfterMs: null,
      })
    }
  }
  if (isPicking) return <EmojiPicker common={commonReactions} isChosen={isMine} onPick={react} />
  return (
    <>
      <p className={css.preview} dir="auto">
        {text}
      </p>
      {toggle !== null && (
        <fieldset className={css.reactions} aria-label={t`Common reactions`}>
          {commonReactions.slice(0, quickReactions).map((emoji) => (
            <button key={emoji} type="button" aria-pressed={isMine(emoji)} onClick={() => react(emoji)}>
              {emoji}
            </button>
          ))}
          <button type="button" aria-label={t`Add a reaction`} onClick={() => setIsPicking(true)}>
            <PlusIcon />
          </button>
        </fieldset>
      )}
      <MenuList label={t`More actions`} onClose={onClose}>
        {mayReply && (
          <MenuItem
            icon={<ReplyIcon className="pf-v6-m-mirror-inline-rtl" />}
            onSelect={() => actions.reply(entry)}
          >{t`Reply`}</MenuItem>
        )}
        {mayReply && !isInThread && (
          <MenuItem
            icon={<CommentsIcon />}
            onSelect={() => openThread(messaging.state, entry)}
          >{t`Reply in thread`}</MenuItem>
        )}
        <MenuItem icon={<CopyIcon />} onSelect={() => void copy()}>{t`Copy text`}</MenuItem>
        <MessageMenuItems {...props} />
      </MenuList>
      {reactions.length > 0 && (
        <ul className={css.people} aria-label={t`Reactions`}>
          {reactions.map((reaction) => (
            <li key={reaction.emoji}>
              {reaction.emoji} <People {...reaction} />
            </li>
          ))}
        </ul>
      )}
    </>
  )
}
