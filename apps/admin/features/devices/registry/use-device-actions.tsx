'use client'

import { type DeviceView, deviceOfflineAlert, maxOfflineAlertMinutes } from '@holdfast/api/contract/devices'
import { limits } from '@holdfast/api/contract/limits'
import { plural, t } from '@lingui/core/macro'
import { FormGroup, TextInput } from '@patternfly/react-core'
import { useId, useState } from 'react'
import type { BulkAction } from '../../../components/bulk/bulk.ts'
import { DurationInput } from '../../../components/forms/duration-field.tsx'
import { api } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { ApprovalCode } from './approval-code.tsx'
import { holderOf } from './device-dialogs.tsx'
import css from './devices.module.css'
import { useMayDecide } from './use-may-decide.ts'

function Codes({ devices }: { devices: DeviceView[] }) {
  return (
    <>
      <p>{t`Approve only devices that show the same approval code:`}</p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrolling list must be reachable by keyboard */}
      <ul className={css.codes} aria-label={t`Approval codes`} tabIndex={0}>
        {devices.map((device) => (
          <li key={device.id}>
            <ApprovalCode thumbprint={device.thumbprint} /> <bdi>{device.name}</bdi>{' '}
            <bdi className="hf-subtle">{holderOf(device)}</bdi>
          </li>
        ))}
      </ul>
    </>
  )
}

/** The actions on selected devices that the signed-in role may use. */
export function useDeviceActions(): BulkAction<DeviceView>[] {
  const may = useAllowed()
  const mayDecide = useMayDecide()
  const fieldId = useId()
  const [reason, setReason] = useState('')
  const [typedMinutes, setTypedMinutes] = useState(10)
  const minutes = typedMinutes === 0 ? null : typedMinutes
  const notAllowed = t`Your role may not change this device.`
  const approve: BulkAction<DeviceView> = {
    key: 'approve',
    title: t`Approve`,
    question: (count) => plural(count, { one: 'Approve # device?', other: 'Approve # devices?' }),
    details: (devices) => <Codes devices={devices} />,
    skip: (row) => (row.status !== 'pending' ? t`Not pending.` : mayDecide.approve(row) ? null : notAllowed),
    run: ({ id }) => api.devices.approve.mutate({ id }),
  }
  const alert: BulkAction<DeviceView> = {
    key: 'alert',
    title: t`Set offline alert`,
    question: (count) =>
      plural(count, {
        one: 'Set the offline alert of # device?',
        other: 'Set the offline alert of # devices?',
      }),
    body: (
      <FormGroup
        label={t`Minutes offline (1 to ${maxOfflineAlertMinutes}; 0 turns the alert off)`}
        fieldId={fieldId}
      >
        <DurationInput control={{ id: fieldId }} unit="m" value={typedMinutes} onChange={setTypedMinutes} />
      </FormGroup>
    ),
    isReady: deviceOfflineAlert.shape.minutes.safeParse(minutes).success,
    skip: (row) =>
      row.status !== 'approved' ? t`Not approved.` : mayDecide.setOfflineAlert(row) ? null : notAllowed,
    run: ({ id }) => api.devices.setOfflineAlert.mutate({ id, minutes }),
  }
  const revoke: BulkAction<DeviceView> = {
    key: 'revoke',
    title: t`Revoke`,
    isDanger: true,
    question: (count) => plural(count, { one: 'Revoke # device?', other: 'Revoke # devices?' }),
    body: (
      <>
        <p>{t`Approved devices are disconnected, and pending ones are rejected. This cannot be undone: they must enrol again.`}</p>
        <FormGroup label={t`Reason (recorded in the audit log)`} fieldId={fieldId}>
          <TextInput
            id={fieldId}
            value={reason}
            maxLength={limits.topicLength}
            onChange={(_event, text) => setReason(text)}
          />
        </FormGroup>
      </>
    ),
    skip: (row) =>
      row.status === 'revoked' ? t`Already revoked.` : mayDecide.revoke(row) ? null : notAllowed,
    run: ({ id }) => api.devices.revoke.mutate({ id, reason: reason.trim() || undefined }),
  }
  return [
    ...(may('devices.approve') ? [approve] : []),
    ...(may('devices.setOfflineAlert') ? [alert] : []),
    ...(may('devices.revoke') ? [revoke] : []),
  ]
}
