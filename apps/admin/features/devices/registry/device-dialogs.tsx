'use client'

import {
  type DeviceView,
  deviceOfflineAlert,
  deviceRevoke,
  deviceUpdate,
} from '@holdfast/api/contract/devices'
import { isPager } from '@holdfast/api/contract/pager-link'
import { mayGrant } from '@holdfast/api/contract/policy'
import { ph, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content, ExpandableSection } from '@patternfly/react-core'
import * as z from 'zod'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { CheckboxField } from '../../../components/forms/choice-field.tsx'
import { DurationField } from '../../../components/forms/duration-field.tsx'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { platformOf } from '../../../lib/text/platform-of.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { ApprovalCode } from './approval-code.tsx'
import { parseTags } from './parse-tags.ts'

/** Resolves when the pages that show devices have the user's own change. */
export const refreshDevices = () =>
  Promise.all([
    queryClient.invalidateQueries(trpc.devices.pathFilter()),
    queryClient.invalidateQueries(trpc.people.get.pathFilter()),
  ])

/** Display names are not unique, so a decision also shows the login name. */
export const holderOf = ({ personName, personDisplayName }: DeviceView): string =>
  personDisplayName === personName ? personName : `${personDisplayName} (${personName})`

interface DeviceDialogProps {
  device: DeviceView
  onClose: () => void
}

/** Shows the approval code, because the enrolling user can choose any device name. */
export function ApproveDialog({ device, onClose }: DeviceDialogProps) {
  const toasts = useToasts()
  const approve = async () => {
    const approved = await api.devices.approve.mutate({ id: device.id })
    toasts.success(
      t`${{ name: approved.name }} approved`,
      t`${{ person: approved.personName }} can now use the device.`,
    )
    await refreshDevices()
  }
  return (
    <ConfirmDialog
      title={t`Approve “${{ name: device.name }}”?`}
      confirm={t`Approve`}
      run={approve}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Approve this device only if <strong dir="auto">{ph({ person: holderOf(device) })}</strong> confirms
          that it shows the same approval code:
        </Trans>
      </Content>
      <p>
        <ApprovalCode thumbprint={device.thumbprint} isLarge />
      </p>
      <ExpandableSection toggleText={t`Technical details`}>
        <p>{t`Key thumbprint (RFC 7638)`}</p>
        <CopyableText text={device.thumbprint} label={t`key thumbprint`} isWrapped />
      </ExpandableSection>
    </ConfirmDialog>
  )
}

export function RevokeDialog({ device, onClose }: DeviceDialogProps) {
  const toasts = useToasts()
  const { personId, role } = useSession()
  const may = useAllowed()
  const mayEndSessions =
    device.personId !== personId && may('people.endSessions') && mayGrant(role, device.personRole)
  const form = useSchemaForm({
    schema: deviceRevoke.required(),
    values: { id: device.id, reason: '', endSessions: false },
    send: async ({ id, reason, endSessions }) => {
      const revoked = await api.devices.revoke.mutate({ id, reason: reason || undefined, endSessions })
      onClose()
      toasts.success(
        t`${{ name: revoked.name }} revoked`,
        t`The device was disconnected and its sessions were ended.`,
      )
      await refreshDevices()
    },
  })
  const isPending = device.status === 'pending'
  return (
    <FormDialog
      form={form}
      isDanger
      title={isPending ? t`Reject “${{ name: device.name }}”?` : t`Revoke “${{ name: device.name }}”?`}
      confirm={isPending ? t`Reject` : t`Revoke`}
      onClose={onClose}
    >
      <Content component="p">
        {isPager(device) ? (
          // A pager has neither a certificate nor a key.
          <>
            {platformOf(device)} · <strong dir="auto">{holderOf(device)}</strong>
          </>
        ) : isPending ? (
          <Trans>
            This device, which belongs to <strong dir="auto">{ph({ person: device.personName })}</strong>,
            will not receive a certificate. This cannot be undone: the device must enrol again with a new key.
          </Trans>
        ) : (
          <Trans>
            This device, which belongs to <strong dir="auto">{ph({ person: device.personName })}</strong>,
            will be disconnected within 1 second, and its certificate will no longer be accepted. This cannot
            be undone: the device must enrol again.
          </Trans>
        )}
      </Content>
      <TextField
        field={form.field('reason')}
        label={t`Reason (recorded in the audit log)`}
        placeholder={t`Lost, stolen, replaced…`}
      />
      {!isPending && mayEndSessions && (
        <CheckboxField
          field={form.field('endSessions')}
          label={t`Also end all of this person’s other sessions`}
          description={t`Sessions that were started or used on this device always end.`}
        />
      )}
    </FormDialog>
  )
}

const editSchema = deviceUpdate
  .required()
  .extend({ tags: z.string().transform(parseTags).pipe(deviceUpdate.shape.tags.unwrap()) })

export function EditDeviceDialog({ device, onClose }: DeviceDialogProps) {
  const toasts = useToasts()
  const { id, name, site, tags } = device
  const form = useSchemaForm({
    schema: editSchema,
    values: { id, name, site, tags: tags.join(', ') },
    send: async (changed) => {
      const saved = await api.devices.update.mutate(changed)
      onClose()
      toasts.success(t`${{ name: saved.name }} saved`)
      await refreshDevices()
    },
  })
  return (
    <FormDialog form={form} title={t`Edit ${name}`} confirm={t`Save`} onClose={onClose}>
      <TextField field={form.field('name')} label={t`Name`} isRequired />
      <TextField field={form.field('site')} label={t`Site`} />
      <TextField
        field={form.field('tags')}
        label={t`Tags`}
        help={t`Separate tags with commas: patrol, north gate`}
      />
    </FormDialog>
  )
}

const defaultAlertMinutes = 10
const alertSchema = z.object({
  isOn: z.boolean(),
  minutes: deviceOfflineAlert.shape.minutes.unwrap(),
  previous: z.number().nullable(),
})

export function OfflineAlertDialog({ device, onClose }: DeviceDialogProps) {
  const toasts = useToasts()
  const { id, name, offlineAlertMinutes } = device
  const form = useSchemaForm({
    schema: alertSchema,
    values: {
      isOn: true,
      minutes: offlineAlertMinutes ?? defaultAlertMinutes,
      previous: offlineAlertMinutes,
    },
    send: async ({ isOn, minutes, previous }) => {
      await api.devices.setOfflineAlert.mutate({ id, minutes: isOn ? minutes : null, previous })
      onClose()
      toasts.success(isOn ? t`Offline alert set for ${name}` : t`Offline alert turned off for ${name}`)
      await refreshDevices()
    },
  })
  return (
    <FormDialog form={form} title={t`Offline alert for ${name}`} confirm={t`Save`} onClose={onClose}>
      <CheckboxField
        field={form.field('isOn')}
        label={t`Alert when this device is offline`}
        description={t`The alert clears when the device reconnects.`}
      />
      <DurationField field={form.field('minutes')} label={t`Offline for`} unit="m" />
    </FormDialog>
  )
}
