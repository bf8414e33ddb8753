'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { RadioField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { useNodes } from '../../../../live/nodes/use-nodes.ts'
import { inputTitles } from '../../inputs/input-text.ts'
import css from './connect.module.css'
import type { Protocol, Route } from './route.ts'
import { Steps } from './steps.tsx'

const schema = z.object({ protocol: z.custom<Protocol>(), site: z.string() })

const protocols: { value: Protocol; label: string; description: string }[] = [
  {
    value: 'syslogPort',
    label: inputTitles.syslogPort,
    description: t`Switches, firewalls and servers. Look for “Syslog server” or “Remote logging”.`,
  },
  {
    value: 'snmpPort',
    label: inputTitles.snmpPort,
    description: t`UPS units, cooling and network equipment. Look for “Trap receiver”.`,
  },
  {
    value: 'smtpPort',
    label: inputTitles.smtpPort,
    description: t`Cameras, alarm panels and building controls. Look for “Email notification”.`,
  },
  {
    value: 'mqttPort',
    label: inputTitles.mqttPort,
    description: t`Sensors and controllers. Look for “MQTT broker”.`,
  },
  {
    value: 'webhook',
    label: t`Webhook`,
    description: t`Grafana, Uptime Kuma and scripts. Look for “Webhook URL”.`,
  },
]

interface ProtocolStepProps {
  route: Route
  program: ProgramView | undefined
  onChoose: (route: Route) => void
  onClose: () => void
}

export function ProtocolStep({ route, program, onChoose, onClose }: ProtocolStepProps) {
  const sites = useNodes().rows?.filter(({ kind }) => kind === 'edge') ?? []
  const form = useSchemaForm({ schema, values: route, send: async (chosen) => void onChoose(chosen) })
  return (
    <FormDialog
      form={form}
      title={program ? t`Test ${{ name: program.displayName }}` : t`Connect equipment`}
      confirm={t`Continue`}
      variant="medium"
      onClose={onClose}
    >
      {!program && <Steps current={1} />}
      {sites.length > 0 && (
        <SelectField
          field={form.field('site')}
          label={t`Site`}
          help={t`Equipment that sends to its site’s edge node also rings there during an outage.`}
          options={[
            { value: '', label: t`Main site` },
            ...sites.map(({ name }) => ({ value: name, label: name })),
          ]}
        />
      )}
      <div className={css.protocols}>
        <RadioField
          field={form.field('protocol')}
          label={t`Which protocol do the equipment’s settings offer?`}
          options={protocols.filter(({ value }) => !program || value !== 'webhook')}
        />
      </div>
    </FormDialog>
  )
}
