'use client'

import { type InputsView, type InputView, inputKinds } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import * as z from 'zod'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useChangeSetting } from '../../../live/nodes/change-setting.ts'
import { inputTitles, isPort } from './input-text.ts'

interface InputDialogProps {
  view: InputsView
  input: InputView
  onClose: () => void
}

const schema = z.object({ port: z.string().trim().refine(isPort, t`Enter a port from 1 to 65535.`) })

/** Turns an input on, or moves it to another port. */
export function PortDialog({ view, input, onClose }: InputDialogProps) {
  const { standardPort, unprivilegedPort } = inputKinds[input.key]
  const change = useChangeSetting(view.node, input.key, String(input.configuredPort))
  const suggested = view.platform === 'appliance' ? standardPort : unprivilegedPort
  const form = useSchemaForm({
    schema,
    values: { port: String(input.port || suggested) },
    refusals: { 'bad-request': 'port' },
    send: async ({ port }) => {
      await change(port)
      onClose()
    },
  })
  const title = inputTitles[input.key]
  const isOff = input.state === 'off'
  return (
    <FormDialog
      form={form}
      title={isOff ? t`Turn on ${title}` : t`Change the port of ${title}`}
      confirm={isOff ? t`Turn on` : t`Save`}
      onClose={onClose}
    >
      <TextField
        field={form.field('port')}
        label={t`Port`}
        help={
          suggested === standardPort
            ? t`The standard port is ${standardPort}.`
            : t`The standard port is ${standardPort}. Ports below 1024 may need a permission on this machine.`
        }
        isDigits
        isRequired
        autoFocus
      />
    </FormDialog>
  )
}

export function TurnOffDialog({ view, input, onClose }: InputDialogProps) {
  const change = useChangeSetting(view.node, input.key, String(input.configuredPort))
  const title = inputTitles[input.key]
  return (
    <ConfirmDialog
      title={t`Turn off ${title}?`}
      confirm={t`Turn off`}
      isDanger
      run={() => change(null)}
      onClose={onClose}
    >
      <Trans>The port closes immediately. Alarms that equipment sends to it are lost.</Trans>
    </ConfirmDialog>
  )
}
