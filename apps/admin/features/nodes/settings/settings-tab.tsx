'use client'

import type { NodeSetting, SettingSource } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Flex, SearchInput, Stack } from '@patternfly/react-core'
import LockIcon from '@patternfly/react-icons/dist/esm/icons/lock-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { type Column, DataTable } from '../../../components/data-table.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../session/use-session.ts'
import { RestartButton } from '../restart-button.tsx'
import { MetricsTokenCard } from './metrics-token-card.tsx'
import { ResetDialog, SettingDialog } from './setting-dialog.tsx'
import { Description, valueText } from './setting-text.tsx'

/** Often enough to notice the end of a restart. */
const refreshMs = 5000

const sources: Record<SettingSource, string> = {
  default: t`Default`,
  file: t`File`,
  variable: t`Variable`,
  flag: t`Flag`,
}

const columns: Column<NodeSetting>[] = [
  {
    key: 'key',
    title: t`Setting`,
    width: 50,
    cell: ({ key, description }) => (
      <div>
        <strong>{key}</strong>
        <div className="hf-subtle">
          <Description text={description} />
        </div>
      </div>
    ),
  },
  {
    key: 'value',
    title: t`Value`,
    modifier: 'breakWord',
    width: 20,
    cell: ({ value, configured, restartPending }) => (
      <div>
        <div>{valueText(value)}</div>
        {restartPending && (
          <StatusLabel status="warning">{t`After restart: ${{ value: valueText(configured) }}`}</StatusLabel>
        )}
      </div>
    ),
  },
  { key: 'source', title: t`Source`, modifier: 'nowrap', width: 10, cell: ({ source }) => sources[source] },
]

/** Every setting of a node, the changeable ones first. */
export function SettingsTab({ node }: { node: string }) {
  const mayChange = useAllowed()('nodeConfig.set')
  const config = useQuery(trpc.nodeConfig.get.queryOptions({ node }, { refetchInterval: refreshMs }))
  const [search, setSearch] = useState('')
  const [editing, setEditing] = useState<NodeSetting | null>(null)
  const [resetting, setResetting] = useState<NodeSetting | null>(null)
  const { settings, fileError = null } = config.data ?? {}
  const wanted = search.trim().toLowerCase()
  const change = (setting: NodeSetting) => {
    const { key, lockReason, source } = setting
    if (lockReason !== null)
      return (
        <span className="hf-subtle">
          <LockIcon /> <Trans>Locked.</Trans> {lockReason}
        </span>
      )
    if (!mayChange || fileError !== null) return null
    return (
      <Flex gap={{ default: 'gapMd' }}>
        <Button variant="link" isInline aria-label={t`Edit ${key}`} onClick={() => setEditing(setting)}>
          <Trans>Edit</Trans>
        </Button>
        {source === 'file' && (
          <Button variant="link" isInline aria-label={t`Reset ${key}`} onClick={() => setResetting(setting)}>
            <Trans>Reset</Trans>
          </Button>
        )}
      </Flex>
    )
  }
  return (
    <Stack hasGutter>
      {fileError !== null && (
        <Alert variant="danger" isInline component="h2" title={t`The settings file is invalid`}>
          {fileError} <Trans>Correct it on the machine before the node restarts.</Trans>
        </Alert>
      )}
      <PendingRestart node={node} settings={settings ?? []} />
      {config.data && <MetricsTokenCard node={node} config={config.data} />}
      <DataTable
        label={t`Node settings`}
        columns={[...columns, { key: 'change', title: t`Change`, width: 20, cell: change }]}
        rows={settings
          ?.filter(({ key, description }) => `${key} ${description}`.toLowerCase().includes(wanted))
          .toSorted((left, right) => Number(left.locked) - Number(right.locked))}
        rowKey={({ key }) => key}
        error={config.error}
        onRetry={() => void config.refetch()}
        empty={{ title: t`No settings`, body: null }}
        onClearFilters={wanted === '' ? undefined : () => setSearch('')}
        toolbar={
          <SearchInput
            aria-label={t`Search settings`}
            placeholder={t`Name or description`}
            value={search}
            onChange={(_event, text) => setSearch(text)}
            onClear={() => setSearch('')}
          />
        }
      />
      {editing && <SettingDialog node={node} setting={editing} onClose={() => setEditing(null)} />}
      {resetting && <ResetDialog node={node} setting={resetting} onClose={() => setResetting(null)} />}
    </Stack>
  )
}

function PendingRestart({ node, settings }: { node: string; settings: NodeSetting[] }) {
  const pending = settings.filter(({ restartPending }) => restartPending)
  if (pending.length === 0) return null
  const keys = pending.map(({ key }) => key).join(', ')
  const port = pending.find(({ key }) => key === 'port')?.configured
  return (
    <Alert variant="warning" isInline component="h2" title={t`Restart required`}>
      <p className="hf-gap-below">
        <Trans>These changes take effect after a restart: {keys}.</Trans>{' '}
        {typeof port === 'number' && (
          <Trans>
            Allow port {port} in your firewall first, and use it in the node’s address afterwards.
          </Trans>
        )}
      </p>
      <RestartButton node={node} />
    </Alert>
  )
}
