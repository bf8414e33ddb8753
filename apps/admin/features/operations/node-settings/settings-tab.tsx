'use client'

import { nodeSettingRefusal } from '@holdfast/api/contract/permissions/accounts'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, ExpandableSection, SearchInput, Stack, Switch, Title } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { Link } from '../../../components/link.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { TrialAlert } from '../../../components/trial-alert.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { clockOffsetMs } from '../../../lib/clock.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { paths } from '../../../lib/paths.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useUser } from '../../../session/use-permissions.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { RestartButton } from '../restart/restart-button.tsx'
import { groupSettings, type LabelledSetting, withLabels } from './labelled-settings.ts'
import { MetricsTokenCard } from './metrics-token-card.tsx'
import { ResetDialog, SettingDialog } from './setting-dialog.tsx'
import { SettingRow } from './setting-row.tsx'
import css from './settings.module.css'

/** Often enough to notice the end of a restart. */
const refreshMs = 5000

export function SettingsTab({ node }: { node: string }) {
  const user = useUser()
  const may = useAllowed()
  const mayChange = (key: string) => may('nodeConfig.set') && nodeSettingRefusal(user, key) === null
  const config = useQuery(trpc.nodeConfig.get.queryOptions({ node }, polling(refreshMs)))
  const [search, setSearch] = useState('')
  const [isChangedOnly, setChangedOnly] = useState(false)
  const [showsExpert, setShowsExpert] = useState(false)
  const [dialog, setDialog] = useState<{ kind: 'edit' | 'reset'; setting: LabelledSetting } | null>(null)
  const state = <QueryState query={config} loading={t`Loading`} height="16rem" />
  if (config.data === undefined) return state
  const { fileError, trial } = config.data
  const settings = withLabels(config.data.settings)
  const isFiltered = isChangedOnly || search.trim() !== ''
  const groups = groupSettings(isChangedOnly ? settings.filter(isChanged) : settings, search)
  const expert = groups.filter(({ isExpert }) => isExpert)
  const changed = expert.flatMap((group) => group.settings).filter(isChanged).length
  const section = (group: (typeof groups)[number]) => (
    <section key={group.key} className={css.group}>
      <Title headingLevel="h2" size="md">
        {group.title}
      </Title>
      {group.key === 'inputs' ? (
        <p>
          <Trans>
            The ports for syslog, SNMP traps, mail and MQTT are on the{' '}
            <Link href={paths.nodes(node, 'inputs')}>Inputs</Link> tab.
          </Trans>
        </p>
      ) : (
        <ul>
          {group.settings.map((setting) => (
            <SettingRow
              key={setting.key}
              setting={setting}
              onChange={
                mayChange(setting.key) && fileError === null
                  ? (kind) => setDialog({ kind, setting })
                  : undefined
              }
            />
          ))}
        </ul>
      )}
    </section>
  )
  const ChangeDialog = dialog?.kind === 'reset' ? ResetDialog : SettingDialog
  return (
    <Stack hasGutter>
      {state}
      {fileError !== null && (
        <Alert variant="danger" isInline component="h2" title={t`The settings file is invalid`}>
          <RenderedText text={textOf(config.data, 'fileError')} />{' '}
          <Trans>Correct it on the machine before the node restarts.</Trans>
        </Alert>
      )}
      {trial?.remainingMs != null && (
        <SettingsOnTrial
          node={node}
          settings={settings.filter(({ key }) => trial.keys.includes(key))}
          endsAt={config.dataUpdatedAt + trial.remainingMs}
        />
      )}
      <PendingRestart node={node} settings={settings} />
      <div className={css.filters}>
        <SearchInput
          aria-label={t`Search settings`}
          placeholder={t`Name, key or value`}
          value={search}
          onChange={(_event, text) => setSearch(text)}
          onClear={() => setSearch('')}
        />
        <Switch
          label={t`Changed only`}
          isChecked={isChangedOnly}
          onChange={(_event, isOn) => setChangedOnly(isOn)}
        />
      </div>
      {groups.length === 0 && <p role="status">{t`No setting matches the filter.`}</p>}
      {groups.filter(({ isExpert }) => isFiltered || !isExpert).map(section)}
      {!isFiltered && (
        <>
          <MetricsTokenCard node={node} config={config.data} />
          <ExpandableSection
            toggleText={changed === 0 ? t`Expert settings` : t`Expert settings (${changed} changed)`}
            isExpanded={showsExpert}
            onToggle={(_event, isOpen) => setShowsExpert(isOpen)}
          >
            <Stack hasGutter>{expert.map(section)}</Stack>
          </ExpandableSection>
        </>
      )}
      {dialog && <ChangeDialog node={node} setting={dialog.setting} onClose={() => setDialog(null)} />}
    </Stack>
  )
}

const isChanged = ({ source, restartPending }: LabelledSetting) => source !== 'default' || restartPending

/** @param endsAt by the browser's clock */
function SettingsOnTrial({
  node,
  settings,
  endsAt,
}: {
  node: string
  settings: LabelledSetting[]
  endsAt: number
}) {
  const may = useAllowed()
  const toasts = useToasts()
  const seconds = Math.max(0, Math.round((endsAt - useNow() + clockOffsetMs()) / 1000))
  const names = settings.map(({ label }) => label.name).join(', ')
  const decide = async (decision: 'confirm' | 'revert') => {
    await api.nodeConfig[decision].mutate({ node })
    toasts.success(decision === 'confirm' ? t`The new settings are confirmed` : t`${node} is restarting`)
    await queryClient.invalidateQueries(trpc.nodeConfig.get.queryFilter({ node }))
  }
  return (
    <TrialAlert
      title={t`Confirm the new settings`}
      seconds={seconds}
      decide={may('nodeConfig.confirm') ? decide : null}
    >
      <p>{t`These settings are on trial: ${names}.`}</p>
    </TrialAlert>
  )
}

function PendingRestart({ node, settings }: { node: string; settings: LabelledSetting[] }) {
  const pending = settings.filter(({ restartPending }) => restartPending)
  if (pending.length === 0) return null
  const keys = pending.map(({ label }) => label.name).join(', ')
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
