'use client'

import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { CheckboxField, RadioField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../../lib/api.ts'
import { failureOf } from '../../../../lib/errors.ts'
import { formatDuration } from '../../../../lib/format.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { HeartbeatField } from '../settings/heartbeat.tsx'
import { useInputs } from '../use-inputs.ts'
import css from './connect.module.css'
import { type Created, closedInputs, createEquipment, turnOn } from './create-equipment.ts'
import { type Details, type DetailsForm, detailsSchema, newChannel, slugOf } from './details-form.ts'
import { inputProtocols, type Route, suggestedPort } from './route.ts'
import { Steps } from './steps.tsx'

const deadlines = [1, 2, 5, 10, 30, 60].map((minutes) => ({
  value: minutes * 60_000,
  label: formatDuration(minutes * 60_000),
}))

const ringOptions = [
  { value: 'yes', label: t`Ring until someone acknowledges` },
  { value: 'no', label: t`Only post a message` },
] as const

interface DetailsStepProps {
  route: Route
  address: string
  onCreated: (created: Created) => void
  onBack: () => void
  onClose: () => void
}

export function DetailsStep({ route, address, onCreated, onBack, onClose }: DetailsStepProps) {
  const { protocol, site } = route
  const may = useAllowed()
  const { views, isLoading, error } = useInputs(site)
  const programs = useQuery(trpc.tokens.list.queryOptions())
  const channels = useQuery(trpc.channels.listAll.queryOptions({ archived: false, limit: limits.listRows }))
  const presets = useQuery(trpc.equipment.presets.queryOptions()).data?.presets ?? []
  const presetOptions = presets
    .filter(({ protocols }) => protocols.includes(inputProtocols[protocol]))
    .map(({ name, title }) => ({ value: name, label: title }))
  const edge = useQuery(trpc.edges.list.queryOptions()).data?.find(({ name }) => name === site)
  // A scope by groups is known only to the core; the test step checks it.
  const replicated = edge?.groups === null ? edge.channels : null
  const key = protocol === 'webhook' ? null : protocol
  const closed = key && may('nodeConfig.set') ? closedInputs(views, key) : []
  const port = key && !isLoading ? String(suggestedPort(views, key)) : ''

  const createChannel = async (name: string): Promise<string> => {
    const { id } = await api.channels.create.mutate({ name, kind: 'group' }).catch((cause) => {
      // The form would show this code below the equipment's name.
      if (failureOf(cause).code !== 'name-taken') throw cause
      throw new HoldfastError('bad-request', t`The channel ${name} already exists.`)
    })
    await channels.refetch()
    form.setValue('channel', id, { shouldDirty: true })
    return id
  }
  const form = useSchemaForm<DetailsForm, Details>({
    schema: detailsSchema(protocol, programs.data ?? []),
    values: {
      title: '',
      address,
      channel: '',
      channelName: '',
      rings: 'yes',
      withinMs: 300_000,
      isLog: false,
      preset: '',
      interval: '',
      port,
    },
    refusals: { 'name-taken': 'title' },
    send: async (details) => {
      if (key && closed.length > 0) {
        const errors = await turnOn(views, key, Number(details.port || port))
        // 1 listening node is enough to continue; the test step names the others.
        if (errors.length === views.length) throw errors[0]
      }
      const channel =
        details.channel === newChannel ? await createChannel(slugOf(details.channelName)) : details.channel
      onCreated(await createEquipment(route, { ...details, channel }))
    },
  })
  const channelOptions = [
    { value: '', label: t`Choose a channel` },
    ...(channels.data?.rows ?? [])
      .filter(({ kind, title }) => kind !== 'direct' && (replicated?.includes(title) ?? true))
      .map(({ id, title }) => ({ value: id, label: title })),
    ...(replicated === null ? [{ value: newChannel, label: t`New channel…` }] : []),
  ]
  return (
    <FormDialog
      form={form}
      title={t`Connect equipment`}
      confirm={t`Connect`}
      variant="medium"
      isReady={!isLoading && programs.data !== undefined}
      actions={<Button variant="secondary" isDisabled={form.isPending} onClick={onBack}>{t`Back`}</Button>}
      onClose={onClose}
    >
      <Steps current={2} />
      <FailureAlert error={channels.error ?? programs.error ?? error} />
      <div className={css.columns}>
        <TextField
          field={form.field('title')}
          label={t`Name`}
          help={t`The sender that people see, such as “UPS server room”.`}
          isRequired
        />
        {key && (
          <TextField
            field={form.field('address')}
            label={t`IP address of the equipment`}
            help={t`It identifies the equipment, so it must be fixed.`}
            isRequired
          />
        )}
      </div>
      <div className={css.columns}>
        <SelectField
          field={form.field('channel')}
          label={t`Channel`}
          help={t`Its members receive the alarms.`}
          options={channelOptions}
          isRequired
        />
        {form.watch('channel') === newChannel && (
          <TextField field={form.field('channelName')} label={t`Channel name`} isRequired />
        )}
      </div>
      <div className={css.columns}>
        <RadioField field={form.field('rings')} label={t`For each event`} options={ringOptions} />
        {form.watch('rings') === 'yes' && (
          <SelectField
            field={form.field('withinMs')}
            label={t`Acknowledgement deadline`}
            options={deadlines}
          />
        )}
      </div>
      {protocol === 'syslogPort' && (
        <CheckboxField
          field={form.field('isLog')}
          label={t`This source sends a log`}
          description={t`Select this for a server or switch that forwards its whole log. Messages below warning are then ignored. Otherwise, every message counts, whatever its severity.`}
        />
      )}
      <div className={css.columns}>
        {form.watch('rings') === 'yes' && presetOptions.length > 0 && (
          <SelectField
            field={form.field('preset')}
            label={t`Preset`}
            help={t`Its rules recognize the faults, all-clears and repeats of this kind of equipment.`}
            options={[{ value: '', label: t`No preset` }, ...presetOptions]}
          />
        )}
        <HeartbeatField field={form.field('interval')} />
        {closed.length > 0 && (
          <TextField
            field={form.field('port')}
            label={t`Port`}
            help={t`Connecting opens this port on ${{ nodes: closed.map(({ node }) => node).join(', ') }}.`}
            isDigits
          />
        )}
      </div>
    </FormDialog>
  )
}
