'use client'
import type { AlarmRef } from '@holdfast/api/contract/alarm-state'
import { type AlarmTimeline, isAboutRecipient } from '@holdfast/api/contract/alarm-timeline'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import { SidePanel } from '../../../components/chat/side-panel.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { usePageQuery } from '../../../lib/navigation/page-query.ts'
import { EntryText } from '../../../live/use-entry-text.ts'
import { useSession } from '../../../session/use-session.ts'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import { eventsFor, rowsOf } from './rows.ts'
import css from './timeline.module.css'
import { TimelineRows } from './timeline-rows.tsx'

/** The timeline of the alarm in the address. */
export function TimelinePanel() {
  const query = usePageQuery()
  const [channel = '', from = '', id = ''] = ['channel', 'from', 'alarm'].map((name) => query.get(name) ?? '')
  return <Panel key={`${from} ${id}`} target={{ channel, from, id }} />
}

function Panel({ target }: { target: AlarmRef }) {
  const { data, error, refetch } = useQuery({ ...trpc.alarms.timeline.queryOptions(target), gcTime: 0 })
  return (
    <SidePanel title={t({ message: 'Timeline', context: 'alarm' })}>
      {error !== null && <FailureAlert error={error} onRetry={() => void refetch()} />}
      {error === null && (data ? <Timeline timeline={data} /> : <Loading label={t`Loading…`} />)}
    </SidePanel>
  )
}

function Timeline({ timeline }: { timeline: AlarmTimeline }) {
  const { alarm, people, isOwnOnly, partial, truncated } = timeline
  const { personId } = useSession()
  const [search, setSearch] = useState('')
  const [isOnlyMe, setOnlyMe] = useState(false)
  const wanted = search.trim().toLowerCase()
  const events = useMemo(
    () =>
      eventsFor(timeline, (index) => {
        const { id = '', name = '', displayName = '' } = timeline.people[index] ?? {}
        return isOnlyMe ? id === personId : `${name}\n${displayName}`.toLowerCase().includes(wanted)
      }),
    [timeline, wanted, isOnlyMe, personId],
  )
  const rows = useMemo(() => rowsOf(events), [events])
  const isNobody = (isOnlyMe || wanted !== '') && !events.some(isAboutRecipient)
  return (
    <div className={css.timeline}>
      <header>
        <p dir="auto">
          <EntryText text={alarm.text} of={alarm} />
        </p>
        <small>
          <bdi>{alarm.senderName}</bdi> {alarm.channelName !== null && <bdi>#{alarm.channelName}</bdi>}
        </small>
      </header>
      {partial && (
        <p className="hf-callout" role="status">
          {t`Partial timeline: this site cannot reach the core, which has the other rings and events.`}
        </p>
      )}
      {truncated && (
        <p className="hf-callout">{t`This alarm has more events than a timeline holds, so some are missing.`}</p>
      )}
      {isOwnOnly ? (
        <small>{t`Only the sender and the channel’s managers see the other recipients.`}</small>
      ) : (
        <div className={css.filters}>
          <input
            type="search"
            value={search}
            maxLength={100}
            disabled={isOnlyMe}
            aria-label={t`Find a recipient`}
            placeholder={t`Find a recipient`}
            onChange={({ target }) => setSearch(target.value)}
          />
          <label>
            <input type="checkbox" checked={isOnlyMe} onChange={({ target }) => setOnlyMe(target.checked)} />
            {t`Only me`}
          </label>
        </div>
      )}
      {isNobody && (
        <p className={css.hint} role="status">
          {isOnlyMe
            ? t`This timeline has no ring for you. An alarm asks the members of its channel, except its sender.`
            : t`No recipient matches.`}
        </p>
      )}
      <TimelineRows rows={rows} people={people} />
      <small>{t`“Sent” means that the node wrote the alarm to the device. Only an answer shows that someone noticed it.`}</small>
    </div>
  )
}
