'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** On a node that takes no changes because another copy of it goes on: the two ways out. */
export function CopyDecision() {
  const mayDecide = useAllowed()('copies.keep')
  const [decision, setDecision] = useState<'keep' | 'renew' | null>(null)
  const copy = useQuery(trpc.copies.get.queryOptions(undefined, { enabled: mayDecide }))
  if (!mayDecide || copy.data?.held !== true) return null
  const { address } = copy.data
  const onClose = () => {
    setDecision(null)
    void queryClient.invalidateQueries()
  }
  return (
    <>
      <Button variant="link" isInline onClick={() => setDecision('keep')}>
        <Trans>Keep this copy</Trans>
      </Button>
      <Button variant="link" isInline onClick={() => setDecision('renew')}>
        <Trans>Give this copy a new identity</Trans>
      </Button>
      {decision === 'keep' && (
        <ConfirmDialog
          title={t`Keep this copy as the real node?`}
          confirm={t`Keep this copy`}
          run={() => api.copies.keep.mutate()}
          onClose={onClose}
        >
          <Content component="p">
            <Trans>
              This node accepts writes again, and the copy at {address} becomes read-only. Messages sent to
              that copy since the node was cloned are not on this node.
            </Trans>
          </Content>
        </ConfirmDialog>
      )}
      {decision === 'renew' && (
        <ConfirmDialog
          title={t`Give this copy a new identity?`}
          confirm={t`Create new identity`}
          run={() => api.copies.renew.mutate()}
          onClose={onClose}
        >
          <Content component="p">
            <Trans>
              This copy restarts as a separate node with its own ID and keys. Everyone must sign in to it
              again, and the two nodes’ messages will differ from then on. If it is a cluster member, it must
              rejoin. The node at {address} is not affected.
            </Trans>
          </Content>
        </ConfirmDialog>
      )}
    </>
  )
}
