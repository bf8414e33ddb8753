'use client'

import { type NodeSettingsView, nodeSettingsSchema } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { Checkbox, FormGroup } from '@patternfly/react-core'
import * as z from 'zod'
import { CheckboxField, ChoicesField, SwitchField } from '../../../components/forms/choice-field.tsx'
import { EditForm } from '../../../components/forms/schema-form.tsx'
import { TextAreaField } from '../../../components/forms/text-field.tsx'
import { type FormField, useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'

const { discovery } = nodeSettingsSchema.shape
type Interfaces = z.infer<typeof discovery>['interfaces']

const linesOf = (text: string) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')

const schema = discovery.extend({
  staticPeers: z.string().transform(linesOf).pipe(discovery.shape.staticPeers),
})

const valuesOf = ({ discovery: { staticPeers, ...rest } }: NodeSettingsView) => ({
  ...rest,
  staticPeers: staticPeers.join('\n'),
})

interface DiscoveryFormProps {
  settings: NodeSettingsView
  isReadOnly: boolean
}

/** Whether, how and where the node announces itself. */
export function DiscoveryForm({ settings, isReadOnly }: DiscoveryFormProps) {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: valuesOf(settings),
    isReadOnly,
    send: async (changed) => {
      const saved = await api.settings.updateNode.mutate({ discovery: changed })
      queryClient.setQueryData(trpc.settings.node.queryKey(), saved)
      toasts.success(
        t`Discovery settings saved`,
        t`The table below shows the interfaces on which the node is announced.`,
      )
      return valuesOf(saved)
    },
  })
  return (
    <EditForm form={form}>
      <SwitchField field={form.field('enabled')} label={t`Announce this node and discover others`} />
      {form.watch('enabled') && (
        <>
          <FormGroup role="group" label={t`Methods`} fieldId="discovery-how">
            <CheckboxField
              field={form.field('mdns')}
              label="mDNS (Bonjour, Avahi)"
              description={t`Clients and computers on the same network find the node by name.`}
            />
            <CheckboxField
              field={form.field('beacon')}
              label={t`Signed beacons`}
              description={t`Nodes identify each other with small UDP packets on port 7447.`}
            />
          </FormGroup>
          <InterfacesField
            field={form.field('interfaces')}
            offered={settings.interfaces.map(({ name }) => name)}
          />
        </>
      )}
      <TextAreaField
        field={form.field('staticPeers')}
        label={t`Static peers`}
        help={t`Nodes that announcements cannot reach. Enter one host:port per line.`}
        rows={3}
      />
    </EditForm>
  )
}

function InterfacesField({ field, offered }: { field: FormField<Interfaces>; offered: string[] }) {
  return (
    <ChoicesField
      field={field}
      label={t`Interfaces`}
      choices={({ control, value, onChange }) => [
        {
          key: 'lan',
          label: t`All local network interfaces`,
          isChosen: value === 'lan',
          onChoose: () => onChange('lan'),
        },
        {
          key: 'named',
          label: t`Selected interfaces only`,
          description: t`If none is selected, nothing is broadcast and the node is announced only to static peers.`,
          isChosen: value !== 'lan',
          onChoose: () => onChange([]),
          body:
            value !== 'lan' &&
            [...new Set([...offered, ...value])].map((name) => (
              <Checkbox
                key={name}
                id={`${control.id}-on-${name}`}
                label={name}
                isChecked={value.includes(name)}
                onChange={(_event, isOn) =>
                  onChange(isOn ? [...value, name] : value.filter((each) => each !== name))
                }
                isDisabled={control.isDisabled}
              />
            )),
        },
      ]}
    />
  )
}
