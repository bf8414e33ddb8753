'use client'
import { lastRead } from '@holdfast/api/client/unread'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { memo, useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react'
import css from '../../../components/chat/messages.module.css'
import { openPanel, useRepeatedJumps } from '../../../components/chat/panel-address.ts'
import { Tag } from '../../../components/chat/tag.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { failureOf } from '../../../lib/errors.ts'
import { ChannelMark, channelTitle, stateWords } from '../../../live/channels/channel-looks.tsx'
import { hasRow } from '../../../live/channels/conversation.ts'
import { unreadLineOf } from '../../../live/channels/preferences.ts'
import { useMembers, useReceipts } from '../../../live/channels/use-members.ts'
import { useUnreadMark } from '../../../live/channels/use-preferences.ts'
import { noneWaiting } from '../../../live/live-state.ts'
import { useAuthors, usePerson } from '../../../live/people/people.ts'
import { useAuthorOf } from '../../../live/people/use-authors.tsx'
import { usePeerPresence } from '../../../live/presence/use-presence.ts'
import { useIsWatched, useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { StatusMark } from '../../identity/profile/status-mark.tsx'
import { useWriting } from '../composer/use-writing.tsx'
import { BackButton } from '../panes/back-button.tsx'
import { Loading } from '../panes/nothing-open.tsx'
import { useAlarmSlots } from '../slots/alarm-slots.ts'
import { UnreadThreadsBar } from '../threads/unread-threads.tsx'
import { useThreadRedirect } from '../threads/use-thread-redirect.ts'
import { type TimelineHandlers, TimelineView } from '../timeline/timeline-view.tsx'
import { ChannelTools } from '../timeline/tools.tsx'
import { useUrgent, useUrgentCount } from '../urgent/use-urgent.ts'
import { useIsAttended } from '../urgent/use-urgent-opening.ts'
import { TypingLine } from './typing-line.tsx'

interface ConversationViewProps {
  channel: ChannelState
  /** The field for a new message has the focus at first. */
  beginsToWrite: boolean
  jumpTo: number | null
  onJump: (seq: number | null) => void
  onBack: () => void
}

/** One channel: what was said, and where to write. */
export const ConversationView = memo(function ConversationView(props: ConversationViewProps) {
  const { channel, jumpTo, onJump, onBack } = props
  const { id } = channel
  const { ChannelStatus } = useAlarmSlots()
  const messaging = useMessaging()
  const toasts = useToasts()
  const me = useLive((state) => state.me?.id ?? '')
  const conversation = useLive((state) => state.conversations.get(id))
  const waiting = useLive((state) => state.waiting.get(id) ?? noneWaiting)
  const presence = usePeerPresence(channel.peer?.id)
  const authorOf = useAuthorOf()
  const { detail } = useMembers(id)
  const receipts = useReceipts(id)
  const isSuspended = usePerson(channel.peer?.id)?.status === 'suspended'
  useAuthors(id)
  const [failure, setFailure] = useState<unknown>(null)
  /** On the way back to the unread line, at which the timeline then begins again. */
  const [isGoingBack, setIsGoingBack] = useState(false)
  const [unreadAfter, setUnreadAfter] = useState(() => unreadLineOf(messaging.state, channel))
  const isWatched = useIsWatched()
  const isAttended = useIsAttended()
  // The conversation may load before the list of urgent messages does.
  const hasUrgent =
    useUrgentCount((other) => other === id) > 0 ||
    conversation?.entries.some(
      ({ seq, priority, from, data }) =>
        priority === 'urgent' && !data?.silenced && seq > channel.read && from !== me,
    )
  const requestedSeq = useUrgent(({ requested }) => (requested?.channel === id ? requested.seq : null))
  const isLoaded = conversation !== undefined
  const isStored = conversation?.isOffline === true
  const isDisconnected = useLive(({ link }) => link.state === 'waiting' || link.state === 'stopped')
  const isAwaited = isStored && !isDisconnected && conversation.entries.length + waiting.length === 0
  /** New messages above the viewport that the user passed unseen. */
  const [skipped, setSkipped] = useState<{ after: number; count: number } | null>(null)
  // When the node's page replaces the stored one, the timeline begins again at the node's unread line, if there is one.
  const [opening, setOpening] = useState(() => ({
    isStored: isStored || messaging.state.link.state !== 'live',
    key: 0,
  }))
  if (isLoaded && opening.isStored !== isStored) {
    const line = unreadLineOf(messaging.state, channel)
    setUnreadAfter(line)
    setOpening({ isStored, key: opening.key + (line === null && unreadAfter === null ? 0 : 1) })
  }
  useThreadRedirect(conversation, jumpTo)

  const repeatedJumps = useRepeatedJumps()
  const load = useCallback(async () => {
    setFailure(null)
    try {
      await messaging.loader.open(id)
      if (jumpTo !== null) await messaging.loader.showAround(id, jumpTo)
    } catch (error) {
      setFailure(error)
    }
  }, [messaging, id, jumpTo])
  // Before the paint, so that stored messages appear in the same frame as the header.
  // A window that was dropped, because retention overtook it, is loaded again as well, and so is one that has left `jumpTo`.
  // biome-ignore lint/correctness/useExhaustiveDependencies: see above
  useLayoutEffect(() => void load(), [load, isLoaded, isStored, repeatedJumps])

  // People who come back to the page find a line above what arrived meanwhile.
  const wasWatched = useRef(isWatched)
  useEffect(() => {
    if (wasWatched.current && !isWatched) setUnreadAfter(null)
    if (!wasWatched.current && isWatched && channel.read < channel.head) setUnreadAfter(lastRead(channel))
    wasWatched.current = isWatched
  }, [isWatched, channel])
  useUnreadMark(id, setUnreadAfter)
  // Messages count as read only while the user is looking at the page.
  const view = useRef({ shown: [] as number[], isAtEnd: false })
  const noteShown = useCallback(() => {
    if (!isWatched) return
    // A read receipt would end the alert on all of the person's devices.
    if (hasUrgent && !isAttended) return
    const { shown, isAtEnd } = view.current
    const [first, last] = [shown[0], shown.at(-1)]
    messaging.reading.markShown(id, shown)
    if (isAtEnd && waiting.length > 0) messaging.reading.markQueuedShown(id)
    const now = messaging.state.channels.get(id)
    if (!isAtEnd || isStored || now === undefined || first === undefined || last === undefined) return
    if (lastRead(now) >= first - 1) return
    const count =
      now.unread < limits.unreadMessages ? Math.min(now.unread, first - 1 - lastRead(now)) : now.unread
    if (count > 0) setSkipped((known) => known ?? { after: lastRead(now), count })
    void messaging.reading.markSkipped(id, last)
  }, [isWatched, hasUrgent, isAttended, isStored, messaging, id, waiting])
  useEffect(noteShown, [noteShown])

  const tried = useCallback(
    async (work: Promise<unknown>) => {
      try {
        await work
      } catch (error) {
        toasts.failure(failureOf(error))
      }
    },
    [toasts],
  )
  // The address may name the message already, although the loaded window has moved away from it.
  useEffect(() => {
    if (requestedSeq !== null && requestedSeq === jumpTo && isLoaded)
      void tried(messaging.loader.showAround(id, requestedSeq))
  }, [requestedSeq, jumpTo, isLoaded, messaging, id, tried])
  const { actions, composer, mayWrite } = useWriting({
    channel,
    messages: () => [
      ...(conversation?.entries.filter(hasRow) ?? []),
      ...waiting.filter(({ data }) => !data?.threadOnly),
    ],
    autoFocus: props.beginsToWrite,
    jump: onJump,
    onSent: () => {
      onJump(null)
      void tried(messaging.loader.showEnd(id))
    },
  })
  const title = channelTitle(channel)
  // Kept the same, so that the timeline does not draw again for every letter that is typed below it.
  const handlers = useMemo<TimelineHandlers>(
    () => ({
      onOlder: () => void tried(messaging.loader.showOlder(id)),
      onNewer: () => void tried(messaging.loader.showNewer(id)),
      onNewest: () => {
        onJump(null)
        void tried(messaging.loader.showEnd(id))
      },
      onShown: (shown, isAtEnd) => {
        view.current = { shown, isAtEnd }
        if (skipped !== null && shown.some((seq) => seq <= skipped.after + 1)) setSkipped(null)
        noteShown()
      },
      onFirstUnread: () => {
        if (skipped === null) return
        view.current = { shown: [], isAtEnd: false }
        onJump(null)
        setIsGoingBack(true)
        setOpening((now) => ({ ...now, key: now.key + 1 }))
        setSkipped(null)
        setUnreadAfter(skipped.after)
        void tried(messaging.loader.showAround(id, skipped.after + 1)).then(() => setIsGoingBack(false))
      },
      onAllRead: () => {
        messaging.reading.markAllRead(id)
        setSkipped(null)
      },
    }),
    [messaging, id, onJump, tried, noteShown, skipped],
  )

  return (
    <>
      <header className={css.top}>
        <BackButton channel={id} onClick={onBack} />
        <div className={css.topText}>
          <h2>
            <ChannelMark channel={channel} presence={presence} />
            {/* biome-ignore lint/a11y: a shortcut for the pointer; the channel menu has the same action */}
            <span className={css.title} onClick={() => openPanel('channel')}>
              <bdi title={title}>{title}</bdi>
            </span>
            {channel.archived && <Tag>{t`Archived`}</Tag>}
            {isSuspended && <Tag>{t`Suspended`}</Tag>}
          </h2>
          <div className={css.topic} title={channel.topic}>
            <bdi>
              {isSuspended
                ? t`This person cannot sign in to read your messages.`
                : channel.topic || (presence && !channel.peers && stateWords[presence])}
            </bdi>
            <StatusMark person={channel.peer?.id} hasText />
          </div>
        </div>
        <ChannelTools channel={channel} detail={detail} onJump={onJump} onLeft={onBack} />
      </header>
      {failure !== null && <FailureAlert error={failure} onRetry={() => void load()} />}
      {channel.kind !== 'direct' && <ChannelStatus channel={id} />}
      <UnreadThreadsBar channel={id} />
      {conversation === undefined || isGoingBack || isAwaited ? (
        <div className={css.area}>{failure === null && <Loading label={t`Loading the messages`} />}</div>
      ) : (
        <TimelineView
          key={opening.key}
          channel={id}
          isAttended={isAttended}
          conversation={conversation}
          waiting={waiting}
          me={me}
          authorOf={authorOf}
          receipts={receipts}
          unreadAfter={unreadAfter}
          unread={channel.unread}
          skipped={skipped?.count ?? 0}
          isDisconnected={isDisconnected}
          jumpTo={jumpTo}
          mayPost={mayWrite}
          actions={actions}
          handlers={handlers}
        />
      )}
      <TypingLine channel={id} />
      {composer}
    </>
  )
})
