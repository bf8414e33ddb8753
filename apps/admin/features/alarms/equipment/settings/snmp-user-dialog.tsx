'use client'

import { snmpAuthProtocols, snmpPrivProtocols } from '@holdfast/api/contract/snmp-users'
import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { PasswordField } from '../../../../components/forms/password-field.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { refreshSources } from '../use-sources.ts'
import { snmpUserForm } from './snmp-user-form.ts'

const levels = [
  { value: 'authPriv', label: t`Authentication and privacy (authPriv)` },
  { value: 'authNoPriv', label: t`Authentication only (authNoPriv)` },
] as const
const removal = { value: 'none', label: t`None: remove the user` } as const
const optionsOf = <Value extends string>(protocols: readonly Value[]) =>
  protocols.map((value) => ({ value, label: value.toUpperCase() }))

/** Sets, replaces or removes the SNMPv3 user of a device. */
export function SnmpUserDialog({ program, onClose }: { program: ProgramView; onClose: () => void }) {
  const current = program.snmpUser
  const form = useSchemaForm({
    schema: snmpUserForm,
    values: {
      level: current?.priv === null ? 'authNoPriv' : 'authPriv',
      name: current?.name ?? '',
      auth: current?.auth ?? 'sha',
      authPassword: '',
      priv: current?.priv ?? 'aes',
      privPassword: '',
    },
    send: async ({ user }) => {
      await api.tokens.setSnmpUser.mutate({ program: program.id, user })
      await refreshSources()
      onClose()
    },
  })
  const level = form.watch('level')
  return (
    <FormDialog
      form={form}
      title={t`SNMPv3 user for ${{ name: program.name }}`}
      confirm={t`Save`}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>Enter the same values as on the equipment. Saved passwords are never shown.</Trans>
      </Content>
      <SelectField
        field={form.field('level')}
        label={t`Security level`}
        options={current ? [...levels, removal] : levels}
      />
      {level !== 'none' && (
        <>
          <TextField field={form.field('name')} label={t`User name`} isRequired />
          <SelectField
            field={form.field('auth')}
            label={t`Authentication protocol`}
            options={optionsOf(snmpAuthProtocols)}
          />
          <PasswordField
            field={form.field('authPassword')}
            label={t`Authentication password`}
            autoComplete="new-password"
          />
        </>
      )}
      {level === 'authPriv' && (
        <>
          <SelectField
            field={form.field('priv')}
            label={t`Privacy protocol`}
            options={optionsOf(snmpPrivProtocols)}
          />
          <PasswordField
            field={form.field('privPassword')}
            label={t`Privacy password`}
            autoComplete="new-password"
          />
        </>
      )}
    </FormDialog>
  )
}
