'use client'
/** The messages of people who need help, which name their location. The board covers the conversation, so their rows show them. */
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { createContext, type ReactNode, useContext, useEffect, useState } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { api } from '../../../../lib/api.ts'
import { noneWaiting, type WaitingMessage } from '../../../../live/live-state.ts'
import { useLive, useMessaging } from '../../../../live/use-messaging.tsx'
import { useRevised } from '../../../messaging/messages/queued.tsx'
import { MessageBody } from '../../../messaging/timeline/message-body.tsx'
import { AlarmFiles } from '../../card/alarm-files.tsx'
import { shortTime } from '../../card/alarm-state.tsx'
import css from './board.module.css'
import { followRecent, type RecentMessages } from './recent-messages.ts'

/**
 * Includes the messages that are queued at this site. Without a channel, it reads nothing.
 * @param seq the alarm's sequence in this channel; 0: it has none, so its time decides
 */
function useMessagesSince(channel: string | undefined, { seq, at }: Pick<AlarmView, 'seq' | 'at'>) {
  const messaging = useMessaging()
  const isConnected = useLive((state) => state.link.state === 'live')
  const floor = useLive((state) => state.channels.get(channel ?? '')?.floor)
  const waiting = useLive((state) => state.waiting.get(channel ?? '') ?? noneWaiting)
  const [recent, setRecent] = useState<RecentMessages>({ messages: [], isTruncated: false })
  const [error, setError] = useState<unknown>(null)
  const [attempt, setAttempt] = useState(0)
  // biome-ignore lint/correctness/useExhaustiveDependencies: the extra values are the reasons to read again
  useEffect(() => {
    if (channel === undefined || !isConnected) return
    setError(null)
    return followRecent(
      {
        read: (range) => api.messages.page.query({ channel, ...range }),
        onEntry: (receive) => messaging.onEntry((entry) => entry.channel === channel && receive(entry)),
      },
      {
        isRecent: (entry) => (seq > 0 ? entry.seq > seq : entry.at >= at),
        onChange: setRecent,
        onError: setError,
      },
    )
  }, [messaging, channel, seq, at, isConnected, floor, attempt])
  const queued = waiting.filter((each) => each.kind === 'text' && each.at >= at)
  return {
    messages: floor === undefined ? [] : [...recent.messages, ...queued],
    problem:
      error !== null ? (
        <FailureAlert error={error} onRetry={() => setAttempt(attempt + 1)} />
      ) : (
        recent.isTruncated && <small>{t`Earlier messages are in the conversation.`}</small>
      ),
  }
}

const ChannelMessages = createContext<(ReturnType<typeof useMessagesSince> & { at: number }) | null>(null)

/** Reads the alarm's channel once for all rows, while somebody needs help. */
export function HelpMessagesProvider({ alarm, children }: { alarm: AlarmView; children: ReactNode }) {
  const recent = useMessagesSince(alarm.helpRequests ? alarm.channel : undefined, alarm)
  return <ChannelMessages value={{ ...recent, at: alarm.at }}>{children}</ChannelMessages>
}

/** Includes direct messages to the reader, because a member cannot post in an announcement channel. */
export function HelpMessages({ person }: { person: string }) {
  const inChannel = useContext(ChannelMessages)
  const direct = useLive((state) => [...state.channels.values()].find(({ peer }) => peer?.id === person)?.id)
  const inDirect = useMessagesSince(inChannel ? direct : undefined, { seq: 0, at: inChannel?.at ?? 0 })
  const messages = [...(inChannel?.messages ?? []), ...inDirect.messages]
    .filter(({ from }) => from === person)
    .sort((a, b) => a.at - b.at)
  return (
    <div role="log" className={css.messages}>
      {inChannel?.problem || inDirect.problem}
      {messages.map((each) => (
        <HelpMessage key={each.id} message={each} />
      ))}
    </div>
  )
}

function HelpMessage({ message }: { message: Entry | WaitingMessage }) {
  const {
    body,
    data,
    files = [],
    at,
    deleted,
    revision,
    writtenAt = at,
  } = useRevised<Omit<Entry, 'seq' | 'kind'>>(message)
  if (deleted) return null
  return (
    <div>
      <small>
        {shortTime(writtenAt)} {revision !== undefined && t`(edited)`}
      </small>
      {body !== fileNames(files) && <MessageBody text={body} data={data} />}
      {files.length > 0 && <AlarmFiles files={files} />}
    </div>
  )
}
