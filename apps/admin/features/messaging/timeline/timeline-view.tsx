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
import css from '../../../components/chat/messages.module.css'
import { useRepeatedJumps } from '../../../components/chat/panel-address.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import { type Conversation, hasOlder } from '../../../live/channels/conversation.ts'
import type { ChannelReceipts } from '../../../live/channels/receipts.ts'
import { isQueuedInThread } from '../../../live/channels/reply-counts.ts'
import { unreadText } from '../../../live/channels/unread.ts'
import type { WaitingMessage as Waiting } from '../../../live/live-state.ts'
import type { Author } from '../../../live/people/author.tsx'
import { EntryText } from '../../../live/use-entry-text.ts'
import type { MessageActions } from '../messages/message-actions.ts'
import { closesGroup, timeline } from '../messages/timeline.ts'
import { dayTitle, noticeTime } from '../messages/when.ts'
import { useAlarmSlots } from '../slots/alarm-slots.ts'
import { useUrgent } from '../urgent/use-urgent.ts'
import { useUrgentOpening } from '../urgent/use-urgent-opening.ts'
import { Message } from './message.tsx'
import { WaitingMessage } from './pending-message.tsx'
import bars from './timeline-bars.module.css'
import { useAnchoredScroll } from './use-anchored-scroll.ts'
import { useRenderedRows } from './use-rendered-rows.ts'

export interface TimelineHandlers {
  onOlder: () => void
  onNewer: () => void
  onNewest: () => void
  /** The sequences of what is on the screen now. */
  onShown: (shown: number[], isAtEnd: boolean) => void
  /** Goes back to the first unread message. */
  onFirstUnread: () => void
  onAllRead: () => void
}

interface TimelineViewProps {
  channel: string
  /** Whether an urgent message in view counts as opened. */
  isAttended: boolean
  conversation: Conversation
  /** Operations that are queued in the outbox or at this site. */
  waiting: readonly Waiting[]
  me: string
  authorOf: (id: string) => Author
  receipts: ChannelReceipts
  unreadAfter: number | null
  unread: number
  /** The number of new messages that the user skipped on the way to the end. */
  skipped: number
  /** Whether connecting has failed. */
  isDisconnected: boolean
  /** The entry to show, from a search or a quotation. */
  jumpTo: number | null
  mayPost: boolean
  actions: Omit<MessageActions, 'activate'>
  handlers: TimelineHandlers
}

