'use client'

import { Alert, Button, Spinner } from '@patternfly/react-core'
import { useState } from 'react'
import { useNow } from '../../components/use-now.ts'
import { nodeNow } from '../../lib/clock.ts'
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
        <Spinner size="md" aria-label="Joining" /> The node restarts as a node of{' '}
        <strong dir="auto">{facility}</strong> and takes the facility’s data from another node. You sign in
        here as everywhere else once it has it.
      </p>
      <NewCertificateNote />
      {!isSilent && now - startedAt > lateMs && (
        <Alert
          variant="warning"
          isInline
          title="This takes longer than usual"
          actionLinks={
            <Button variant="link" isInline onClick={onStartOver}>
              Start over
            </Button>
          }
        >
          A large facility takes a while. The node’s log and the Cluster page of a member tell how far it is.
        </Alert>
      )}
    </div>
  )
}
