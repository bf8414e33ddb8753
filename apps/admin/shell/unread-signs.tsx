'use client'
import { plural } from '@lingui/core/macro'
import { Badge, Button } from '@patternfly/react-core'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { confirmLeave } from '../components/dialogs/unsaved-changes.ts'
import { useRouter } from '../lib/failover/use-router.ts'
import { paths } from '../lib/paths.ts'
import { allUnread } from '../live/channels/counts.ts'
import { unreadText } from '../live/channels/unread.ts'
import { useLiveOr } from '../live/use-messaging.tsx'

const useUnread = () => {
  const unread = useLiveOr(0, allUnread)
  const text = unreadText(unread)
  const count = text ?? '0'
  return {
    text,
    noun: plural(unread, { one: 'unread message', other: 'unread messages' }),
    label: plural(unread, { one: `${count} unread message`, other: `${count} unread messages` }),
  }
}

/** How many messages are unread, beside the entry of the menu. */
export function UnreadBadge() {
  const { text, noun } = useUnread()
  return text === null ? null : <Badge screenReaderText={` ${noun}`}>{text}</Badge>
}

/** The same in the masthead, where the menu is folded away. */
export function UnreadButton() {
  const router = useRouter()
  const { text, label } = useUnread()
  if (text === null) return null
  return (
    <Button
      variant="plain"
      className="hf-unread"
      icon={<CommentsIcon />}
      aria-label={label}
      onClick={() => confirmLeave(() => router.push(paths.messages()))}
    >
      {text}
    </Button>
  )
}
