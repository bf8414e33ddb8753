'use client'
import type { SearchHit } from '@holdfast/api/contract/messages'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import { ph, plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { PaperclipIcon } from '@patternfly/react-icons/dist/esm/icons/paperclip-icon'
import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query'
import { showMessage } from '../../../components/chat/panel-address.ts'
import { api, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatDate, formatTime } from '../../../lib/format.ts'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { useIsRevised, useRefetchIf } from '../../../live/messages/use-messages.ts'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useLive, useMessaging } from '../../../live/use-messaging.tsx'
import { snippetParts } from '../messages/text-parts.ts'
import find from './find.module.css'
import css from './search.module.css'
import { translatedSnippet } from './translated-snippet.ts'

const pageHits = 20
const maxHits = 1000
/** While the index is behind, the first page is fetched again at this interval. */
const lagRetryMs = 2000

const keyOf = ({ channel, from, id }: SearchHit) => `${channel} ${from} ${id}`

export function SearchResults({ query }: { query: string }) {
  const messaging = useMessaging()
  const search = useInfiniteQuery({
    queryKey: [...trpc.messages.search.queryKey(), 'pages', query],
    queryFn: async ({ pageParam: offset, signal }) => {
      const input = { text: query, filters: true, timeZone: localTimeZone(), offset, limit: pageHits }
      return { revision: messaging.state.revision, ...(await api.messages.search.query(input, { signal })) }
    },
    initialPageParam: 0,
    getNextPageParam: ({ more }, _pages, offset) =>
      more && offset + pageHits < maxHits ? offset + pageHits : null,
    placeholderData: keepPreviousData,
    // Nothing keeps a result current that is not shown.
    gcTime: 0,
    ...polling<{ pages: { lag: number }[] }>(
      (data) => data?.pages.length === 1 && data.pages[0]?.lag !== 0 && lagRetryMs,
    ),
  })
  const { data, error, isFetching, hasNextPage, fetchNextPage, refetch } = search
  const found = data?.pages.flatMap((page) => page.hits) ?? []
  const channels = [...new Set(found.map(({ channel }) => channel))]
  const isShown = useRefetchIf(useIsRevised(channels, data?.pages), search)
  // A new message shifts the pages, so a hit can be on 2 of them.
  const hits = isShown ? [...new Map(found.map((hit) => [keyOf(hit), hit])).values()] : []
  const { lag = 0, more = false } = data?.pages.at(-1) ?? {}
  const failure = error === null ? null : failureOf(error)
  const count = more
    ? plural(hits.length, { one: 'The newest # message', other: 'The newest # messages' })
    : plural(hits.length, { one: '# message', other: '# messages' })
  return (
    <section aria-label={t`Messages found`} aria-busy={isFetching}>
      <p className={css.heading} role="status">
        {hits.length > 0 ? count : failure ? '' : data === undefined ? t`Searching…` : t`No messages found`}
      </p>
      <ul className={css.hits}>
        {hits.map((hit) => (
          <Hit key={keyOf(hit)} hit={hit} />
        ))}
      </ul>
      {failure && (
        <p className={find.problem} role="alert">
          {failure.text}
        </p>
      )}
      {failure && failure.code !== 'bad-request' && failure.code !== 'not-found' && (
        <button type="button" className={css.more} onClick={() => void refetch()}>
          <Trans>Try again</Trans>
        </button>
      )}
      {hasNextPage && !failure && (
        <button type="button" className={css.more} onClick={() => void fetchNextPage()}>
          <Trans>Show more</Trans>
        </button>
      )}
      {more && !hasNextPage && !isFetching && (
        <p className={css.note}>
          <Trans>Add a word or a filter to find older messages.</Trans>
        </p>
      )}
      {lag > 0 && (
        <p className={css.note}>
          {plural(lag, {
            one: '# newer message is not searchable yet.',
            other: '# newer messages are not searchable yet.',
          })}
        </p>
      )}
    </section>
  )
}

function Hit({ hit }: { hit: SearchHit }) {
  const address = usePageQuery()
  const channel = useLive((state) => state.channels.get(hit.channel))
  const title = channel ? channelTitle(channel) : hit.channelTitle
  const english = hit.data?.nodeText ? hit.body : ''
  const translation = useEntryText(english, hit)
  const snippet = translation === english ? hit.snippet : translatedSnippet(hit.snippet, translation)
  return (
    <li>
      <button
        type="button"
        className={css.hit}
        aria-current={address.get('id') === hit.channel && address.get('seq') === String(hit.seq)}
        onClick={() => showMessage(hit.channel, hit.seq === 0 ? null : hit.seq)}
      >
        <span className={css.place}>
          {channel?.kind === 'direct' ? (
            <Trans>
              Conversation with <bdi>{ph({ name: title })}</bdi>
            </Trans>
          ) : (
            <bdi>#{title}</bdi>
          )}
        </span>
        <span className={css.byline}>
          <bdi>{hit.fromName}</bdi>
          <time dateTime={new Date(hit.at).toISOString()}>
            {formatDate(hit.at)} {formatTime(hit.at)}
          </time>
          {hit.files !== undefined && <PaperclipIcon title={t`With an attached file`} />}
        </span>
        <span className={css.snippet} dir="auto">
          {snippetParts(snippet).map((part, index) =>
            // biome-ignore lint/suspicious/noArrayIndexKey: parts of one text have no identity but their position
            part.kind === 'hit' ? <mark key={index}>{part.text}</mark> : part.text,
          )}
        </span>
        {hit.seq === 0 && <span className={css.place}>{t`queued at this site`}</span>}
      </button>
    </li>
  )
}