/** The talk of one channel. Arrow keys go from message to message; Tab reaches the buttons of the one that has focus. */
export const TimelineView = memo(function TimelineView(props: TimelineViewProps) {
  const { conversation, waiting, me, authorOf, jumpTo, actions, handlers } = props
  const [active, setActive] = useState<number | null>(null)
  const [isAtEnd, setIsAtEnd] = useState(true)
  const wasAtEnd = useRef(isAtEnd)
  const { channel, isAttended } = props
  const urgentSeq = useUrgent(({ requested }) => (requested?.channel === channel ? requested.seq : null))
  const jumpKey = `${jumpTo} ${useRepeatedJumps()}`
  const rendered = useRenderedRows({
    conversation,
    beginAt:
      props.unreadAfter !== null && props.unreadAfter + 1 >= (conversation.entries[0]?.seq ?? 0)
        ? props.unreadAfter + 1
        : null,
    jumpTo,
    jumpKey,
    requested: urgentSeq,
    onOlder: handlers.onOlder,
    onNewer: handlers.onNewer,
  })
  const { range, rowsAbove, isAtHead } = rendered
  const items = useMemo(
    () => timeline(conversation.entries, props.unreadAfter, me),
    [conversation.entries, props.unreadAfter, me],
  )
  const queued = waiting.filter((each) => each.kind === 'text' && !isQueuedInThread(each))
  const { ShelvedFault } = useAlarmSlots()
  // An alarm's state arrives after its message, and changes the message's height.
  const alarms = useAlarms(({ all }) => all)
  const content = useMemo(() => [items, range, waiting, alarms], [items, range, waiting, alarms])
  const { scroller, spacer, onScroll, toEnd, toElement } = useAnchoredScroll({
    content,
    isAtHead,
    // A channel opens at its unread line, so that the person reads on where they stopped.
    beginAt: '[data-unread-line]',
    rowsAbove,
    onView: (view) => {
      // React would call this component again even for the same value.
      if (view.isAtEnd !== wasAtEnd.current) setIsAtEnd(view.isAtEnd)
      wasAtEnd.current = view.isAtEnd
      rendered.follow(view, scroller.current)
      handlers.onShown(view.shown, view.isAtEnd)
    },
  })
  const { seekEnd } = rendered
  const showEnd = useCallback(() => {
    seekEnd()
    toEnd()
  }, [seekEnd, toEnd])
  const onNewest = useCallback(() => {
    handlers.onNewest()
    showEnd()
  }, [handlers, showEnd])

  // What somebody sends they want to see, wherever they were reading.
  const newestSend = queued.findLast(({ unsent }) => unsent)?.id
  const shownSend = useRef(newestSend)
  useLayoutEffect(() => {
    // With the focus on a message, the change came from elsewhere: from another tab, or from the outbox as it loads.
    const isInUse = scroller.current?.contains(document.activeElement)
    if (newestSend !== undefined && newestSend !== shownSend.current && !isInUse) {
      showEnd()
      // The keyboard then enters the timeline at its end too.
      setActive(null)
    }
    shownSend.current = newestSend
  }, [newestSend, showEnd, scroller])

  const shownJump = useRef<string | null>(null)
  useEffect(() => {
    if (jumpTo === null) shownJump.current = null
    if (jumpTo === null || shownJump.current === jumpKey) return
    const element = scroller.current?.querySelector<HTMLElement>(`[data-seq="${jumpTo}"]`)
    if (!element) return
    shownJump.current = jumpKey
    toElement(element)
    setActive(jumpTo)
    element.focus({ preventScroll: true })
  })

  useUrgentOpening({
    channel,
    scroller,
    content,
    isAtHead,
    isAttended,
    toElement,
    onNewest,
  })

  const activate = useCallback((seq: number) => setActive(seq), [])
  const all = useMemo<MessageActions>(() => ({ ...actions, activate }), [actions, activate])
  // While scrolling, the last rendered row keeps changing, and each would mount a toolbar.
  const tabStop =
    active !== null && rendered.has(active)
      ? active
      : rendered.isScrolling
        ? undefined
        : items.findLast(({ kind, seq }) => kind === 'message' && rendered.has(seq))?.seq

  // The focus moves on mouse-down. If the active message's receipt line moved with it, the rows would shift and the click would miss.
  const [pressed, setPressed] = useState<{ tabStop: number | undefined } | null>(null)
  const onMouseDown = () => {
    setPressed({ tabStop })
    window.addEventListener('mouseup', () => setTimeout(setPressed, 0, null), { once: true, capture: true })
  }
  /** Of own messages, and for everybody of those that somebody marked as important. */
  const showsReceipts = ({ entry }: { entry: Entry }, index: number) =>
    entry.priority !== undefined ||
    (entry.from === me && (closesGroup(items, index) || (pressed ? pressed.tabStop : tabStop) === entry.seq))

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

  return (
    <div className={css.area} data-region="article[tabindex='0']">
      {props.skipped > 0 && (
        <div className={bars.above}>
          <button type="button" className="hf-link" onClick={handlers.onFirstUnread}>
            <ArrowUpIcon />
            {newMessagesAboveText(props.skipped)}
          </button>
          <button type="button" className="hf-link" onClick={handlers.onAllRead}>
            {props.unread > 0 ? t`Mark as read` : t`Dismiss`}
          </button>
        </div>
      )}
      {/* biome-ignore lint/a11y/noStaticElementInteractions: arrow keys move between the focusable messages inside */}
      <div
        ref={scroller}
        className={css.scroller}
        onScroll={onScroll}
        onKeyDown={onKeyDown}
        onMouseDownCapture={onMouseDown}
      >
        <div ref={spacer} />
        {rowsAbove > 0 ? null : conversation.isOffline &&
          props.isDisconnected &&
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
          if (!rendered.has(item.seq)) return null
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
                {/^(added|duty|silence)-/.test(item.entry.id) && (
                  <>
                    <bdi>{authorOf(item.entry.from).displayName}</bdi>, {noticeTime(item.entry)}:{' '}
                  </>
                )}
                <EntryText text={item.entry.body} of={item.entry} />
                {item.entry.data?.shelves && <ShelvedFault notice={item.entry} />}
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
              receipts={showsReceipts(item, index) ? props.receipts : null}
              mayReply={props.mayPost}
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
      </div>
      {(!isAtEnd || !isAtHead) && (
        <div className={bars.newest}>
          <button type="button" className="hf-link" data-unread={props.unread > 0} onClick={onNewest}>
            <ArrowDownIcon />
            {props.unread > 0 ? newMessagesText(props.unread) : t`Jump to latest`}
          </button>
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
