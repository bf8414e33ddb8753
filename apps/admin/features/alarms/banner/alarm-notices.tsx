'use client'
/** The bars for requests for help, and for answers that are unsent or refused. A toast would be hidden by a full-screen alarm. */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import { plural, t } from '@lingui/core/macro'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { type ReactNode, useContext, useEffect, useState } from 'react'
import { paths } from '../../../lib/paths.ts'
import { shorten } from '../../../lib/text/shorten.ts'
import { isolated } from '../../../lib/text/shown-name.ts'
import type { Alarm } from '../../../live/alarms/alarm.ts'
import type { AlarmsState } from '../../../live/alarms/alarm-store.ts'
import type { UnsentAnswer } from '../../../live/alarms/answers.ts'
import { AlarmsContext, useAlarms } from '../../../live/alarms/use-alarms.ts'
import { useEntryText } from '../../../live/use-entry-text.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import { SoundBlocked } from '../../messaging/urgent/banners.tsx'
import css from '../../messaging/urgent/urgent.module.css'
import { useOpen } from '../../messaging/urgent/use-open.ts'
import { helpText } from '../card/alarm-state.tsx'
import { GuardedButton } from '../card/guarded-button.tsx'
import type { HelpItem } from '../ringer/ring-list.ts'
import { useRinger } from '../ringer/use-ringer.ts'
import { useOpenItem } from '../ringer/use-rings.ts'
import { LocationPrompt } from './location-prompt.tsx'

/** A connected node normally confirms an answer within this time. */
const confirmMs = 1_000
const quotedCharacters = 60

const hasAskedForHelp = ({ needsHelp, closed, unsent }: Alarm) =>
  needsHelp && closed === null && unsent === null

export const hasNotices = ({ all, unsent, refusal }: AlarmsState): boolean =>
  unsent.length > 0 || refusal !== null || all.some(hasAskedForHelp)

interface NoticeProps {
  reveal: () => void
  isSoundBlocked: boolean
}

export function AlarmNotices({ reveal, isSoundBlocked }: NoticeProps) {
  const { all, unsent, refusal } = useAlarms((state) => state)
  const help = useRinger().items.find((item) => item.kind === 'help')
  return (
    <>
      {help && <HelpRequests item={help} reveal={reveal} isSoundBlocked={isSoundBlocked} />}
      {refusal && <Refused refusal={refusal} />}
      {unsent.length > 0 && <Unsent count={unsent.length} hasHelp={unsent.includes('help')} />}
      {all.some(hasAskedForHelp) && <OwnRequest reveal={reveal} />}
    </>
  )
}

export function Notice({
  title,
  isUrgent,
  actions,
  children,
}: {
  title: string
  isUrgent?: boolean
  actions?: ReactNode
  children: ReactNode
}) {
  return (
    <div role="alert" className={`${css.banner} ${css.notice}`} data-tone={isUrgent ? 'urgent' : 'notice'}>
      <ExclamationTriangleIcon className={css.icon} />
      <div className={css.text}>
        <strong>{title}</strong>
        <div className={css.detail}>{children}</div>
      </div>
      {actions && <div className={css.actions}>{actions}</div>}
    </div>
  )
}

/** Rings until the sender or manager opens the board or dismisses it. */
function HelpRequests({ item, reveal, isSoundBlocked }: NoticeProps & { item: HelpItem }) {
  const { alarm, contents } = item
  const store = useContext(AlarmsContext)
  const openItem = useOpenItem()
  const dismiss = () => store?.dismissHelp(alarm.key)
  const text = useEntryText(alarm.text, alarm)
  const onOpen = () => {
    reveal()
    openItem(item)
  }
  const actions = (
    <>
      <button type="button" data-kind="primary" onClick={onOpen}>{t`Show names`}</button>
      <GuardedButton key={contents.join()} onClick={dismiss}>{t`Dismiss`}</GuardedButton>
    </>
  )
  return (
    <Notice isUrgent title={helpText(alarm.helpRequests ?? 0)} actions={actions}>
      <bdi>{shorten(text, quotedCharacters, 1)}</bdi>
      {isSoundBlocked && <SoundBlocked />}
    </Notice>
  )
}

function Refused({ refusal }: { refusal: UnsentAnswer }) {
  const store = useContext(AlarmsContext)
  const asksAgain = useAlarms(({ waiting }) => waiting.some((alarm) => alarm.key === alarmId(refusal.alarm)))
  const dismiss = <button type="button" onClick={() => store?.answers.dismiss(refusal)}>{t`Dismiss`}</button>
  return (
    <Notice title={t`Your answer was not recorded`} actions={dismiss}>
      {asksAgain && refusal.failure?.code === 'conflict'
        ? t`The alarm has changed. Read it and answer again.`
        : refusal.failure?.text}
    </Notice>
  )
}

function Unsent({ count, hasHelp }: { count: number; hasHelp: boolean }) {
  const isConnected = useLiveOr(false, ({ link }) => link.state === 'live')
  const [isLate, setLate] = useState(false)
  useEffect(() => {
    const timer = setTimeout(setLate, confirmMs, true)
    return () => clearTimeout(timer)
  }, [])
  if (isConnected && !isLate) return null
  return (
    <Notice title={plural(count, { one: '# answer not sent yet', other: '# answers not sent yet' })}>
      {hasHelp && `${t`Call for help in another way if you can.`} `}
      {t`Keep Holdfast open. It retries automatically.`}
    </Notice>
  )
}

function OwnRequest({ reveal }: { reveal: () => void }) {
  const open = useOpen()
  const isOutage = useLiveOr(false, ({ coreLink: home }) => home?.isConnected === false)
  const alarm = useAlarms(({ all }) => all.find(hasAskedForHelp))
  const taker = alarm?.helpTakenBy
  const show = (url: string) => {
    reveal()
    open(url)
  }
  return (
    <Notice
      title={t`You asked for help`}
      actions={<button type="button" onClick={() => show(paths.alarms())}>{t`Change answer`}</button>}
    >
      {taker !== undefined && `${t`${{ name: isolated(taker) }} has taken your request.`} `}
      {isOutage &&
        taker === undefined &&
        `${t`The link to the core is down. Your request may have reached only this site.`} `}
      {alarm && <LocationPrompt alarm={alarm} onOpen={show} />}
    </Notice>
  )
}
