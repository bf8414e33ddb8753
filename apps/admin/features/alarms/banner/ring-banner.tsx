'use client'
/** The banner of the ring list. It shows 1 item whole, and previews of others. */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { plural, t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { useCallback, useLayoutEffect, useRef, useState } from 'react'
import { paths } from '../../../lib/paths.ts'
import { shorten } from '../../../lib/text/shorten.ts'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import { SoundBlocked } from '../../messaging/urgent/banners.tsx'
import css from '../../messaging/urgent/urgent.module.css'
import { useOpen } from '../../messaging/urgent/use-open.ts'
import { AlarmActions } from '../card/alarm-actions.tsx'
import { GuardedButton } from '../card/guarded-button.tsx'
import type { AlarmItem, MessageItem, RingItem } from '../ringer/ring-list.ts'
import { returnsAfterSilence } from '../ringer/ringer.ts'
import { useRinger } from '../ringer/use-ringer.ts'
import { useOpenItem } from '../ringer/use-rings.ts'
import { AlarmContent, MessageContent, useItemText } from './item-content.tsx'
import type { BannerSize } from './use-banner-size.ts'

const previewsMax = 2
const previewCharacters = 80

type Item = AlarmItem | MessageItem

/** Requests for help have a notice of their own. */
const isShown = (item: RingItem): item is Item => item.kind !== 'help'

function useItems(): { items: Item[]; newest: Item[]; isSilenced: boolean } {
  const { items: all, newestFirst, isSilenced } = useRinger()
  const items = all.filter(isShown)
  const newest = newestFirst
    .slice(0, previewsMax + 2)
    .flatMap((key) => items.find((item) => item.key === key) ?? [])
  return { items, newest, isSilenced }
}

function countText(items: readonly Item[]): string {
  const messages = items.filter(({ kind }) => kind === 'message').length
  const unstored = items.filter((item) => item.kind === 'alarm' && item.alarm.unstored).length
  const alarms = items.length - messages - unstored
  return [
    alarms > 0 && plural(alarms, { one: '# alarm to acknowledge', other: '# alarms to acknowledge' }),
    unstored > 0 && plural(unstored, { one: '# alarm not yet stored', other: '# alarms not yet stored' }),
    messages > 0 && plural(messages, { one: '# urgent message', other: '# urgent messages' }),
  ]
    .filter(Boolean)
    .join(' · ')
}

/** Has no answers, because it shows only the start of the newest text, which may be far down the list. */
export function RingBar({ layout }: { layout: BannerSize }) {
  const { items, newest, isSilenced } = useItems()
  return (
    <div role="alert" className={`${css.banner} ${css.bar}`} data-tone={items[0]?.priority}>
      <BellIcon className={css.icon} />
      <p className={css.text}>
        <strong>{countText(items)}</strong>
        {isSilenced && ` · ${t`Silenced`}`}
        {items.length > 1 && newest[0] && (
          <span className={css.newest}>
            {t`Newest:`} <Preview item={newest[0]} />
          </span>
        )}
      </p>
      <div className={css.actions}>
        {!isSilenced && <button type="button" onClick={layout.silence}>{t`Silence`}</button>}
        <button type="button" onClick={layout.expand}>{t`Show alarm`}</button>
      </div>
    </div>
  )
}

/** The strictest item, or the one that the user chose. The answers follow the text, so a long text must be scrolled to its end. */
export function RingBanner({ layout, isSoundBlocked }: { layout: BannerSize; isSoundBlocked: boolean }) {
  const { items, newest } = useItems()
  const refused = useAlarms(({ refusal }) => refusal && alarmId(refusal.alarm))
  const [strictest] = items
  // A choice ends when another item becomes the strictest.
  const [choice, setChoice] = useState<{ key: string; insteadOf: string }>()
  const isWanted = ({ key, repeatedBy }: Item) =>
    choice?.insteadOf === strictest?.key ? key === choice?.key : repeatedBy.includes(refused ?? '')
  const item = items.find(isWanted) ?? strictest
  const banner = useRef<HTMLDivElement>(null)
  // biome-ignore lint/correctness/useExhaustiveDependencies: each text starts at its beginning
  useLayoutEffect(() => void banner.current?.scrollTo(0, 0), [item?.contents.join()])
  const [hasAnswersInView, setAnswersInView] = useState(true)
  const watchAnswers = useCallback((answers: HTMLDivElement) => {
    const observer = new IntersectionObserver((changes) =>
      setAnswersInView(changes.at(-1)?.isIntersecting ?? true),
    )
    observer.observe(answers)
    return () => observer.disconnect()
  }, [])
  if (item === undefined || strictest === undefined) return null
  const count = countText(items)
  const previews = [...new Set([strictest, ...newest])].filter((each) => each !== item).slice(0, previewsMax)
  return (
    <div
      ref={banner}
      role="alert"
      tabIndex={-1}
      className={strictest.kind === 'alarm' ? `${css.banner} ${css.alarm}` : css.banner}
      data-tone={item.priority}
    >
      <BellIcon className={css.icon} />
      <div className={css.text}>
        {item.kind === 'alarm' ? (
          <AlarmContent item={item} count={count} />
        ) : (
          <MessageContent message={item.message} count={items.length > 1 ? count : t`Urgent message`} />
        )}
        {isSoundBlocked && <SoundBlocked />}
        {!hasAnswersInView && (
          <p className={css.scrollHint} aria-hidden>
            <span>
              ↓ {t`Scroll down to answer`}
              {items.length > 1 && ` · ${count}`}
            </span>
          </p>
        )}
      </div>
      <div ref={watchAnswers} className={css.actions}>
        <Actions item={item} items={items} layout={layout} />
      </div>
      {strictest.kind === 'alarm' && previews.length > 0 && (
        <div className={css.previews}>
          <span>{t`Also waiting:`}</span>
          {previews.map((each) => (
            <button
              key={each.key}
              type="button"
              onClick={() => {
                setChoice({ key: each.key, insteadOf: strictest.key })
                banner.current?.focus()
              }}
            >
              <Preview item={each} />
            </button>
          ))}
        </div>
      )}
    </div>
  )
}

function Actions({ item, items, layout }: { item: Item; items: readonly Item[]; layout: BannerSize }) {
  const { isSilenced } = useRinger()
  const [open, openItem] = [useOpen(), useOpenItem()]
  const hasList =
    item.kind === 'alarm' && (item.alarm.unstored || items.filter(({ kind }) => kind === 'alarm').length > 1)
  const silenceLabel = items.some(returnsAfterSilence) ? t`Silence for 1 min` : t`Silence`
  const show = () => {
    layout.reveal()
    if (hasList) open(paths.alarms())
    else openItem(item)
  }
  return (
    <>
      {item.kind === 'alarm' && <AlarmActions alarm={item.alarm} variant="banner" />}
      <GuardedButton onClick={layout.silence}>
        {isSilenced && layout.size === 'banner' ? t`Silenced` : silenceLabel}
      </GuardedButton>
      <GuardedButton data-kind={item.kind === 'message' ? 'primary' : undefined} onClick={show}>
        {hasList ? t`View all` : t`Open message`}
      </GuardedButton>
    </>
  )
}

function Preview({ item }: { item: Item }) {
  // First lines can be equal, like the headings of alerts.
  const text = useItemText(item)
    .trim()
    .replaceAll(/\s*\n\s*/g, ' · ')
  return <bdi>{shorten(text, previewCharacters, 1) || '…'}</bdi>
}
