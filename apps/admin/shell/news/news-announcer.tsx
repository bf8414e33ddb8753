'use client'
import { t } from '@lingui/core/macro'
import { useSpokenText } from '../../features/messaging/rich-text/use-tree.ts'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { useAuthorOf } from '../../live/people/use-authors.tsx'
import { useEntryText } from '../../live/use-entry-text.ts'
import { useLive } from '../../live/use-messaging.tsx'

/** Longer texts are cut when they are read out; the whole is in the channel. */
const spokenCharacters = 200

/** Reads new messages of other people out: with their text in the open channel, with its name in any other. */
export function NewsAnnouncer({ openChannel }: { openChannel: string | null }) {
  const authorOf = useAuthorOf()
  const news = useLive((state) => state.news)
  const channel = useLive((state) => (news === null ? undefined : state.channels.get(news.channel)))
  const spoken = useSpokenText(news?.channel === openChannel ? news : { body: '' })
  const body = useEntryText(spoken ?? '', news ?? {})
  const text =
    news === null || channel === undefined || spoken === null
      ? ''
      : news.channel === openChannel
        ? `${authorOf(news.from).displayName}: ${body.slice(0, spokenCharacters)}`
        : t`New message in ${{ channel: channelTitle(channel) }}`
  return (
    <div className="pf-v6-screen-reader" aria-live="polite" aria-atomic="true">
      {text}
    </div>
  )
}
