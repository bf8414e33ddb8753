'use client'

import { setHeartbeatRefusal, snmpUserRefusal } from '@holdfast/api/contract/permissions/programs'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Card, CardBody, Flex } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { Link } from '../../../components/link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import type { Column } from '../../../components/tables/data-table.tsx'
import { SearchedTable } from '../../../components/tables/searched-table.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { useRouter } from '../../../lib/failover/use-router.ts'
import { formatExactDuration } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { AlarmRuleDialog } from '../../messaging/tokens/alarm-rule-dialog.tsx'
import { HeartbeatDialog, HeartbeatStatus } from '../../messaging/tokens/heartbeat.tsx'
import { OutgoingDialog } from '../../messaging/tokens/outgoing-dialog.tsx'
import { PreviousTokens } from '../../messaging/tokens/previous-tokens.tsx'
import { PushCaDialog } from '../../messaging/tokens/push-ca-dialog.tsx'
import { refreshTokens } from '../../messaging/tokens/refresh.ts'
import { RotateDialog } from '../../messaging/tokens/rotate-dialog.tsx'
import { SnmpUserDialog } from '../../messaging/tokens/snmp-user-dialog.tsx'
import { TokenDialog } from '../../messaging/tokens/token-dialog.tsx'
import { purposeOf } from '../../messaging/tokens/token-form.ts'
import { hasEditableAddresses } from './addresses.ts'
import { AddressesDialog } from './addresses-dialog.tsx'
import { ConnectFlow } from './connect/connect-flow.tsx'
import { isSource } from './source/source.ts'

/** A heartbeat's last beat is a measurement. */
const heartbeatRefreshMs = 5000

const columns: Column<ProgramView>[] = [
  {
    key: 'name',
    title: t`Name`,
    cell: (program) => <Name program={program} />,
    modifier: 'breakWord',
  },
  {
    key: 'can',
    title: t`Permissions`,
    cell: (program) => (
      <>
        <Purpose program={program} />
        {program.alarmRule && (
          <div className="hf-subtle">{t`Acknowledgement within ${{ deadline: formatExactDuration(program.alarmRule.ack.withinMs) }}`}</div>
        )}
        {program.can.includes('device') && !program.alarmRule && (
          <div className="hf-subtle">{t`No alarm rule`}</div>
        )}
        {program.snmpUser && (
          <div className="hf-subtle">{t`SNMPv3 user ${{ name: program.snmpUser.name }}`}</div>
        )}
      </>
    ),
  },
  {
    key: 'channels',
    title: t`Channels`,
    cell: ({ channels }) =>
      channels
        .map(({ name, isUnassigned }) => (isUnassigned ? t`${{ channel: name }} (not assigned)` : name))
        .join(', ') || '–',
    modifier: 'breakWord',
  },
  {
    key: 'networks',
    title: t`Allowed addresses`,
    cell: ({ networks }) =>
      networks.length === 0 ? t`any` : <span className="hf-code">{networks.join(', ')}</span>,
  },
  {
    key: 'heartbeat',
    title: t`Heartbeat`,
    cell: ({ heartbeat }) => (heartbeat ? <HeartbeatStatus heartbeat={heartbeat} /> : '–'),
  },
  {
    key: 'used',
    title: t`Last used`,
    cell: ({ tokens, isBuiltIn }) =>
      isBuiltIn && tokens.length === 0 ? '–' : <RelativeTime at={lastUse(tokens)} />,
  },
  {
    key: 'until',
    title: t`Expires`,
    cell: (program) => (
      <>
        <End program={program} />
        <div className="hf-subtle">
          <PreviousTokens tokens={program.tokens} />
        </div>
      </>
    ),
  },
]

const lastUse = (tokens: ProgramView['tokens']): number | null =>
  Math.max(0, ...tokens.map(({ usedAt }) => usedAt ?? 0)) || null

function Name({ program }: { program: ProgramView }) {
  const { id, name, displayName } = program
  const hasPage = useAllowed()('equipment.rules') && isSource(program)
  return (
    <>
      {hasPage ? <Link href={paths.equipment(id)}>{displayName}</Link> : displayName}
      {displayName !== name && <div className="hf-subtle">{name}</div>}
    </>
  )
}

function Purpose({ program: { can, pushTo, waiting } }: { program: ProgramView }) {
  if (pushTo === null) return purposeOf(can)
  return (
    <>
      <Trans>Outgoing webhook</Trans>
      <div className="hf-subtle">{t`${{ host: new URL(pushTo).host }}, ${{ count: waiting }} queued`}</div>
    </>
  )
}

function End({ program: { status, tokens, isBuiltIn } }: { program: ProgramView }) {
  const [newest] = tokens
  if (status !== 'active') return t`Suspended`
  if (newest === undefined) return isBuiltIn ? t`Built in` : t`No token`
  return newest.expiresAt === null ? t`Never` : <RelativeTime at={newest.expiresAt} />
}

