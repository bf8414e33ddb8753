'use client'
/** The messages of people who need help, which name their location. The board covers the conversation, so their rows show them. */
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import type { Entry } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { createContext, type ReactNode, useContext } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { api } from '../../../../lib/api.ts'
import { noneWaiting, type WaitingMessage } from '../../../../live/live-state.ts'
import { cacheOf } from '../../../../live/messages/message-store.ts'
import { useCacheOptions } from '../../../../live/messages/use-messages.ts'
import { useLive, useMessaging } from '../../../../live/use-messaging.tsx'
import { useRevised } from '../../../messaging/messages/queued.tsx'
import { MessageBody } from '../../../messaging/timeline/message-body.tsx'
import { AlarmFiles } from '../../card/alarm-files.tsx'
import { shortTime } from '../../card/alarm-state.tsx'
import css from './board.module.css'
import { readRecent } from './recent-messages.ts'

/**
 * Includes the messages that are queued at this site. With an empty channel ID, it reads nothing.
 * @param seq the alarm's sequence in this channel; 0: it has none, so its time decides
 */
function useMessagesSince(channel: string, { seq, at }: Pick<AlarmView, 'seq' | 'at'>) {
  const { loader } = useMessaging()
  const isConnected = useLive((state) => state.link.state === 'live')
  const isReadable = useLive((state) => state.channels.has(channel))
  const cached = useLive((state) => cacheOf(state, channel).messages)
  const waiting = useLive((state) => state.waiting.get(channel) ?? noneWaiting)
  const isRecent = (entry: Entry) => (seq > 0 ? entry.seq > seq : entry.at >= at)
  const read = () => readRecent((range) => api.messages.page.query({ channel, ...range }), isRecent)
  const { data, error, refetch } = useQuery({
    ...useCacheOptions(channel, ['since', seq, at], isConnected),
    queryFn: () => loader.loadIntoCache(channel, read),
  })
  const messages = [...cached.filter(isRecent), ...waiting.filter((each) => each.at >= at)]
  return {
    messages: isReadable ? messages.filter(({ kind }) => kind === 'text') : [],
    problem:
      error !== null ? (
        <FailureAlert error={error} onRetry={() => void refetch()} />
      ) : (
        data?.isTruncated && <small>{t`Earlier messages are in the conversation.`}</small>
      ),
  }
}

const ChannelMessages = createContext<(ReturnType<typeof useMessagesSince> & { at: number }) | null>(null)

/** Reads the alarm's channel once for all rows, while somebody needs help. */
export function HelpMessagesProvider({ alarm, children }: { alarm: AlarmView; children: ReactNode }) {
  const recent = useMessagesSince(alarm.helpRequests ? alarm.channel : '', alarm)
  return <ChannelMessages value={{ ...recent, at: alarm.at }}>{children}</ChannelMessages>
}

/** Includes direct messages to the reader, because a member cannot post in an announcement channel. */
export function HelpMessages({ person }: { person: string }) {
  const inChannel = useContext(ChannelMessages)
  const direct = useLive((state) => [...state.channels.values()].find(({ peer }) => peer?.id === person)?.id)
  const inDirect = useMessagesSince((inChannel && direct) || '', { seq: 0, at: inChannel?.at ?? 0 })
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
