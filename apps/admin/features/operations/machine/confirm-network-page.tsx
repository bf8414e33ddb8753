'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Stack } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { EntryFrame } from '../../../components/page/entry-frame.tsx'
import { api } from '../../../lib/api.ts'
import { paths } from '../../../lib/paths.ts'

/** Opened at the node's new address, where the browser has no session. The token is the fragment of the address. */
export function ConfirmNetworkPage() {
  // The prerendered button would ignore a click until the scripts have loaded, while the countdown runs.
  const [isHydrated, setIsHydrated] = useState(false)
  useEffect(() => setIsHydrated(true), [])
  const confirm = useMutation({
    mutationFn: () => api.machine.confirmNetworkByToken.mutate({ token: window.location.hash.slice(1) }),
  })
  if (confirm.isSuccess)
    return (
      <EntryFrame title={t`Network settings saved`} description={t`Use this address from now on.`}>
        <Button component="a" href={paths.nodes(confirm.data.node, 'network')} isBlock>
          <Trans>Continue</Trans>
        </Button>
      </EntryFrame>
    )
  return (
    <EntryFrame
      title={t`Confirm the network change`}
      description={t`The node is reachable at this address. Without your confirmation, it returns to its previous settings.`}
    >
      <Stack hasGutter>
        <FailureAlert error={confirm.error} />
        <BusyButton isBlock isBusy={!isHydrated || confirm.isPending} onClick={() => confirm.mutate()}>
          <Trans>Keep the new settings</Trans>
        </BusyButton>
      </Stack>
    </EntryFrame>
  )
}
