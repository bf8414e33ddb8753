'use client'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { useCallback, useLayoutEffect, useRef, useState } from 'react'
import { paths } from '../../../lib/paths.ts'
import { shorten } from '../../../lib/text/shorten.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { EntryText, useEntryText } from '../../../live/use-server-text.ts'
import { SoundBlocked } from '../../messaging/urgent/banners.tsx'
import css from '../../messaging/urgent/urgent.module.css'
import { useOpen } from '../../messaging/urgent/use-open.ts'
import { messageUrl } from '../card/addresses.ts'
import { Countdown, groupedText, revisionText, shortTime } from '../card/alarm-state.tsx'
import { AnswerButtons } from '../card/answer-buttons.tsx'
import { Attachments } from '../card/attachments.tsx'
import { EarlierTexts, SummaryTitle } from '../card/earlier-texts.tsx'
import { GuardedButton } from '../card/guarded-button.tsx'
import { type Alarm, contentKey, isCleared, isRevised } from '../store/alarm.ts'
import { useAlarms } from '../store/use-alarms.ts'
import type { BannerSize } from './use-banner-size.ts'

const previewsMax = 2
const previewCharacters = 80
/** A longer text gets a smaller font. */
const shortCharacters = 200

const countText = (count: number) =>
  plural(count, { one: '# alarm to acknowledge', other: '# alarms to acknowledge' })

const newestFirst = (alarms: readonly Alarm[]): Alarm[] =>
  alarms.toSorted((a, b) => b.askedAt - a.askedAt || b.at - a.at)

/** Has no answers, because it shows only the start of the newest text, which may be far down the list. */
export function AlarmBar({ onExpand }: { onExpand: () => void }) {
  const { waiting, isSilenced } = useAlarms((state) => state)
  return (
    <div role="alert" className={`${css.banner} ${css.bar}`} data-tone={waiting[0]?.priority}>
      <BellIcon className={css.icon} />
      <p className={css.text}>
        <strong>{countText(waiting.length)}</strong>
        {isSilenced && ` · ${t`Silenced`}`}
        {waiting.length > 1 && (
          <span className={css.newest}>
            {t`Newest:`} <Preview alarm={newestFirst(waiting)[0]} />
          </span>
        )}
      </p>
      <div className={css.actions}>
        <button type="button" onClick={onExpand}>{t`Show alarm`}</button>
      </div>
    </div>
  )
}

/** The strictest alarm, or the one that the user chose. The answers follow the text, so a long text must be scrolled to its end. */
export function AlarmBanner({ layout, isSoundBlocked }: { layout: BannerSize; isSoundBlocked: boolean }) {
  const { waiting, isSilenced, refusal } = useAlarms((state) => state)
  const isOffline = useLiveOr(false, ({ link }) => link.state !== 'live')
  const open = useOpen()
  const [strictest] = waiting
  // A choice ends when another alarm becomes the strictest.
  const [choice, setChoice] = useState<{ key: string; insteadOf: string }>()
  const wanted = choice?.insteadOf === strictest?.key ? choice?.key : refusal?.key
  const alarm = waiting.find(({ key }) => key === wanted) ?? strictest
  const banner = useRef<HTMLDivElement>(null)
  const content = alarm && contentKey(alarm)
  // biome-ignore lint/correctness/useExhaustiveDependencies: each text starts at its beginning
  useLayoutEffect(() => void banner.current?.scrollTo(0, 0), [content])
  const [hasAnswersInView, setAnswersInView] = useState(true)
  const watchAnswers = useCallback((answers: HTMLDivElement) => {
    const observer = new IntersectionObserver((changes) =>
      setAnswersInView(changes.at(-1)?.isIntersecting ?? true),
    )
    observer.observe(answers)
    return () => observer.disconnect()
  }, [])
  if (alarm === undefined || strictest === undefined) return null
  const count = waiting.length
  const previews = [...new Set([strictest, ...newestFirst(waiting)])]
    .filter((each) => each !== alarm)
    .slice(0, previewsMax)
  return (
    <div
      ref={banner}
      role="alert"
      tabIndex={-1}
      className={`${css.banner} ${css.alarm}`}
      data-tone={alarm.priority}
    >
      <BellIcon className={css.icon} />
      <div className={css.text}>
        <SummaryTitle alarm={alarm} />
        <p className={css.body} dir="auto" data-long={alarm.text.length > shortCharacters}>
          {alarm.text ? <EntryText text={alarm.text} of={alarm} /> : t`This message is no longer available.`}
        </p>
        <Attachments alarm={alarm} />
        <EarlierTexts alarm={alarm} />
        <p>
          <strong>{countText(count)}</strong> · <Origin alarm={alarm} />
        </p>
        <p className={css.detail}>
          <Status alarm={alarm} />
          {alarm.grouped > 0 && <span aria-live="off"> · {groupedText(alarm.grouped)}</span>}
        </p>
        {isOffline && <p className={css.detail}>{t`Not connected. This alarm may have changed.`}</p>}
        {isSoundBlocked && <SoundBlocked />}
        {!hasAnswersInView && (
          <p className={css.scrollHint} aria-hidden>
            <span>
              ↓ {t`Scroll down to answer`}
              {count > 1 && ` · ${countText(count)}`}
            </span>
          </p>
        )}
      </div>
      <div ref={watchAnswers} className={css.actions}>
        <AnswerButtons alarm={alarm} />
        <GuardedButton onClick={layout.silence}>
          {isSilenced && layout.size === 'banner' ? t`Silenced` : t`Silence for 1 min`}
        </GuardedButton>
        <GuardedButton
          onClick={() => {
            layout.reveal()
            open(count > 1 ? paths.alarms() : messageUrl(alarm))
          }}
        >
          {count > 1 ? t`View all` : t`Open message`}
        </GuardedButton>
      </div>
      {count > 1 && (
        <div className={css.previews}>
          <span>{t`Also waiting:`}</span>
          {previews.map(({ key, text }) => (
            <button
              key={key}
              type="button"
              dir="auto"
              onClick={() => {
                setChoice({ key, insteadOf: strictest.key })
                banner.current?.focus()
              }}
            >
              {shorten(text, previewCharacters, 1) || '…'}
            </button>
          ))}
        </div>
      )}
    </div>
  )
}

function Status({ alarm }: { alarm: Alarm }) {
  if (alarm.summary) return t`Maintenance has ended`
  if (isCleared(alarm))
    return <span className={css.badge}>{t({ message: 'Cleared', context: 'alarm state' })}</span>
  return (
    <>
      {isRevised(alarm) && <span className={css.badge}>{revisionText(alarm)}</span>}
      <Countdown alarm={alarm} />
    </>
  )
}

function Origin({ alarm: { senderName: sender, channelName: channel, at } }: { alarm: Alarm }) {
  const time = shortTime(at)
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

function Preview({ alarm }: { alarm: Alarm | undefined }) {
  return <bdi>{shorten(useEntryText(alarm?.text ?? '', alarm), previewCharacters, 1)}</bdi>
}
