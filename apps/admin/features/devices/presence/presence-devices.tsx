'use client'

import { isPager } from '@holdfast/api/contract/pager-link'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Label, LabelGroup, Tooltip } from '@patternfly/react-core'
import { RelativeTime } from '../../../components/relative-time.tsx'
import type { PresentPerson } from '../../../live/presence/summary.ts'

const shown = 3

/** A connection without an enrolled device is named after its client program. */
function nameOf({ id, name, platform }: PresentPerson['devices'][number]): string {
  if (isPager({ platform })) return t`${name} (pager)`
  if (id === null && name.startsWith('holdfast-browser')) return t`Browser`
  return name || t`Browser or terminal`
}

/** The devices that somebody is here with, each with its own state. */
export function PresenceDevices({ person }: { person: PresentPerson }) {
  if (person.devices.length === 0) return <span className="hf-subtle">{t`none connected`}</span>
  return (
    <LabelGroup numLabels={shown} aria-label={t`Devices of ${{ name: person.displayName }}`}>
      {person.devices.map((device, index) => (
        <Tooltip
          // A browser session has no device id; two of them differ only by their place.
          key={device.id ?? `session-${index}`}
          content={
            <>
              {[device.platform, device.site].filter((part) => part !== '').join(' · ')}
              {device.platform !== '' || device.site !== '' ? ', ' : ''}
              {device.state === 'online' ? (
                <Trans>
                  online since <RelativeTime at={device.since} />
                </Trans>
              ) : (
                <Trans>
                  away since <RelativeTime at={device.since} />
                </Trans>
              )}
            </>
          }
        >
          <Label isCompact variant="outline" textMaxWidth="14rem" tabIndex={0}>
            {device.state === 'away' ? t`${{ name: nameOf(device) }} (away)` : nameOf(device)}
          </Label>
        </Tooltip>
      ))}
    </LabelGroup>
  )
}
