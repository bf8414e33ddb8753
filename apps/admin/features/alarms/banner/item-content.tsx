'use client'
/** The text and origin of an item in the banner. */
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { useNow } from '../../../components/hooks/use-now.ts'
import { formatDateTime } from '../../../lib/format.ts'
import { shorten } from '../../../lib/text/shorten.ts'
import { isCleared, isRevised } from '../../../live/alarms/alarm.ts'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import { channelTitle } from '../../../live/channels/channel-looks.tsx'
import { usePerson } from '../../../live/people/people.ts'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { usePlainText } from '../../messaging/rich-text/use-tree.ts'
import css from '../../messaging/urgent/urgent.module.css'
import type { UrgentMessage } from '../../messaging/urgent/urgent-inbox.ts'
import { Countdown, groupedText, revisionText, shortTime } from '../card/alarm-state.tsx'
import { Attachments } from '../card/attachments.tsx'
import { EarlierTexts, SummaryTitle } from '../card/earlier-texts.tsx'
import type { AlarmItem, MessageItem } from '../ringer/ring-list.ts'

/** A longer alarm gets a smaller font. Of a longer message, the banner shows and reads out only this much. */
const shortCharacters = 200
const messageLines = 3
/** An older message is shown with its date. */
const recentMs = 12 * 3600_000

/** Plain text, in the user's language if the node wrote it. */
export function useItemText(item: AlarmItem | MessageItem): string {
  const plain = usePlainText(item.kind === 'message' ? item.message : { body: '' })
  const alarmText = useEntryText(
    item.kind === 'alarm' ? item.alarm.text : '',
    item.kind === 'alarm' ? item.alarm : {},
  )
  return item.kind === 'alarm' ? alarmText : plain
}

export function AlarmContent({ item, count }: { item: AlarmItem; count: string }) {
  const { alarm } = item
  const text = useItemText(item)
  const isOffline = useLiveOr(false, ({ link }) => link.state !== 'live')
  return (
    <>
      <SummaryTitle alarm={alarm} />
      <p className={css.body} dir="auto" data-long={text.length > shortCharacters}>
        {text || t`This message is no longer available.`}
      </p>
      <Attachments alarm={alarm} />
      <EarlierTexts alarm={alarm} />
      <p>
        <strong>{count}</strong> ·{' '}
        <Origin sender={alarm.senderName} channel={alarm.channelName} time={shortTime(alarm.at)} />
      </p>
      {alarm.unstored ? (
        <NotStored />
      ) : (
        <p className={css.detail}>
          <Status item={item} />
          {alarm.grouped > 0 && <span aria-live="off"> · {groupedText(alarm.grouped)}</span>}
        </p>
      )}
      {isOffline && !alarm.unstored && (
        <p className={css.detail}>{t`Not connected. This alarm may have changed.`}</p>
      )}
    </>
  )
}

export function MessageContent({ message, count }: { message: UrgentMessage; count: string }) {
  const channel = useLiveOr(undefined, (state) => state.channels.get(message.channel))
  const sender = usePerson(message.from)?.displayName
  const now = useNow()
  const title = channel === undefined ? '' : channelTitle(channel)
  const isDirect = channel?.kind === 'direct'
  const text = usePlainText(message)
  const shown = shorten(text, shortCharacters, messageLines)
  return (
    <>
      <p>
        <strong>{count}</strong> ·{' '}
        <Origin
          sender={sender ?? (isDirect ? title : '…')}
          channel={isDirect ? null : title}
          time={now - message.at < recentMs ? shortTime(message.at) : formatDateTime(message.at)}
        />
      </p>
      <p className={css.body} dir="auto">
        {shown}
      </p>
      {shown !== text && <p className={css.detail}>{t`Shortened. Open the message to read all of it.`}</p>}
    </>
  )
}

function NotStored() {
  const omitted = useAlarms(({ unstored }) => unstored.omitted)
  return (
    <p className={css.detail}>
      {t`Nobody can acknowledge until the node can write again, and the alarm may not have reached others. Tell them in another way.`}
      {omitted > 0 && ` ${t`Not shown: ${omitted}`}`}
    </p>
  )
}

function Status({ item: { alarm, escalations } }: { item: AlarmItem }) {
  if (isCleared(alarm) && alarm.summary) return t`Maintenance has ended`
  if (isCleared(alarm))
    return <span className={css.badge}>{t({ message: 'Cleared', context: 'alarm state' })}</span>
  return (
    <>
      {escalations.length > 0 && !alarm.escalates && <span className={css.badge}>{t`Escalated to you`}</span>}
      {isRevised(alarm) && !alarm.summary && <span className={css.badge}>{revisionText(alarm)}</span>}
      <Countdown alarm={alarm} />
    </>
  )
}

/** @param channel null in a direct conversation */
function Origin({ sender, channel, time }: { sender: string; channel: string | null; time: string }) {
  return channel === null ? (
    <Trans>
      From <bdi>{sender}</bdi>, {time}
    </Trans>
  ) : (
    <Trans>
      From <bdi>{sender}</bdi> in <bdi>{channel}</bdi>, {time}
    </Trans>
  )
}
