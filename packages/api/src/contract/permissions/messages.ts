/** Who may read, send, pin, edit and delete messages. */
import { msg } from '../node-text.ts'
import { isActive, isAppointedManager, isManager, type User, type UserChannel } from './facts.ts'
import { forbidden, type Refusal } from './refusal.ts'

/** `read` covers receipts and typing; `change` edits and deletes what was sent. */
export type ConversationAction = 'read' | 'change' | 'send' | 'pin'

export const notMember: Refusal = { code: 'not-member', text: msg`You are not a member of this channel.` }
export const suspended: Refusal = { code: 'session-ended', text: msg`This account is suspended.` }
const archived: Refusal = {
  code: 'channel-archived',
  text: msg`This channel is archived; nothing can be sent to it.`,
}
const notPoster = forbidden(msg`Only posters and managers may write in an announcement channel.`)
const notPinning = forbidden(msg`Only managers may pin messages in an announcement channel.`)

export function conversationRefusal(
  action: ConversationAction,
  user: User,
  channel: UserChannel,
): Refusal | null {
  if (channel.myRole === undefined) return notMember
  if (action === 'read') return null
  if (!isActive(user)) return suspended
  if (channel.archived) return archived
  if (channel.kind !== 'announcement') return null
  if (action === 'send' && channel.myRole === 'member') return notPoster
  return action === 'pin' && !isManager(channel) ? notPinning : null
}

export interface MessageFacts {
  isOwn: boolean
  isAccessNotice?: boolean
  isClosedEscalation?: boolean
}

/** A stored notice of staff access may be a text message of the person who acted, instead of an entry of the kind `notice`. */
export const isAccessNotice = ({ id, body }: { id: string; body: string }): boolean =>
  /^added(-\d+){2,}$/.test(id) && /^(Joined by|By) the role .* reads from here on\.$/.test(body)

export function messageChangeRefusal(
  action: 'edit' | 'delete',
  user: User,
  channel: UserChannel,
  message: MessageFacts,
): Refusal | null {
  // Its author is a program, and a direct conversation has no manager. An owner need not be able to read it.
  const isDisposable = action === 'delete' && message.isClosedEscalation === true
  if (
    isDisposable &&
    (user.role === 'owner' ? isActive(user) : conversationRefusal('send', user, channel) === null)
  )
    return null
  const refusal = conversationRefusal('change', user, channel)
  if (refusal !== null) return refusal
  if (message.isAccessNotice) return forbidden(msg`A notice of staff access cannot be edited or deleted.`)
  if (message.isOwn) return null
  if (action === 'edit') return forbidden(msg`Only its author may edit a message.`)
  if (isAppointedManager(channel) || user.role === 'owner') return null
  return forbidden(
    channel.isSelfAppointed
      ? msg`You made yourself a manager by your role, so you cannot delete other people's messages. Ask another manager or an owner.`
      : msg`Only its author or a manager of the channel may delete a message.`,
  )
}
