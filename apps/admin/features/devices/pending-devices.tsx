'use client'

import type { DeviceView } from '@holdfast/api/contract/devices'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Card, CardBody, CardHeader, CardTitle } from '@patternfly/react-core'
import { CopyableText } from '../../components/copyable-text.tsx'
import { Ellipsis } from '../../components/ellipsis.tsx'
import { RelativeTime } from '../../components/relative-time.tsx'
import css from './devices.module.css'

interface PendingDevicesProps {
  devices: DeviceView[]
  total: number
  may: Record<'approve' | 'revoke', (device: DeviceView) => boolean>
  onApprove: (device: DeviceView) => void
  onRefuse: (device: DeviceView) => void
  onOpen: (device: DeviceView) => void
}

const thumbprintShown = 16

/** Devices that wait for a decision, above everything else, with what is needed to decide. */
export function PendingDevices(props: PendingDevicesProps) {
  const { devices, total } = props
  return (
    <Card isCompact>
      <CardHeader>
        <CardTitle component="h2">
          {plural(
            { count: total },
            { one: '# device waiting for approval', other: '# devices waiting for approval' },
          )}
        </CardTitle>
      </CardHeader>
      <CardBody>
        <p className={`hf-subtle ${css.advice}`}>
          <Trans>
            Before you approve a device, ask its user to read out the key thumbprint and check that it
            matches.
          </Trans>
        </p>
        <ul className={css.pending} aria-label={t`Devices waiting for approval`}>
          {devices.map((device) => (
            <li key={device.id}>
              <div className={css.name}>
                <Button variant="link" isInline onClick={() => props.onOpen(device)}>
                  <Ellipsis text={device.name} />
                </Button>
                <div className="hf-subtle" dir="auto">
                  {[device.personName, device.platform].filter((part) => part !== '').join(' · ')}
                </div>
              </div>
              <CopyableText text={device.thumbprint} label={t`key thumbprint`} shown={thumbprintShown} />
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
      </CardBody>
    </Card>
  )
}
