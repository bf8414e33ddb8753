'use client'
import { isSameMessage, type MessageRef } from '@holdfast/api/client/queued'
import { queuedReplies } from '@holdfast/api/client/threads'
import type { ChannelState } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { type ReactNode, useCallback, useMemo, useState } from 'react'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { SidePanel } from '../../../components/chat/side-panel.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { noneWaiting } from '../../../live/live-state.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useWriting } from '../composer/use-writing.tsx'
import { threadPlace } from '../messages/draft-mark.tsx'
import { ThreadRoot } from '../messages/thread-links.tsx'
import { Loading } from '../panes/nothing-open.tsx'
import { ThreadList, type ThreadMessages } from './thread-list.tsx'
import css from './thread-panel.module.css'
import { useThread } from './use-thread.ts'

/** The address names a message by `thread=SEQ`, or a queued one by `sender` and `queued`, and its channel by `in`. */
export function ThreadPanel() {
  const query = usePageQuery()
  const channel = useLive((state) => state.channels.get(query.get('in') ?? ''))
  const isKnown = useLive((state) => state.me !== null)
  const [seq, from, id] = [Number(query.get('thread')), query.get('sender'), query.get('queued')]
  const message = from !== null && id !== null ? { from, id } : Number.isInteger(seq) && seq > 0 ? seq : null
  if (channel === undefined || message === null)
    return <Frame>{isKnown ? <Unavailable /> : <Loading label={t`Loading the thread`} />}</Frame>
  return <LoadedThread key={`${channel.id} ${JSON.stringify(message)}`} channel={channel} message={message} />
}

const Unavailable = () => <p className={css.note}>{t`This thread is not available.`}</p>

function Frame({ channel, children }: { channel?: ChannelState; children: ReactNode }) {
  return (
    <SidePanel
      title={t`Thread`}
      actions={channel && <bdi className={css.channel}>{channelTitle(channel)}</bdi>}
    >
      <div className={css.thread} data-thread>
        {children}
      </div>
    </SidePanel>
  )
}

/** The sequence of a message, as soon as the core has stored it. */
function useStoredSeq(channel: string, message: MessageRef): number | undefined {
  const seen = useLive((state) =>
    typeof message === 'number'
      ? message
      : state.conversations.get(channel)?.entries.find((entry) => isSameMessage(entry, message))?.seq,
  )
  const [seq, setSeq] = useState(seen)
  if (seq === undefined && seen !== undefined) setSeq(seen)
  return seq ?? seen
}

function LoadedThread({ channel, message }: { channel: ChannelState; message: MessageRef }) {
  const seq = useStoredSeq(channel.id, message)
  const { thread, failure, retry, loadOlder } = useThread(channel.id, seq)
  const waiting = useLive((state) => state.waiting.get(channel.id) ?? noneWaiting)
  const queuedRoot =
    typeof message === 'number' ? undefined : waiting.find((each) => isSameMessage(each, message))
  const messages = useMemo((): ThreadMessages | null => {
    if (thread === null)
      return queuedRoot === undefined
        ? null
        : {
            ...{ rootRef: { from: queuedRoot.from, id: queuedRoot.id }, root: queuedRoot },
            ...{
              replies: [],
              hasOlder: false,
              olderCount: 0,
              olderThreadOnly: 0,
              queued: queuedReplies(waiting, [queuedRoot]),
            },
          }
    const root = thread.root ?? { seq: thread.rootSeq, from: '', id: '' }
    return { ...thread, rootRef: thread.rootSeq, queued: queuedReplies(waiting, [root, ...thread.replies]) }
  }, [thread, queuedRoot, waiting])
  return (
    <Frame channel={channel}>
      {failure !== null && <FailureAlert error={failure} onRetry={retry} />}
      {messages !== null && (
        <Conversation
          channel={channel}
          jumpTo={seq === messages.rootRef ? undefined : seq}
          messages={messages}
          onOlder={loadOlder}
        />
      )}
      {messages === null &&
        failure === null &&
        (seq === undefined ? <Unavailable /> : <Loading label={t`Loading the thread`} />)}
    </Frame>
  )
}

interface ConversationProps {
  channel: ChannelState
  messages: ThreadMessages
  jumpTo: number | undefined
  onOlder: () => Promise<void>
}

function Conversation({ channel, messages, jumpTo, onOlder }: ConversationProps) {
  const { rootRef, root, replies, queued } = messages
  const { actions, composer, mayWrite } = useWriting({
    channel,
    // Sender and ID stay the same when a queued root is stored, so the draft stays too.
    thread: { root: rootRef, place: root ? threadPlace(channel.id, root) : `${channel.id} ${rootRef}` },
    messages: () => [...(root ? [root] : []), ...replies, ...queued],
    // On a touch screen, the keyboard would cover the thread.
    autoFocus: matchMedia('(pointer: fine)').matches,
    jump: useCallback(
      (seq: number) => {
        const shown = document.getElementById(`thread-message-${seq}`)
        if (shown === null) showMessage(channel.id, seq)
        else shown.focus()
      },
      [channel.id],
    ),
  })
  return (
    <ThreadRoot value={rootRef}>
      <ThreadList
        channel={channel.id}
        messages={messages}
        jumpTo={jumpTo}
        mayPost={mayWrite}
        actions={actions}
        onOlder={onOlder}
      />
      {composer}
    </ThreadRoot>
  )
}
