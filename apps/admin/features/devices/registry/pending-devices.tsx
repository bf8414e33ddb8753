'use client'

import type { DeviceView } from '@holdfast/api/contract/devices'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, ExpandableSection } from '@patternfly/react-core'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { platformOf } from '../../../lib/text/platform-of.ts'
import { ApprovalCode } from './approval-code.tsx'
import { holderOf } from './device-dialogs.tsx'
import css from './devices.module.css'

interface PendingDevicesProps {
  devices: DeviceView[]
  total: number
  may: Record<'approve' | 'revoke', (device: DeviceView) => boolean>
  onApprove: (device: DeviceView) => void
  onRefuse: (device: DeviceView) => void
  onOpen: (device: DeviceView) => void
}

/** Pending devices with their approval codes, folded into 1 line above the table. */
export function PendingDevices(props: PendingDevicesProps) {
  const { devices, total } = props
  return (
    <ExpandableSection
      toggleText={plural(
        { count: total },
        { one: '# device waiting for approval', other: '# devices waiting for approval' },
      )}
    >
      <p className={`hf-subtle ${css.advice}`}>
        <Trans>Before you approve a device, check that it shows the same approval code.</Trans>
      </p>
      <ul className={css.pending} aria-label={t`Devices waiting for approval`}>
        {devices.map((device) => (
          <li key={device.id}>
            <div className={css.name}>
              <Button variant="link" isInline onClick={() => props.onOpen(device)}>
                <Ellipsis text={device.name} />
              </Button>
              <div className="hf-subtle" dir="auto">
                {[holderOf(device), platformOf(device)].filter((part) => part !== '').join(' · ')}
              </div>
            </div>
            <ApprovalCode thumbprint={device.thumbprint} />
            <span className={`hf-subtle ${css.age}`}>
              <Trans>
                enrolled <RelativeTime at={device.enrolledAt} />
              </Trans>
            </span>
            <div className={css.decide}>
              {props.may.approve(device) && (
                <Button
                  size="sm"
                  aria-label={t`Approve ${{ name: device.name }}`}
                  onClick={() => props.onApprove(device)}
                >
                  <Trans>Approve</Trans>
                </Button>
              )}
              {props.may.revoke(device) && (
                <Button
                  size="sm"
                  variant="secondary"
                  isDanger
                  aria-label={t`Reject ${{ name: device.name }}`}
                  onClick={() => props.onRefuse(device)}
                >
                  <Trans>Reject</Trans>
                </Button>
              )}
            </div>
          </li>
        ))}
      </ul>
    </ExpandableSection>
  )
}
