'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { useContext, useEffect, useEffectEvent, useRef } from 'react'
import { useNow } from '../components/hooks/use-now.ts'
import { AlarmBanner, AlarmBar } from '../features/alarms/banner/alarm-banner.tsx'
import { AlarmNotices, hasNotices } from '../features/alarms/banner/alarm-notices.tsx'
import { NoConnectionNotice, useIsCutOff } from '../features/alarms/banner/no-connection.tsx'
import { UnsentAlarms, useUnsentAlarms } from '../features/alarms/banner/unsent-alarms.tsx'
import { UnstoredAlarms } from '../features/alarms/banner/unstored-alarms.tsx'
import { useAlarmRings } from '../features/alarms/banner/use-alarm-rings.ts'
import { useBannerSize } from '../features/alarms/banner/use-banner-size.ts'
import { useAlarms } from '../features/alarms/store/use-alarms.ts'
import { announceUrgent } from '../features/messaging/notifications/system-notifications.ts'
import { useAlarm } from '../features/messaging/notifications/use-alarm.ts'
import { usePlainText } from '../features/messaging/rich-text/use-tree.ts'
import { Banners, SoundBlocked } from '../features/messaging/urgent/banners.tsx'
import css from '../features/messaging/urgent/urgent.module.css'
import type { UrgentMessage } from '../features/messaging/urgent/urgent-inbox.ts'
import { useOpen } from '../features/messaging/urgent/use-open.ts'
import { UrgentContext, useUrgent } from '../features/messaging/urgent/use-urgent.ts'
import { formatDateTime, formatTime } from '../lib/format.ts'
import { paths } from '../lib/paths.ts'
import { shorten } from '../lib/text/shorten.ts'
import { channelTitle } from '../live/channels/channel-looks.tsx'
import { unreadText } from '../live/live-state.ts'
import { usePerson } from '../live/people/people.ts'
import { useLiveOr } from '../live/use-messaging.tsx'
import { useEntryText } from '../live/use-server-text.ts'

/** The banner shows and reads out this much; the conversation has the whole text. */
const shownCharacters = 200
const shownLines = 3
/** A message that is opened within this time, in any tab, gets no desktop notification. */
const settleMs = 1_000
/** An older message is shown with its date. */
const recentMs = 12 * 3600_000

/** The banners, sound and desktop notifications for alarms and urgent messages, on every page. */
export function UrgentAlert() {
  const newest = useUrgent(({ messages }) => messages.at(-1))
  const isSoundBlocked = useAlarm(useUrgent(({ sounding }) => sounding))
  const alarmKey = useAlarms(({ waiting, helpNotice, unstored }) =>
    [
      waiting.reduce((at, { askedAt }) => Math.max(at, askedAt), 0) || '',
      helpNotice?.key,
      unstored.alarms.findLast(({ rings }) => rings)?.id,
    ].join(''),
  )
  const unsent = useUnsentAlarms()
  const hasUnstored = useAlarms(({ unstored }) => unstored.alarms.length + unstored.omitted > 0)
  const isCutOff = useIsCutOff()
  const showsNotices = useAlarms(hasNotices) || unsent.length > 0 || hasUnstored || isCutOff
  const isRingBlocked = useAlarmRings()
  const layout = useBannerSize()
  const { size, reveal } = layout
  if (newest === undefined && size === 'none' && !showsNotices) return null
  return (
    <Banners isFullScreen={size === 'full-screen'} alarmKey={alarmKey}>
      {hasUnstored && <UnstoredAlarms />}
      {isCutOff && <NoConnectionNotice />}
      <UnsentAlarms unsent={unsent} reveal={reveal} />
      <AlarmNotices reveal={reveal} />
      {size === 'bar' && <AlarmBar onExpand={layout.expand} />}
      {(size === 'banner' || size === 'full-screen') && (
        <AlarmBanner layout={layout} isSoundBlocked={isRingBlocked} />
      )}
      {newest && <UrgentBanner message={newest} isSoundBlocked={isSoundBlocked} reveal={reveal} />}
    </Banners>
  )
}

function UrgentBanner({
  message,
  isSoundBlocked,
  reveal,
}: {
  message: UrgentMessage
  isSoundBlocked: boolean
  reveal: () => void
}) {
  const openUrl = useOpen()
  const inbox = useContext(UrgentContext)
  const count = useUrgent(({ messages }) => messages.length)
  const isSounding = useUrgent(({ sounding }) => sounding !== null)
  const channel = useLiveOr(undefined, (state) => state.channels.get(message.channel))
  const sender = usePerson(message.from)?.displayName
  const now = useNow()
  const openButton = useRef<HTMLButtonElement>(null)
  const title = channel === undefined ? '' : channelTitle(channel)
  const isDirect = channel?.kind === 'direct'

  const url =
    message.seq === null ? paths.messages(message.channel) : paths.message(message.channel, message.seq)
  const open = () => {
    reveal()
    openUrl(url, () => inbox?.request(message))
  }
  const notify = useEffectEvent(() => {
    if (!isSounding) return
    const text = isDirect ? t`From ${{ name: title }}` : t`In ${{ name: title }}`
    void announceUrgent({
      title: t`Urgent message`,
      text,
      tag: `${message.channel} urgent`,
      url,
      onOpen: open,
    })
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: once for each message
  useEffect(() => {
    const timer = setTimeout(notify, settleMs)
    return () => clearTimeout(timer)
  }, [message.key])

  const body = useEntryText(usePlainText(message), {
    id: message.key.slice(message.from.length + 1),
    from: message.from,
  })
  const shown = shorten(body, shownCharacters, shownLines)
  return (
    <div role="alert" className={css.banner}>
      <ExclamationTriangleIcon className={css.icon} />
      <div className={css.text}>
        <p>
          <Heading
            count={count}
            sender={sender ?? (isDirect ? title : '…')}
            channel={isDirect ? null : title}
            time={now - message.at < recentMs ? formatTime(message.at) : formatDateTime(message.at)}
          />
        </p>
        <p className={css.body} dir="auto">
          {shown}
        </p>
        {shown !== body && <p className={css.detail}>{t`Shortened. Open the message to read all of it.`}</p>}
        {isSoundBlocked && <SoundBlocked />}
      </div>
      <div className={css.actions}>
        <button ref={openButton} type="button" data-kind="primary" onClick={open}>
          <Trans>Open message</Trans>
        </button>
        {isSounding && (
          <button
            type="button"
            onClick={() => {
              inbox?.silence()
              openButton.current?.focus()
            }}
          >
            <Trans>Silence</Trans>
          </button>
        )}
      </div>
    </div>
  )
}

interface HeadingProps {
  count: number
  sender: string
  /** Null for a direct message. */
  channel: string | null
  time: string
}

function Heading({ count, sender, channel, time }: HeadingProps) {
  if (count === 1)
    return channel === null ? (
      <Trans>
        <strong>Urgent message</strong> from <bdi>{sender}</bdi>, {time}
      </Trans>
    ) : (
      <Trans>
        <strong>Urgent message</strong> from <bdi>{sender}</bdi> in <bdi>{channel}</bdi>, {time}
      </Trans>
    )
  const total = unreadText(count) ?? '0'
  return channel === null ? (
    <Trans>
      <strong>{total} urgent messages</strong>, newest from <bdi>{sender}</bdi>, {time}
    </Trans>
  ) : (
    <Trans>
      <strong>{total} urgent messages</strong>, newest from <bdi>{sender}</bdi> in <bdi>{channel}</bdi>,{' '}
      {time}
    </Trans>
  )
}
