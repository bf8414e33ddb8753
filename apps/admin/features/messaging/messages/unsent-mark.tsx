'use client'
import { t } from '@lingui/core/macro'
import { Tag } from '../../../components/chat/tag.tsx'
import { useLive } from '../../../live/use-messaging.tsx'

/** Marks a channel, or the thread of `root`, while a message of the user has failed or waits for a connection. */
export function UnsentMark({ channel, root }: { channel: string; root?: number }) {
  const tone = useLive(({ sends, link }) => {
    const own = sends.get(channel)?.filter(({ reply }) => root === undefined || reply === root) ?? []
    if (own.some(({ failure }) => failure !== null)) return 'danger'
    return own.some(({ isKept, delay }) => !isKept && (delay || link.state !== 'live')) ? 'warning' : null
  })
  return tone && <Tag tone={tone}>{t`Unsent`}</Tag>
}
