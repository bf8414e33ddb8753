'use client'
import type { Entry } from '@holdfast/api/contract/frames'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { ArrowDownIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-down-icon'
import { ArrowUpIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-up-icon'
import {
  type KeyboardEvent,
  memo,
  useCallback,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react'
import { nodeNow } from '../../lib/clock.ts'
import { useAlarms } from './alarms/use-alarms.ts'
import { type Conversation, hasOlder, reachesHead } from './conversation.ts'
import { unreadText, type WaitingMessage as Waiting } from './live-state.ts'
import { Message } from './message.tsx'
import type { MessageActions } from './message-actions.ts'
import css from './messages.module.css'
import { PendingMessage, WaitingMessage } from './pending-message.tsx'
import type { MemberMark } from './receipts.ts'
import type { PendingSend } from './sends.ts'
import { closesGroup, timeline } from './timeline.ts'
import { TextButton } from './ui/text-button.tsx'
import { useUrgentOpening } from './urgent/use-urgent-opening.ts'
import { useAnchoredScroll } from './use-anchored-scroll.ts'
import { useAuthorOf } from './use-authors.tsx'
import { dayTitle } from './when.ts'

export interface TimelineHandlers {
  onOlder: () => void
  onNewer: () => void
  onNewest: () => void
  /** The sequences of what is on the screen now. */
  onShown: (shown: number[]) => void
  /** Goes back to the first unread message. */
  onFirstUnread: () => void
  onAllRead: () => void
  onRetry: (send: PendingSend) => void
  onDiscard: (id: string) => void
}

interface TimelineViewProps {
  channel: string
  /** Whether an urgent message in view counts as opened. */
  isAttended: boolean
  conversation: Conversation
  /** Own messages that are not known to be stored. */
  sends: readonly PendingSend[]
  /** Operations that are queued at this site. */
  waiting: readonly Waiting[]
  me: string
  marks: readonly MemberMark[]
  unreadAfter: number | null
  unread: number
  /** How far the person has read. */
  read: number
  /** The entry to show, from a search or a quotation. */
  jumpTo: number | null
  mayPost: boolean
  actions: Omit<MessageActions, 'activate'>
  handlers: TimelineHandlers
}

/** The talk of one channel. Arrow keys go from message to message; Tab reaches the buttons of the one that has focus. */
export const TimelineView = memo(function TimelineView(props: TimelineViewProps) {
  const { conversation, sends, waiting, me, jumpTo, actions, handlers } = props
  const authorOf = useAuthorOf()
  const [active, setActive] = useState<number | null>(null)
  const [isAtEnd, setIsAtEnd] = useState(true)
  /** The first message on the screen, as long as that shows the end. */
  const [endFrom, setEndFrom] = useState<number | null>(null)
  const isAtHead = reachesHead(conversation)
  const items = useMemo(
    () => timeline(conversation.entries, props.unreadAfter, me),
    [conversation.entries, props.unreadAfter, me],
  )
  const queued = waiting.filter(({ kind }) => kind === 'text')
  const unqueued = sends.filter(({ id }) => !queued.some((entry) => entry.id === id && entry.from === me))
  // An alarm's state arrives after its message, and changes the message's height.
  const alarms = useAlarms(({ all }) => all)
  const content = useMemo(() => [items, sends, waiting, alarms], [items, sends, waiting, alarms])
  const { scroller, onScroll, toEnd, toElement } = useAnchoredScroll({
    content,
    isAtHead,
    // A channel opens at its unread line, so that the person reads on where they stopped.
    beginAt: '[data-unread-line]',
    onNearTop: handlers.onOlder,
    onNearEnd: handlers.onNewer,
    onShown: (shown, isEnd) => {
      setIsAtEnd(isEnd)
      setEndFrom((isEnd && shown[0]) || null)
      handlers.onShown(shown)
    },
  })

  // What somebody sends they want to see, wherever they were reading.
  const newestSend = sends.at(-1)?.id
  const shownSend = useRef(newestSend)
  useLayoutEffect(() => {
    if (newestSend !== undefined && newestSend !== shownSend.current) toEnd()
    shownSend.current = newestSend
  }, [newestSend, toEnd])

  const shownJump = useRef<number | null>(null)
  useEffect(() => {
    if (jumpTo === null) shownJump.current = null
    if (jumpTo === null || shownJump.current === jumpTo) return
    const element = scroller.current?.querySelector<HTMLElement>(`[data-seq="${jumpTo}"]`)
    if (!element) return
    shownJump.current = jumpTo
    toElement(element)
    setActive(jumpTo)
    element.focus({ preventScroll: true })
  })

  const { channel, isAttended } = props
  useUrgentOpening({
    channel,
    scroller,
    content,
    isAtHead,
    isAttended,
    toElement,
    onNewest: handlers.onNewest,
  })

  const activate = useCallback((seq: number) => setActive(seq), [])
  const all = useMemo<MessageActions>(() => ({ ...actions, activate }), [actions, activate])
  const newest = items.findLast((item) => item.kind === 'message')
  const tabStop = active ?? (newest?.kind === 'message' ? newest.entry.seq : null)

  /** Of own messages, and for everybody of those that somebody marked as important. */
  const showsReceipts = ({ entry }: { entry: Entry }, index: number) =>
    entry.priority !== undefined ||
    (entry.from === me && (closesGroup(items, index) || tabStop === entry.seq))

  const onKeyDown = (event: KeyboardEvent<HTMLDivElement>) => {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key]
    const message = event.target instanceof Element ? event.target.closest('article') : null
    if (step === undefined || message === null || message !== event.target) return
    const messages = [...(scroller.current?.querySelectorAll<HTMLElement>('article[data-seq]') ?? [])]
    const next = messages[messages.indexOf(message) + step]
    if (next === undefined) return
    event.preventDefault()
    next.focus()
  }
  const onNewest = () => {
    handlers.onNewest()
    toEnd()
  }

  return (
    <div className={css.area}>
      {endFrom !== null && props.unread > 0 && props.read + 1 < endFrom && (
        <div className={css.above}>
          <TextButton onClick={handlers.onFirstUnread}>
            <ArrowUpIcon />
            {newMessagesAboveText(props.unread)}
          </TextButton>
          <TextButton onClick={handlers.onAllRead}>
            <Trans>Mark as read</Trans>
          </TextButton>
        </div>
      )}
      {/* biome-ignore lint/a11y/noStaticElementInteractions: arrow keys move between the focusable messages inside */}
      <div ref={scroller} className={css.scroller} onScroll={onScroll} onKeyDown={onKeyDown}>
        {conversation.isOffline &&
        (conversation.entries[0]?.seq ?? conversation.head + 1) > conversation.floor ? (
          <p className={css.notice}>{t`Earlier messages load when the connection is restored.`}</p>
        ) : hasOlder(conversation) ? (
          <div className={css.notice}>
            <span className="hf-spinner" role="progressbar" aria-label={t`Loading older messages`} />
          </div>
        ) : (
          <p className={css.notice}>
            {conversation.floor > 1
              ? t`Older messages are unavailable. They were deleted by the retention policy, or were sent before you joined or before someone else set your password.`
              : t`This is the start of the conversation.`}
          </p>
        )}
        {items.map((item, index) => {
          if (item.kind === 'day')
            return (
              <h3 key={item.key} className={css.day}>
                {dayTitle(item.at, nodeNow())}
              </h3>
            )
          if (item.kind === 'unread')
            return (
              <div key={item.key} className={css.unread} data-unread-line>
                <Trans>Unread</Trans>
              </div>
            )
          if (item.kind === 'notice')
            return (
              <p key={item.key} className={css.notice} data-seq={item.entry.seq} dir="auto">
                {item.entry.body}
              </p>
            )
          const { entry } = item
          const mine = entry.from === me
          return (
            <Message
              key={item.key}
              entry={entry}
              author={authorOf(entry.from)}
              opensGroup={item.opensGroup}
              mine={mine}
              active={tabStop === entry.seq}
              highlighted={jumpTo === entry.seq}
              marks={showsReceipts(item, index) ? props.marks : null}
              mayReply={props.mayPost}
              mayChange={mine && props.mayPost}
              actions={all}
            />
          )
        })}
        {queued.map((entry) => (
          <WaitingMessage
            key={`${entry.from} ${entry.id}`}
            entry={entry}
            author={authorOf(entry.from)}
            mine={entry.from === me}
            mayPost={props.mayPost}
            actions={all}
          />
        ))}
        {unqueued.map((send) => (
          <PendingMessage
            key={send.id}
            send={send}
            author={authorOf(me)}
            onRetry={() => handlers.onRetry(send)}
            onDiscard={() => handlers.onDiscard(send.id)}
          />
        ))}
      </div>
      {(!isAtEnd || !isAtHead) && (
        <div className={css.newest}>
          <TextButton data-unread={props.unread > 0} onClick={onNewest}>
            <ArrowDownIcon />
            {props.unread > 0 ? newMessagesText(props.unread) : t`Jump to latest`}
          </TextButton>
        </div>
      )}
    </div>
  )
})

function newMessagesText(unread: number): string {
  const count = unreadText(unread) ?? '0'
  return plural(unread, { one: `${count} new message`, other: `${count} new messages` })
}

function newMessagesAboveText(unread: number): string {
  const count = unreadText(unread) ?? '0'
  return plural(unread, { one: `${count} new message above`, other: `${count} new messages above` })
}
