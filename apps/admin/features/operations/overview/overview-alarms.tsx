'use client'

import type { AlarmHealthView, OverdueAlarm } from '@holdfast/api/contract/alarm-health'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { type ReactNode, useState } from 'react'
import { Link } from '../../../components/link.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { pagerHelp } from '../../../lib/help.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { recipientsUrl } from '../../alarms/card/addresses.ts'
import css from './overview.module.css'

const rowsShown = 5

function Rows({ label, total, children }: { label: string; total: number; children: ReactNode[] }) {
  const [isExpanded, setIsExpanded] = useState(false)
  const shown = isExpanded ? children : children.slice(0, rowsShown)
  if (total === 0) return null
  return (
    <ul className={css.rows} aria-label={label}>
      {shown}
      {total > shown.length && (
        <li>
          <span className="hf-subtle">{t`Not shown: ${{ count: formatNumber(total - shown.length) }}`}</span>
          {children.length > shown.length && (
            <Button variant="link" isInline onClick={() => setIsExpanded(true)}>{t`Show more`}</Button>
          )}
        </li>
      )}
    </ul>
  )
}

function Remedy({ alarm: { message, channel } }: { alarm: OverdueAlarm }) {
  const may = useAllowed()
  if (message !== null && may('alarms.list')) {
    const entry =
      message.seq === 0 ? paths.messages(message.channel) : paths.message(message.channel, message.seq)
    return <Link href={message.canManage ? recipientsUrl(message) : entry}>{t`Open the alarm`}</Link>
  }
  if (channel !== null && may('channels.listAll'))
    return <Link href={paths.channels(channel.id)}>{t`Find a member to call`}</Link>
  return <span className="hf-subtle">{t`Only its recipients can open it.`}</span>
}

export function OverdueAlarms({ overdue }: Pick<AlarmHealthView, 'overdue'>) {
  return (
    <Rows label={t`Overdue alarms`} total={overdue.total}>
      {overdue.rows.map((alarm, index) => {
        const { senderName, channel, at, acknowledged, recipients } = alarm
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: an alarm that the user may not read has no ID
          <li key={index}>
            <strong>
              {senderName === null
                ? t`Alarm in another conversation`
                : channel
                  ? t`${senderName} in #${{ channel: channel.name }}`
                  : t`${senderName} in a direct conversation`}
            </strong>
            <span className="hf-subtle">
              <RelativeTime at={at} /> · {t`${acknowledged} of ${recipients} acknowledged`}
            </span>
            <Remedy alarm={alarm} />
          </li>
        )
      })}
    </Rows>
  )
}

export function UnreachablePeople({ unreachable }: Pick<AlarmHealthView, 'unreachable'>) {
  const may = useAllowed()
  if (unreachable.total === 0) return null
  return (
    <TitledCard title={t`People who cannot be rung`} isCompact>
      <p className="hf-subtle">
        {t`Ringing needs a connected pager, or an open chat that can play sound.`}{' '}
        <HelpLink section={pagerHelp}>{t`Set up a pager`}</HelpLink>
      </p>
      <Rows label={t`People who cannot be rung`} total={unreachable.total}>
        {unreachable.rows.map(({ id, displayName, hasPager }) => (
          <li key={id}>
            <span>{displayName}</span>
            <span className="hf-subtle">{hasPager ? t`Pager unreachable` : t`No approved pager`}</span>
            {may('people.get') && <Link href={paths.people(id)}>{t`Check devices`}</Link>}
          </li>
        ))}
      </Rows>
    </TitledCard>
  )
}