export function ProgramList() {
  const may = useAllowed()
  const router = useRouter()
  const programs = useQuery({
    ...trpc.tokens.list.queryOptions(),
    ...polling<ProgramView[]>((data = []) => data.some(({ heartbeat }) => heartbeat) && heartbeatRefreshMs),
  })
  const [isAdding, setIsAdding] = useState(false)
  const [isAddingWebhook, setIsAddingWebhook] = useState(false)
  const [trusting, setTrusting] = useState<ProgramView | null>(null)
  const [rotating, setRotating] = useState<ProgramView | null>(null)
  const [revoking, setRevoking] = useState<ProgramView | null>(null)
  const [snmpDevice, setSnmpDevice] = useState<ProgramView | null>(null)
  const [ruledDevice, setRuledDevice] = useState<ProgramView | null>(null)
  const [monitoring, setMonitoring] = useState<ProgramView | null>(null)
  const [testing, setTesting] = useState<ProgramView | null>(null)
  const [addressing, setAddressing] = useState<ProgramView | null>(null)
  const actionsOf = (program: ProgramView) => [
    ...(may('equipment.rules') && isSource(program)
      ? [{ title: t`Inputs and rules`, onClick: () => router.push(paths.equipment(program.id)) }]
      : []),
    ...(may('alarms.delivery') && program.can.includes('device')
      ? [{ title: t`Settings and test…`, onClick: () => setTesting(program) }]
      : []),
    ...(may('tokens.setNetworks') && hasEditableAddresses(program)
      ? [{ title: t`Allowed addresses…`, onClick: () => setAddressing(program) }]
      : []),
    ...(may('tokens.rotate') && !program.isBuiltIn
      ? [{ title: t`New token…`, onClick: () => setRotating(program) }]
      : []),
    ...(may('tokens.setPushCa') && /^https:/i.test(program.pushTo ?? '')
      ? [{ title: t`Trusted CA…`, onClick: () => setTrusting(program) }]
      : []),
    ...(may('tokens.setAlarmRule') && isSource(program)
      ? [{ title: t`Alarm rule…`, onClick: () => setRuledDevice(program) }]
      : []),
    ...(may('tokens.setHeartbeat') && setHeartbeatRefusal(program) === null
      ? [{ title: t`Heartbeat…`, onClick: () => setMonitoring(program) }]
      : []),
    ...(may('tokens.setSnmpUser') && snmpUserRefusal(program) === null
      ? [{ title: t`SNMPv3 user…`, onClick: () => setSnmpDevice(program) }]
      : []),
    ...(may('tokens.revoke') && program.tokens.length > 0
      ? [{ title: t`Revoke…`, onClick: () => setRevoking(program) }]
      : []),
  ]
  return (
    <Card>
      <CardBody>
        <FailureAlert error={programs.error} onRetry={() => void programs.refetch()} />
        {programs.data && (
          <SearchedTable
            label={t`Equipment and programs`}
            columns={columns}
            rows={programs.data}
            rowKey={({ id }) => id}
            textOf={({ name, displayName, networks, channels }) =>
              [name, displayName, ...networks, ...channels.map((each) => each.name)].join(' ')
            }
            actions={actionsOf}
            empty={{
              title: t`No equipment yet`,
              body: t`A UPS, a sensor or a monitoring system can ring the people on duty. Owners and security officers connect it here.`,
            }}
          />
        )}
        <Flex
          columnGap={{ default: 'columnGapLg' }}
          rowGap={{ default: 'rowGapSm' }}
          className="hf-gap-above"
        >
          {may('tokens.create') && (
            <>
              <Button variant="link" isInline onClick={() => setIsAdding(true)}>{t`Add a program`}</Button>
              <Button
                variant="link"
                isInline
                onClick={() => setIsAddingWebhook(true)}
              >{t`Add an outgoing webhook`}</Button>
            </>
          )}
          <a href={paths.sdk()} target="_blank" rel="noreferrer">{t`SDK documentation`}</a>
        </Flex>
      </CardBody>
      {testing !== null && <ConnectFlow program={testing} onClose={() => setTesting(null)} />}
      {addressing !== null && <AddressesDialog program={addressing} onClose={() => setAddressing(null)} />}
      {isAdding && <TokenDialog onClose={() => setIsAdding(false)} />}
      {isAddingWebhook && <OutgoingDialog onClose={() => setIsAddingWebhook(false)} />}
      {trusting !== null && <PushCaDialog program={trusting} onClose={() => setTrusting(null)} />}
      {rotating !== null && <RotateDialog program={rotating} onClose={() => setRotating(null)} />}
      {snmpDevice !== null && <SnmpUserDialog program={snmpDevice} onClose={() => setSnmpDevice(null)} />}
      {ruledDevice !== null && <AlarmRuleDialog program={ruledDevice} onClose={() => setRuledDevice(null)} />}
      {monitoring !== null && <HeartbeatDialog program={monitoring} onClose={() => setMonitoring(null)} />}
      {revoking !== null && (
        <ConfirmDialog
          isDanger
          title={t`Revoke the tokens of ${{ name: revoking.displayName }}?`}
          confirm={t`Revoke`}
          run={async () => {
            await api.tokens.revoke.mutate({ program: revoking.id })
            await refreshTokens()
          }}
          onClose={() => setRevoking(null)}
        >
          <Trans>The program is disconnected immediately and cannot connect until it has a new token.</Trans>
        </ConfirmDialog>
      )}
    </Card>
  )
}
