'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { Button, Card, CardBody, CardTitle, Content, Flex } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { type Column, DataTable } from '../../components/data-table.tsx'
import { FailureAlert } from '../../components/failure-alert.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import { api, trpc } from '../../lib/api.ts'
import { paths } from '../../lib/paths.ts'
import { useAllowed } from '../session/use-session.ts'
import { OutgoingDialog } from './outgoing-dialog.tsx'
import { PushCaDialog } from './push-ca-dialog.tsx'
import { refreshTokens } from './refresh.ts'
import { RotateDialog } from './rotate-dialog.tsx'
import { SnmpUserDialog } from './snmp-user-dialog.tsx'
import { TokenDialog } from './token-dialog.tsx'
import { purposeOf } from './token-form.ts'

const columns: Column<ProgramView>[] = [
  {
    key: 'name',
    title: 'Program',
    cell: ({ name, displayName }) => (
      <>
        {displayName}
        {displayName !== name && <div className="hf-subtle">{name}</div>}
      </>
    ),
    modifier: 'breakWord',
  },
  {
    key: 'can',
    title: 'May',
    cell: (program) => (
      <>
        <Purpose program={program} />
        {program.snmpUser && <div className="hf-subtle">SNMPv3 user {program.snmpUser.name}</div>}
      </>
    ),
  },
  {
    key: 'channels',
    title: 'In',
    cell: ({ channels }) => channels.map(({ name }) => name).join(', ') || '–',
    modifier: 'breakWord',
  },
  {
    key: 'networks',
    title: 'From',
    cell: ({ networks }) =>
      networks.length === 0 ? 'anywhere' : <span className="hf-code">{networks.join(', ')}</span>,
  },
  { key: 'used', title: 'Last used', cell: ({ tokens }) => <RelativeTime at={lastUse(tokens)} /> },
  { key: 'until', title: 'Good until', cell: (program) => <End program={program} /> },
]

const lastUse = (tokens: ProgramView['tokens']): number | null =>
  Math.max(0, ...tokens.map(({ usedAt }) => usedAt ?? 0)) || null

function Purpose({ program: { can, pushTo, waiting } }: { program: ProgramView }) {
  if (pushTo === null) return purposeOf(can)
  return (
    <>
      Outgoing webhook
      <div className="hf-subtle">
        {new URL(pushTo).host}, {waiting} waiting
      </div>
    </>
  )
}

function End({ program: { status, tokens } }: { program: ProgramView }) {
  const [newest] = tokens
  if (status !== 'active') return 'The program is suspended'
  if (newest === undefined) return 'It has no token'
  return newest.expiresAt === null ? 'No end' : <RelativeTime at={newest.expiresAt} />
}

/** Programs that take part, and the tokens by which they come in. */
export function TokensTab() {
  const may = useAllowed()
  const programs = useQuery(trpc.tokens.list.queryOptions())
  const [isAdding, setIsAdding] = useState(false)
  const [isAddingWebhook, setIsAddingWebhook] = useState(false)
  const [trusting, setTrusting] = useState<ProgramView | null>(null)
  const [rotating, setRotating] = useState<ProgramView | null>(null)
  const [revoking, setRevoking] = useState<ProgramView | null>(null)
  const [snmpDevice, setSnmpDevice] = useState<ProgramView | null>(null)
  const actionsOf = (program: ProgramView) => [
    ...(may('tokens.rotate') ? [{ title: 'New token…', onClick: () => setRotating(program) }] : []),
    ...(may('tokens.setPushCa') && /^https:/i.test(program.pushTo ?? '')
      ? [{ title: 'Trusted CA…', onClick: () => setTrusting(program) }]
      : []),
    ...(may('tokens.setSnmpUser') && program.can.includes('device')
      ? [{ title: 'SNMPv3 user…', onClick: () => setSnmpDevice(program) }]
      : []),
    ...(may('tokens.revoke') && program.tokens.length > 0
      ? [{ title: 'Revoke…', onClick: () => setRevoking(program) }]
      : []),
  ]
  return (
    <Card>
      <CardTitle component="h2">Tokens for programs</CardTitle>
      <CardBody>
        <Content component="p">
          Alarm systems, displays and scripts come in with a token. It opens the channels that you choose, and
          nothing else. For Node, browsers and Python there is a{' '}
          <a href={paths.sdk()} target="_blank" rel="noreferrer">
            client with its documentation
          </a>
          .
        </Content>
        {may('tokens.create') && (
          <Flex gap={{ default: 'gapSm' }}>
            <Button onClick={() => setIsAdding(true)}>Add a program</Button>
            <Button variant="secondary" onClick={() => setIsAddingWebhook(true)}>
              Add an outgoing webhook
            </Button>
          </Flex>
        )}
        <FailureAlert error={programs.error} onRetry={() => void programs.refetch()} />
        {programs.data && (
          <DataTable
            label="Programs"
            columns={columns}
            rows={programs.data}
            rowKey={({ id }) => id}
            actions={actionsOf}
            empty={{ title: 'No program', body: 'Programs with tokens are listed here.' }}
          />
        )}
      </CardBody>
      {isAdding && <TokenDialog onClose={() => setIsAdding(false)} />}
      {isAddingWebhook && <OutgoingDialog onClose={() => setIsAddingWebhook(false)} />}
      {trusting !== null && <PushCaDialog program={trusting} onClose={() => setTrusting(null)} />}
      {rotating !== null && <RotateDialog program={rotating} onClose={() => setRotating(null)} />}
      {snmpDevice !== null && <SnmpUserDialog program={snmpDevice} onClose={() => setSnmpDevice(null)} />}
      {revoking !== null && (
        <ConfirmDialog
          isDanger
          title={`Revoke the tokens of ${revoking.displayName}?`}
          confirm="Revoke"
          run={async () => {
            await api.tokens.revoke.mutate({ program: revoking.id })
            await refreshTokens()
          }}
          onClose={() => setRevoking(null)}
        >
          Its connections end at once, and it cannot come in until it has a new token.
        </ConfirmDialog>
      )}
    </Card>
  )
}
