'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button } from '@patternfly/react-core'
import { useNow } from '../../../components/hooks/use-now.ts'
import { useReachability } from '../../../lib/connection/reachability.ts'

/** With the facility's data the node gets another certificate, which the browser may refuse without a word. */
const silentMs = 12_000

export function useIsSilent(): boolean {
  useNow()
  const { reachable, since } = useReachability()
  return !reachable && Date.now() - (since ?? 0) > silentMs
}

/** Shown while the node does not answer for longer than a restart takes. */
export function NewCertificateNote() {
  if (!useIsSilent()) return null
  return (
    <Alert
      variant="info"
      isInline
      title={t`The node has a new certificate`}
      actionLinks={
        <Button variant="link" isInline onClick={() => window.location.reload()}>
          <Trans>Reload page</Trans>
        </Button>
      }
    >
      <Trans>
        The facility’s CA issued the new certificate. If this browser does not trust that CA yet, it cannot
        connect until you reload the page.
      </Trans>
    </Alert>
  )
}
