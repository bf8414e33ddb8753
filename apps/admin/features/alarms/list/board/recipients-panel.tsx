'use client'
import type { AlarmRecipient, AlarmRef, AlarmView } from '@holdfast/api/contract/alarm-state'
import { exportedStatus } from '@holdfast/api/contract/recipient-status'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useContext, useEffect, useMemo } from 'react'
import { SidePanel } from '../../../../components/chat/side-panel.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { type CsvColumns, csvTime, ExportButton } from '../../../../components/tables/export-button.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { usePageQuery } from '../../../../lib/navigation/page-query.ts'
import { isRollCall } from '../../../../live/alarms/alarm.ts'
import { AlarmsContext, useAlarms } from '../../../../live/alarms/use-alarms.ts'
import { Loading } from '../../../messaging/panes/nothing-open.tsx'
import { ListedAlarm } from '../listed-alarm.tsx'
import css from './board.module.css'
import { Board } from './board.tsx'
import { HelpMessagesProvider } from './help-messages.tsx'
import { RollCallContext } from './seen-safe-button.tsx'

const columnsFor = (alarm: AlarmView): CsvColumns<AlarmRecipient> => ({
  person: (row) => row.person,
  displayName: (row) => row.displayName,
  site: (row) => row.site,
  received: (row) => row.received,
  read: (row) => row.read,
  acknowledged: (row) => row.acknowledged,
  acknowledgedAt: (row) => csvTime(row.acknowledgedAt),
  reachable: (row) => row.reachable,
  needsHelp: (row) => row.needsHelp === true,
  // Nothing silences a recipient. The column stays, because spreadsheets refer to the later ones by position.
  silenced: () => false,
  viaEscalation: (row) => row.viaEscalation === true,
  hasLeft: (row) => row.hasLeft === true,
  seenSafeBy: (row) => row.seenSafeBy ?? null,
  helpRequestedAt: (row) => csvTime(row.helpRequestedAt ?? null),
  helpEndedAt: (row) => csvTime(row.helpEndedAt ?? null),
  status: (row) => exportedStatus(row, alarm),
})

/** For the sender and managers: the recipients of the alarm in the address. */
export function RecipientsPanel() {
  const query = usePageQuery()
  const [channel = '', from = '', id = ''] = ['channel', 'from', 'alarm'].map((name) => query.get(name) ?? '')
  return <Recipients key={`${from} ${id}`} target={{ channel, from, id }} />
}

function Recipients({ target }: { target: AlarmRef }) {
  const store = useContext(AlarmsContext)
  const alarm = useAlarms(() => store?.of(target))
  const { data, error, refetch } = useQuery({
    ...trpc.alarms.recipients.queryOptions(target),
    gcTime: 0,
  })
  useEffect(() => data && store?.lookUp(data.alarm), [store, data])
  // biome-ignore lint/correctness/useExhaustiveDependencies: at an edge node, these changes must not wait for the next fetch
  useEffect(() => void refetch(), [refetch, alarm?.helpRequests, alarm?.revision, alarm?.closed?.reason])
  const isForEveryone = (alarm ?? data?.alarm)?.ack.from === 'all'
  // The revision of the listed answers, so that a mark never counts for a round that the leader has not seen.
  const { channel, from, id } = target
  const { seq = 0, revision = id, actions } = data?.alarm ?? {}
  const canMark = actions?.includes('markSafe')
  const rollCall = useMemo(
    () => (canMark ? { channel, from, id, seq, revision } : null),
    [canMark, channel, from, id, seq, revision],
  )
  const loadAll = async () => {
    const { recipients: rows } = await api.alarms.recipients.query(target)
    return { rows, total: rows.length }
  }
  return (
    <SidePanel
      isWide={isForEveryone}
      title={t`Recipients`}
      actions={
        data && (
          <ExportButton
            name="acknowledgements"
            columns={columnsFor(data.alarm)}
            loadPage={loadAll}
            rowKey={(row) => row.personId}
          />
        )
      }
    >
      {error !== null && <FailureAlert error={error} onRetry={() => void refetch()} />}
      <div className={css.board}>
        {alarm && <ListedAlarm alarm={alarm} />}
        {data && (
          <RollCallContext value={rollCall}>
            <HelpMessagesProvider alarm={data.alarm}>
              <Board
                recipients={data.recipients}
                isRollCall={isRollCall(data.alarm)}
                hasCounts={isForEveryone}
              />
            </HelpMessagesProvider>
          </RollCallContext>
        )}
        {data === undefined && error === null && <Loading label={t`Loading…`} />}
      </div>
    </SidePanel>
  )
}
