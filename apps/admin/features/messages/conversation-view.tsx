'use client'
import { queuedRevision, refOf } from '@holdfast/api/client/queued'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { FileView } from '@holdfast/api/contract/files'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { Priority } from '@holdfast/api/contract/names'
import { withdrawnText } from '@holdfast/api/contract/protocol'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { lazy, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { OnDemand } from '../../components/on-demand.tsx'
import { useToasts } from '../../components/toasts.tsx'
import { failureOf } from '../../lib/errors.ts'
import { DropPlace } from '../files/drop-place.tsx'
import { UploadList, useUploads } from '../files/upload-list.tsx'
import { isViewable } from '../files/viewable.ts'
import { useDirectory } from '../people/use-directory.ts'
import { BackButton } from './back-button.tsx'
import { ChannelMark, channelTitle, kindTexts, stateWords } from './channel-looks.tsx'
import { Composer, type ComposerMode } from './composer.tsx'
import { ComposerTools } from './composer-tools.tsx'
import { ConnectionBanner } from './connection-banner.tsx'
import { Loading } from './frame/nothing-open.tsx'
import { lastRead, noneWaiting } from './live-state.ts'
import { LostBanner } from './lost-banner.tsx'
import css from './messages.module.css'
import { unreadLineOf } from './preferences/preferences.ts'
import { useUnreadMark } from './preferences/use-preferences.ts'
import type { AnyMessage } from './queued.tsx'
import { noSends } from './sends.ts'
import { type TimelineHandlers, TimelineView } from './timeline-view.tsx'
import { ChannelTools } from './tools.tsx'
import { TypingLine } from './typing-line.tsx'
import { Confirm } from './ui/confirm.tsx'
import { Tag } from './ui/tag.tsx'
import { useUrgent, useUrgentCount } from './urgent/use-urgent.ts'
import { useIsAttended } from './urgent/use-urgent-opening.ts'
import { useAuthorOf } from './use-authors.tsx'
import { useMembers } from './use-members.ts'
import { useIsWatched, useLive, useMessaging } from './use-messaging.tsx'

const FileViewer = lazy(async () => ({ default: (await import('../files/file-viewer.tsx')).FileViewer }))

const viewableFiles = (entries: readonly { kind: string; files?: Entry['files'] }[]): FileView[] =>
  entries.flatMap(({ kind, files = [] }) => (kind === 'text' ? files.filter(isViewable) : []))

interface ConversationViewProps {
  channel: ChannelState
  /** The field for a new message has the focus at first. */
  beginsToWrite: boolean
  jumpTo: number | null
  onJump: (seq: number | null) => void
  onBack: () => void
}

/** One channel: what was said, and where to write. */
export function ConversationView(props: ConversationViewProps) {
  const { channel, jumpTo, onJump, onBack } = props
  const { id } = channel
  const messaging = useMessaging()
  const toasts = useToasts()
  const authorOf = useAuthorOf()
  const me = useLive((state) => state.me?.id ?? '')
  const conversation = useLive((state) => state.conversations.get(id))
  const sends = useLive((state) => state.sends.get(id) ?? noSends)
  const waiting = useLive((state) => state.waiting.get(id) ?? noneWaiting)
  const presence = useLive((state) => state.presence.get(channel.peer?.id ?? '')?.state ?? 'offline')
  const { byId } = useDirectory()
  const isSuspended = byId.get(channel.peer?.id ?? '')?.status === 'suspended'
  const { detail, marks } = useMembers(id)
  const [failure, setFailure] = useState<unknown>(null)
  const [draft, setDraft] = useState(messaging.draft(id))
  const [mode, setMode] = useState<ComposerMode>({ kind: 'new' })
  /** Of a message that is changed; the draft waits meanwhile. */
  const [changed, setChanged] = useState('')
  const [removing, setRemoving] = useState<(AnyMessage & Pick<Entry, 'files'>) | null>(null)
  const [opened, setOpened] = useState<FileView | null>(null)
  /** On the way back to the unread line, at which the timeline then begins again. */
  const [isGoingBack, setIsGoingBack] = useState(false)
  const [unreadAfter, setUnreadAfter] = useState(() => unreadLineOf(messaging.state, channel))
  const input = useRef<HTMLTextAreaElement>(null)
  const isWatched = useIsWatched()
  const isAttended = useIsAttended()
  const hasUrgent = useUrgentCount((other) => other === id) > 0
  const requestedSeq = useUrgent(({ requested }) => (requested?.channel === id ? requested.seq : null))
  const isLoaded = conversation !== undefined

  const load = useCallback(async () => {
    setFailure(null)
    try {
      await messaging.open(id)
      if (jumpTo !== null) await messaging.showAround(id, jumpTo)
    } catch (error) {
      setFailure(error)
    }
  }, [messaging, id, jumpTo])
  // A window that was dropped, because retention overtook it, is loaded again as well.
  // biome-ignore lint/correctness/useExhaustiveDependencies: see above
  useEffect(() => void load(), [load, isLoaded])

  // People who come back to the page find a line above what arrived meanwhile.
  const wasWatched = useRef(isWatched)
  useEffect(() => {
    if (wasWatched.current && !isWatched) setUnreadAfter(null)
    if (!wasWatched.current && isWatched && channel.read < channel.head) setUnreadAfter(lastRead(channel))
    wasWatched.current = isWatched
  }, [isWatched, channel])
  useUnreadMark(id, setUnreadAfter)
  // Only what is shown to somebody is read: not what stands above or below, nor what a page shows that nobody looks at.
  const onScreen = useRef<number[]>([])
  const shown = useRef(new Set<number>())
  const noteShown = useCallback(() => {
    if (!isWatched) return
    // A read receipt would end the alert on all of the person's devices.
    if (hasUrgent && !isAttended) return
    for (const seq of onScreen.current) shown.current.add(seq)
    messaging.markShown(id, shown.current)
  }, [isWatched, hasUrgent, isAttended, messaging, id])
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
      void tried(messaging.showAround(id, requestedSeq))
  }, [requestedSeq, jumpTo, isLoaded, messaging, id, tried])
  const onDraft = useCallback(
    (text: string) => {
      setDraft(text)
      messaging.keepDraft(id, text)
    },
    [messaging, id],
  )
  const jump = useCallback(
    (seq: number) => {
      // The address names it already: it is here, perhaps scrolled away.
      if (seq === jumpTo) document.getElementById(`message-${seq}`)?.focus()
      else onJump(seq)
    },
    [jumpTo, onJump],
  )
  const actions = useMemo(
    () => ({
      reply: (entry: AnyMessage) =>
        setMode({
          kind: 'reply',
          message: refOf(entry),
          author: authorOf(entry.from).displayName,
          text: entry.body,
        }),
      edit: (entry: AnyMessage) => {
        setMode({ kind: 'edit', message: refOf(entry), text: entry.body })
        setChanged(entry.body)
      },
      remove: setRemoving,
      open: setOpened,
      jump,
    }),
    [authorOf, jump],
  )
  const attached = useUploads(messaging.uploads, id)
  const attach = (files: File[]) => {
    const room = limits.messageFiles - attached.length
    messaging.uploads.add(id, files.slice(0, room))
    if (files.length > room)
      toasts.info(
        t`A message can have at most ${{ limit: limits.messageFiles }} files`,
        plural(files.length - room, {
          one: '# file was not attached. Send it in another message.',
          other: '# files were not attached. Send them in another message.',
        }),
      )
    input.current?.focus()
  }
  const told = {
    // The message itself shows that the change is queued.
    onWait: () => {},
    onRefused: (error: Error) => {
      if (error.message !== withdrawnText) toasts.failure(failureOf(error))
    },
  }
  const change = async (edited: Extract<ComposerMode, { kind: 'edit' }>, text: string) => {
    try {
      await messaging.edit(id, edited.message, text, told)
    } catch (error) {
      toasts.failure(failureOf(error))
      // Nothing that was typed is lost by a refusal.
      setMode(edited)
      setChanged(text)
    }
  }
  const send = (text: string, priority: Priority) => {
    setMode({ kind: 'new' })
    if (mode.kind === 'edit') {
      void change(mode, text)
      return
    }
    const body = text.trim() === '' ? fileNames(attached) : text
    messaging.send(id, { body, priority, reply: mode.kind === 'reply' ? mode.message : null })
    onDraft('')
    onJump(null)
    void tried(messaging.showEnd(id))
  }
  const editLast = () => {
    const own = [...(conversation?.entries ?? []), ...waiting].findLast(
      (entry) =>
        entry.kind === 'text' &&
        entry.from === me &&
        !('deleted' in entry) &&
        queuedRevision(waiting, entry)?.kind !== 'delete',
    )
    if (own !== undefined) actions.edit({ ...own, body: queuedRevision(waiting, own)?.body ?? own.body })
  }
  const title = channelTitle(channel)
  const mayWrite = channel.mayPost && !channel.archived
  // Kept the same, so that the timeline does not draw again for every letter that is typed below it.
  const handlers = useMemo<TimelineHandlers>(
    () => ({
      onOlder: () => void tried(messaging.showOlder(id)),
      onNewer: () => void tried(messaging.showNewer(id)),
      onNewest: () => {
        onJump(null)
        void tried(messaging.showEnd(id))
      },
      onShown: (sequences) => {
        onScreen.current = sequences
        noteShown()
      },
      onFirstUnread: () => {
        onJump(null)
        setIsGoingBack(true)
        void tried(messaging.showFirstUnread(id).then(setUnreadAfter)).then(() => setIsGoingBack(false))
      },
      onAllRead: () => messaging.markAllRead(id),
      onRetry: (pending) => messaging.retry(id, pending),
      onDiscard: (pendingId) => messaging.cancel(id, pendingId),
    }),
    [messaging, id, onJump, tried, noteShown],
  )

  return (
    <>
      <header className={css.top}>
        <BackButton channel={id} onClick={onBack} />
        <div className={css.topText}>
          <h2>
            <ChannelMark channel={channel} presence={presence} />
            <bdi title={title}>{title}</bdi>
            {channel.archived && <Tag>{t`Archived`}</Tag>}
            {isSuspended && <Tag>{t`Suspended`}</Tag>}
          </h2>
          <div className={css.topic} title={channel.topic}>
            <bdi>
              {isSuspended
                ? t`This person cannot sign in to read your messages.`
                : channel.topic ||
                  (channel.kind === 'direct' ? stateWords[presence] : kindTexts[channel.kind].text)}
            </bdi>
          </div>
        </div>
        <ChannelTools channel={channel} detail={detail} onJump={jump} onLeft={onBack} />
      </header>
      <ConnectionBanner />
      <LostBanner />
      {failure !== null && <FailureAlert error={failure} onRetry={() => void load()} />}
      {conversation === undefined || isGoingBack ? (
        <div className={css.area}>{failure === null && <Loading label={t`Loading the messages`} />}</div>
      ) : (
        <TimelineView
          channel={id}
          isAttended={isAttended}
          conversation={conversation}
          sends={sends}
          waiting={waiting}
          me={me}
          marks={marks}
          unreadAfter={unreadAfter}
          unread={channel.unread}
          read={lastRead(channel)}
          jumpTo={jumpTo}
          mayPost={mayWrite}
          actions={actions}
          handlers={handlers}
        />
      )}
      <TypingLine channel={id} />
      <DropPlace title={title} onFiles={mayWrite && mode.kind !== 'edit' ? attach : null} />
      {mayWrite ? (
        <Composer
          channel={id}
          title={title}
          text={mode.kind === 'edit' ? changed : draft}
          mode={mode}
          inputRef={input}
          autoFocus={props.beginsToWrite}
          attached={
            attached.length === 0 ? null : <UploadList uploads={messaging.uploads} place={id} isDraft />
          }
          tools={(insert) => <ComposerTools channel={channel} insert={insert} attach={attach} />}
          onText={mode.kind === 'edit' ? setChanged : onDraft}
          onSend={send}
          onCancelMode={() => setMode({ kind: 'new' })}
          onEditLast={editLast}
          onTyping={() => messaging.typing(id)}
        />
      ) : (
        <p className={css.readOnly}>
          {channel.archived
            ? t`This channel is archived. You can read and search it, but no one can post.`
            : t`Only posters and managers can post in this channel.`}
        </p>
      )}
      {opened !== null && (
        <OnDemand onFailure={() => setOpened(null)}>
          <FileViewer
            file={opened}
            files={viewableFiles([...(conversation?.entries ?? []), ...waiting])}
            onOpen={setOpened}
            onClose={() => setOpened(null)}
          />
        </OnDemand>
      )}
      {removing !== null && (
        <OnDemand onFailure={() => setRemoving(null)}>
          <Confirm
            isDanger
            title={removing.seq === undefined ? t`Withdraw this message?` : t`Delete this message?`}
            confirm={removing.seq === undefined ? t`Withdraw` : t`Delete`}
            run={() => messaging.remove(id, refOf(removing), told)}
            onClose={() => {
              setRemoving(null)
              input.current?.focus()
            }}
          >
            <p>
              {removing.files?.some(({ expired }) => !expired)
                ? t`The text and its files are deleted for everyone. This cannot be undone.`
                : t`The text is deleted for everyone. This cannot be undone.`}{' '}
              <Trans>Others can still see that you deleted a message.</Trans>
            </p>
            <blockquote className={css.removing} dir="auto">
              {removing.body}
            </blockquote>
          </Confirm>
        </OnDemand>
      )}
    </>
  )
}
