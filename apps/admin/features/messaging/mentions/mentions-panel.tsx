'use client'
import { limits } from '@holdfast/api/contract/limits'
import type { MentionView } from '@holdfast/api/contract/messages'
import { t } from '@lingui/core/macro'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { SidePanel } from '../../../components/chat/side-panel.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { queuedKey, unseenMentions } from '../../../live/channels/counts.ts'
import type { LiveState } from '../../../live/live-state.ts'
import { useIsRevised, useRefetchIf } from '../../../live/messages/use-messages.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { usePlainText } from '../rich-text/use-tree.ts'
import css from './mentions.module.css'

const pageMentions = 50
const shownCharacters = 400

/** Changes when a mention arrives or goes, or something is queued at this site. An edge node reports these only at an interval. */
const revisionOf = ({ channels, waiting }: LiveState): string =>
  [...channels.values()]
    .map(({ id, mentions = [] }) => `${mentions.at(-1)}.${mentions.length}.${waiting.get(id)?.length}`)
    .join()

/** The inbox: the messages that mention the user, newest first. */
export function MentionsPanel() {
  const [limit, setLimit] = useState(pageMentions)
  const messaging = useMessaging()
  const query = useQuery({
    queryKey: ['mentions', limit, useLive(revisionOf)],
    queryFn: async ({ signal }) => ({
      revision: messaging.state.revision,
      ...(await api.messages.mentions.query({ limit }, { signal })),
    }),
    meta: { refetchOn: trpc.messages.mentions.queryKey({ limit }) },
    placeholderData: keepPreviousData,
    gcTime: 0,
  })
  const channels = [...new Set(query.data?.mentions.map(({ channel }) => channel))]
  const isShown = useRefetchIf(useIsRevised(channels, query.data && [query.data]), query)
  const data = isShown ? query.data : undefined
  const absent = query.isError
    ? t`The mentions could not be loaded.`
    : data === undefined
      ? t`Loading…`
      : t`Messages that mention you, one of your groups or @channel appear here.`
  return (
    <SidePanel title={t`Mentions`}>
      {data?.mentions.length ? (
        <ul className={css.inbox}>
          {data.mentions.map((mention) => (
            <Mention key={`${mention.from} ${mention.id}`} mention={mention} />
          ))}
        </ul>
      ) : (
        <p className={css.empty}>{absent}</p>
      )}
      {data?.more && limit < limits.listRows && (
        <button type="button" className={css.more} onClick={() => setLimit(limit + pageMentions)}>
          {t`Show more`}
        </button>
      )}
    </SidePanel>
  )
}

function Mention({ mention }: { mention: MentionView }) {
  const { seq, at, fromName } = mention
  const channel = useLive((state) => state.channels.get(mention.channel))
  const text = usePlainText(mention)
  const isUnread = useLive((state) =>
    seq === 0
      ? !state.seen.has(queuedKey(state, mention))
      : channel !== undefined && unseenMentions(state, channel).includes(seq),
  )
  return (
    <li>
      <button type="button" data-unread={isUnread} onClick={() => showMessage(mention.channel, seq || null)}>
        <small>
          <bdi>{channel ? channelTitle(channel) : mention.channelTitle}</bdi>
          <time>{formatDateTime(at)}</time>
        </small>
        <span className={css.author}>
          <bdi>{fromName}</bdi>
          {isUnread && <span className={css.unread}>{t`Unread`}</span>}
        </span>
        <span dir="auto" className={css.excerpt}>
          {text.slice(0, shownCharacters).toWellFormed()}
        </span>
      </button>
    </li>
  )
}
