'use client'

import {
  backupCardsSchema,
  type CardSettings,
  type ClientId,
  cardSettingsSchema,
  clientIdSchema,
  type NetworkView,
  searchDomainsSchema,
} from '@holdfast/api/contract/machine'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { CheckboxesField, RadioField, SelectField } from '../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { nullIfEmpty, TextAreaField, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { listText, wordsOf } from './list-text.ts'

const { shape } = cardSettingsSchema

const routesOf = (text: string) =>
  text
    .split('\n')
    .map((line) => wordsOf(line).filter((word) => word !== 'via'))
    .filter((words) => words.length > 0)
    .map(([destination = '', ...gateway]) => ({ destination, gateway: gateway.join(' ') }))

const text = z.string()
/** Fields that the chosen mode hides keep their text, but are not sent. */
const schema = z
  .object({
    mode: shape.mode,
    addresses: text,
    gateway: text,
    vlan: text,
    dns: text,
    routes: text,
    searchDomains: text,
    backups: z.array(text),
    clientId: clientIdSchema,
  })
  .transform((values) => ({
    ...values,
    ...(values.mode !== 'static' && { addresses: '', gateway: '' }),
    ...(values.mode === 'off' && { vlan: '', dns: '', routes: '', searchDomains: '', backups: [] }),
  }))
  .pipe(
    z.object({
      mode: shape.mode,
      addresses: listText(shape.addresses),
      gateway: nullIfEmpty.pipe(shape.gateway),
      vlan: text.transform((typed) => (typed.trim() === '' ? null : Number(typed))).pipe(shape.vlan),
      dns: listText(shape.dns),
      routes: text.transform(routesOf).pipe(shape.routes),
      searchDomains: listText(searchDomainsSchema),
      backups: backupCardsSchema,
      clientId: clientIdSchema,
    }),
  )

export const routeText = ({ destination, gateway }: CardSettings['routes'][number]): string =>
  `${destination} via ${gateway}`

export const clientIdLabels: Record<ClientId, string> = { mac: t`MAC address`, duid: 'DUID' }

interface CardDialogProps {
  card: NetworkView['cards'][number]
  settings: CardSettings
  /** The cards that may be its backups. */
  candidates: NetworkView['cards']
  defaultClientId: ClientId
  apply: (settings: CardSettings) => Promise<void>
  onClose: () => void
}

export function CardDialog({
  card: { name, addresses },
  settings,
  candidates,
  defaultClientId,
  apply,
  onClose,
}: CardDialogProps) {
  const form = useSchemaForm({
    schema,
    values: {
      mode: settings.mode,
      addresses: (settings.mode === 'static' ? settings.addresses : addresses.slice(0, 1)).join(' '),
      gateway: settings.gateway ?? '',
      vlan: String(settings.vlan ?? ''),
      dns: settings.dns.join(' '),
      routes: settings.routes.map(routeText).join('\n'),
      searchDomains: settings.searchDomains?.join(' ') ?? '',
      backups: settings.backups ?? [],
      clientId: settings.clientId ?? defaultClientId,
    },
    send: async (changed) => {
      await apply({ ...changed, mac: settings.mac })
      onClose()
    },
  })
  const mode = form.watch('mode')
  return (
    <FormDialog form={form} title={t`Edit ${name}`} confirm={t`Apply`} onClose={onClose}>
      <p>{t`The change takes effect at once, and is reverted unless you confirm it within 60 s.`}</p>
      <RadioField
        field={form.field('mode')}
        label={t`Mode`}
        options={[
          { value: 'dhcp', label: 'DHCP' },
          { value: 'static', label: t`Static` },
          { value: 'off', label: t`Disabled` },
        ]}
      />
      {mode === 'static' && (
        <>
          <TextField
            field={form.field('addresses')}
            label={t`IP addresses`}
            help={t`With prefix length, such as 10.0.0.5/24. Separate up to 4 with spaces.`}
            isRequired
          />
          <TextField field={form.field('gateway')} label={t`Gateway`} />
        </>
      )}
      {mode === 'dhcp' && (
        <SelectField
          field={form.field('clientId')}
          label={t`DHCP client identifier`}
          help={t`Reservations on some DHCP servers need the MAC address. A change can give the node another IP address.`}
          options={clientIdSchema.options.map((value) => ({ value, label: clientIdLabels[value] }))}
        />
      )}
      {mode !== 'off' && (
        <>
          {candidates.length > 0 && (
            <CheckboxesField
              field={form.field('backups')}
              label={t`Bond with backup cards`}
              help={t`A backup card takes over if the active card loses its link. It loses its own settings, and must be connected to the same network.`}
              options={candidates.map((card) => ({ value: card.mac, label: card.name }))}
            />
          )}
          <TextField
            field={form.field('dns')}
            label={t`DNS servers`}
            help={t`Up to 3 IP addresses, separated by spaces. They replace those from DHCP.`}
          />
          <TextField
            field={form.field('searchDomains')}
            label={t`Search domains`}
            help={t`Up to 6 domains for short host names, separated by spaces. They replace those from DHCP.`}
          />
          <TextField
            field={form.field('vlan')}
            label={t`VLAN ID`}
            help={t`Leave empty for an untagged port.`}
          />
          <TextAreaField
            field={form.field('routes')}
            label={t`Static routes`}
            help={t`One per line, such as 10.8.0.0/16 via 10.0.0.254.`}
            rows={2}
          />
        </>
      )}
    </FormDialog>
  )
}
