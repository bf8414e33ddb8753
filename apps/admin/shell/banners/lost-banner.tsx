'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Notice, NoticeButton } from '../../components/notice/notice.tsx'
import { channelTitle } from '../../live/channels/channel-looks.tsx'
import { useLive, useMessaging } from '../../live/use-messaging.tsx'

/** Says which messages this page had shown that the node does not have any more, until it is closed. */
export function LostNotice() {
  const messaging = useMessaging()
  const lost = useLive((state) => state.lost)
  const channels = useLive((state) => state.channels)
  const texts = lost.flatMap(({ channel: id, from, to }) => {
    const channel = channels.get(id)
    if (channel === undefined) return []
    const name = channelTitle(channel)
    return [from === to ? t`${name}: message ${from}` : t`${name}: messages ${from} to ${to}`]
  })
  if (texts.length === 0) return null
  const missing = texts.join('; ')
  return (
    <Notice
      kind="undelivered"
      title={t`Some messages were lost`}
      actions={<NoticeButton onClick={() => messaging.forgetLost()}>{t`Close`}</NoticeButton>}
    >
      <Trans>
        The node was rolled back to an earlier state. Missing: {missing}. Resend any messages that are still
        needed.
      </Trans>
    </Notice>
  )
}
