'use client'

import { recoversWithoutDevice } from '@holdfast/api/contract/permissions/accounts'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, EmptyState, EmptyStateBody, EmptyStateFooter, PageSection } from '@patternfly/react-core'
import { LaptopIcon } from '@patternfly/react-icons/dist/esm/icons/laptop-icon'
import { useEffect, useState } from 'react'
import { ApprovedElsewhere } from '../../features/devices/browser/approved-elsewhere.tsx'
import { BrowserDeviceDialog } from '../../features/devices/browser/browser-device.tsx'
import { useBrowserDevice } from '../../features/devices/browser/use-browser-device.ts'
import { queryClient } from '../../lib/api.ts'
import { showBrowser } from '../../lib/auth/browser-proof.ts'
import { useSession } from '../../session/use-session.ts'

/** How often an approved browser shows itself until the node lets it in. */
const showEveryMs = 2_000

/** In the place of every page where the facility admits only approved devices and this browser is none. */
export function DeviceGate() {
  const { device, isLoaded } = useBrowserDevice()
  const { role } = useSession()
  const [isOpen, setIsOpen] = useState(false)
  const isApproved = device?.status === 'approved'
  useEffect(() => {
    if (!isApproved) return
    const show = () => void showBrowser().then(() => queryClient.invalidateQueries())
    show()
    const timer = setInterval(show, showEveryMs)
    return () => clearInterval(timer)
  }, [isApproved])
  return (
    <PageSection>
      <EmptyState
        headingLevel="h1"
        icon={LaptopIcon}
        titleText={t`This facility allows only approved devices`}
      >
        <EmptyStateBody>
          <ApprovedElsewhere />
          {device === undefined
            ? t`Enrol this browser and give its approval code to an administrator.`
            : t`This browser is enrolled. Give its approval code to an administrator.`}{' '}
          <Trans>This page opens automatically once the browser is approved.</Trans>
          {recoversWithoutDevice(role) && (
            <p>
              <Trans>
                If nobody else can approve it, sign out and select “Use a recovery code”. You can then approve
                it yourself.
              </Trans>
            </p>
          )}
        </EmptyStateBody>
        <EmptyStateFooter>
          {isLoaded && (
            <Button onClick={() => setIsOpen(true)}>
              {device === undefined ? t`Enrol this browser` : t`Show approval code`}
            </Button>
          )}
        </EmptyStateFooter>
      </EmptyState>
      {isOpen && <BrowserDeviceDialog onClose={() => setIsOpen(false)} />}
    </PageSection>
  )
}
