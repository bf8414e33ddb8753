'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Spinner } from '@patternfly/react-core'
import { useState } from 'react'
import { useNow } from '../../../components/hooks/use-now.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { NewCertificateNote, useIsSilent } from './new-certificate-note.tsx'

/** A node that joins is back within seconds; a large database takes longer to restore. */
const lateMs = 120_000

/** Step 3 of joining: the node fetches what the facility knows. The page leads on when it is there. */
export function SetupWait({ facility, onStartOver }: { facility: string; onStartOver: () => void }) {
  const [startedAt] = useState(nodeNow)
  const now = useNow()
  const isSilent = useIsSilent()
  return (
    <div aria-live="polite">
      <p className="hf-gap-below">
        <Spinner size="md" aria-label={t`Joining`} />{' '}
        <Trans>
          The node is restarting to join <strong dir="auto">{facility}</strong> and will copy the facility’s
          data from another node. You can then sign in here with your usual account.
        </Trans>
      </p>
      <NewCertificateNote />
      {!isSilent && now - startedAt > lateMs && (
        <Alert
          variant="warning"
          isInline
          title={t`This is taking longer than usual`}
          actionLinks={
            <Button variant="link" isInline onClick={onStartOver}>
              <Trans>Start over</Trans>
            </Button>
          }
        >
          <Trans>
            Copying a large facility takes time. Check the progress in the node’s log or on a member’s Nodes
            page.
          </Trans>
        </Alert>
      )}
    </div>
  )
}
