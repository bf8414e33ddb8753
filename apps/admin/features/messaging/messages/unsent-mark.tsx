'use client'
import { t } from '@lingui/core/macro'
import { Tag } from '../../../components/chat/tag.tsx'
import { isAtRisk } from '../../../live/outbox/operation.ts'
import { useOutbox } from '../../../live/outbox/use-outbox.ts'
import { useLive } from '../../../live/use-messaging.tsx'

/** Marks a channel, or the thread of `root`, while an operation of the user has failed or waits for a connection. */
export function UnsentMark({ channel, root }: { channel: string; root?: number }) {
  const isConnected = useLive(({ link }) => link.state === 'live')
  const tone = useOutbox(({ operations }) => {
    const own = operations
      .filter(isAtRisk)
      .filter(({ frame }) => frame.channel === channel)
      .filter(({ frame }) => root === undefined || (frame.t === 'send' && frame.reply === root))
    if (own.some(({ failure }) => failure)) return 'danger'
    return own.some(({ delay, turn }) => delay || turn === 'held' || !isConnected) ? 'warning' : null
  })
  return tone && <Tag tone={tone}>{t`Unsent`}</Tag>
}
