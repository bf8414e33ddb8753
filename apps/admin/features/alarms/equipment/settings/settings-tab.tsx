'use client'

import type { SourceRulesView } from '@holdfast/api/contract/equipment'
import { setHeartbeatRefusal, snmpUserRefusal } from '@holdfast/api/contract/permissions/programs'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { Facts } from '../../../../components/details/facts.tsx'
import { ConfirmDialog } from '../../../../components/dialogs/confirm-dialog.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { Owner, ownedBy } from '../../../identity/ownership/owner.tsx'
import { usePersonActions } from '../../../identity/people/use-person-actions.tsx'
import { hasEditableAddresses } from '../addresses.ts'
import { ConnectFlow } from '../connect/connect-flow.tsx'
import { Section } from '../source/section.tsx'
import css from '../source/source.module.css'
import { Addresses, channelsText, Expiry, LastUse, Purpose } from '../source-facts.tsx'
import { refreshSources } from '../use-sources.ts'
import { AddressesDialog } from './addresses-dialog.tsx'
import { ChannelsDialog } from './channels-dialog.tsx'
import { HeartbeatDialog, HeartbeatStatus } from './heartbeat.tsx'
import { EncodingSetting, TopicSetting } from './input-settings.tsx'
import { PreviousTokens } from './previous-tokens.tsx'
import { PushCaDialog } from './push-ca-dialog.tsx'
import { RotateDialog } from './rotate-dialog.tsx'
import { SnmpUserDialog } from './snmp-user-dialog.tsx'

const dialogs = {
  test: ConnectFlow,
  rotate: RotateDialog,
  revoke: RevokeDialog,
  addresses: AddressesDialog,
  channels: ChannelsDialog,
  snmpUser: SnmpUserDialog,
  heartbeat: HeartbeatDialog,
  pushCa: PushCaDialog,
}
type DialogName = keyof typeof dialogs

interface SettingsTabProps {
  program: ProgramView
  /** Absent for a program without rules. */
  view: SourceRulesView | undefined
}

export function SettingsTab({ program, view }: SettingsTabProps) {
  const may = useAllowed()
  const [open, setOpen] = useState<DialogName | null>(null)
  const account = useQuery(trpc.people.get.queryOptions({ id: program.id })).data
  const accountActions = usePersonActions()
  const { tokens, snmpUser, heartbeat, isBuiltIn } = program
  const isDevice = program.can.includes('device')
  const button = (name: DialogName, title: string) => (
    <Button variant="secondary" size="sm" onClick={() => setOpen(name)}>
      {title}
    </Button>
  )
  const setting = (name: DialogName, term: string, value: ReactNode, mayChange: boolean) => ({
    term,
    value: (
      <div className={css.setting}>
        <div>{value}</div>
        {mayChange && (
          <Button
            variant="link"
            isInline
            aria-label={t`Change: ${{ setting: term }}`}
            onClick={() => setOpen(name)}
          >{t`Change`}</Button>
        )}
      </div>
    ),
  })
  const connection = [
    setting('channels', t`Channels`, channelsText(program), may('tokens.create') && !isBuiltIn),
    setting(
      'addresses',
      t`Allowed addresses`,
      <Addresses program={program} />,
      may('tokens.setNetworks') && hasEditableAddresses(program),
    ),
    snmpUserRefusal(program) === null &&
      setting('snmpUser', t`SNMPv3 user`, snmpUser?.name ?? t`None`, may('tokens.setSnmpUser')),
    setHeartbeatRefusal(program) === null &&
      setting(
        'heartbeat',
        t`Heartbeat`,
        heartbeat ? <HeartbeatStatus heartbeat={heartbeat} /> : t`None`,
        may('tokens.setHeartbeat'),
      ),
    /^https:/i.test(program.pushTo ?? '') &&
      setting(
        'pushCa',
        t`Trusted CA`,
        program.pushCa === null ? t`Public and system CAs` : t`The saved CA, and public and system CAs`,
        may('tokens.setPushCa'),
      ),
  ]
  const Dialog = open && dialogs[open]
  return (
    <div className={css.settings}>
      <Section title={t`Connection`}>
        <Facts label={t`Connection`} facts={connection.filter((fact) => fact !== false)} />
        {may('alarms.delivery') && isDevice && <div>{button('test', t`Test the connection`)}</div>}
      </Section>
      <Section title={t`Token`}>
        <Facts
          label={t`Token`}
          facts={[
            {
              term: t`Expires`,
              value: (
                <>
                  <Expiry program={program} />
                  <div className="hf-subtle">
                    <PreviousTokens tokens={tokens} />
                  </div>
                </>
              ),
            },
            { term: t`Last used`, value: <LastUse program={program} /> },
          ]}
        />
        <div className={css.buttons}>
          {may('tokens.rotate') && !isBuiltIn && button('rotate', t`New token…`)}
          {may('tokens.revoke') && tokens.length > 0 && button('revoke', t`Revoke…`)}
        </div>
      </Section>
      {view && (
        <Section title={t`Reading the input`}>
          <EncodingSetting view={view} />
          {isDevice && <TopicSetting view={view} />}
        </Section>
      )}
      <Section title={t`Account`}>
        <Facts
          label={t`Account`}
          facts={[
            { term: t`Login name`, value: program.name },
            { term: t`Permissions`, value: <Purpose program={program} /> },
            { term: ownedBy, value: program.owner && <Owner of={program} /> },
          ]}
        />
        <div className={css.buttons}>
          {account &&
            accountActions.actionsOf(account).map(({ key, title, isDanger, onClick }) => (
              <Button key={key} variant="secondary" size="sm" isDanger={isDanger} onClick={onClick}>
                {title}
              </Button>
            ))}
        </div>
      </Section>
      {Dialog && <Dialog program={program} onClose={() => setOpen(null)} />}
      {accountActions.dialog}
    </div>
  )
}

function RevokeDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  return (
    <ConfirmDialog
      isDanger
      title={t`Revoke the tokens of ${{ name: program.displayName }}?`}
      confirm={t`Revoke`}
      run={async () => {
        await api.tokens.revoke.mutate({ program: program.id })
        await refreshSources()
      }}
      onClose={onClose}
    >
      <Trans>It is disconnected immediately and cannot connect until it has a new token.</Trans>
    </ConfirmDialog>
  )
}
