'use client'

import { clusterAddress } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  Content,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from '@patternfly/react-core'
import { ClusterIcon } from '@patternfly/react-icons/dist/esm/icons/cluster-icon'
import { useState } from 'react'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { api } from '../../lib/api.ts'
import { useAllowed } from '../session/use-session.ts'
import { AddressField, useOwnAddresses } from './address-field.tsx'
import { restarting } from './refresh.ts'

/** What a cluster gives, and the way to one. */
export function SingleNode({ name, onRestart }: { name: string; onRestart: () => void }) {
  const may = useAllowed()
  const [isAsking, setIsAsking] = useState(false)
  return (
    <EmptyState
      headingLevel="h2"
      icon={ClusterIcon}
      titleText={
        <Trans>
          <span dir="auto">{name}</span> is a single node
        </Trans>
      }
    >
      <EmptyStateBody>
        <Trans>
          A cluster of 3 nodes keeps working when 1 node fails, and stores every acknowledged message on at
          least 2 nodes. Users can connect to any node.
        </Trans>
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          {may('cluster.create') ? (
            <Button onClick={() => setIsAsking(true)}>
              <Trans>Create cluster</Trans>
            </Button>
          ) : (
            <p className="hf-subtle">
              <Trans>Only an owner can create a cluster.</Trans>
            </p>
          )}
        </EmptyStateActions>
      </EmptyStateFooter>
      {isAsking && <CreateDialog onClose={() => setIsAsking(false)} onRestart={onRestart} />}
    </EmptyState>
  )
}

function CreateDialog({ onClose, onRestart }: { onClose: () => void; onRestart: () => void }) {
  const offered = useOwnAddresses()
  const form = useSchemaForm({
    schema: clusterAddress,
    values: { address: offered[0]?.address ?? '' },
    send: async (place) => {
      await restarting(api.cluster.create.mutate(place))
      onRestart()
    },
  })
  return (
    <FormDialog form={form} title={t`Create cluster`} confirm={t`Create cluster`} onClose={onClose}>
      <Content component="p">
        <Trans>
          This node becomes the first member and restarts, which takes a few seconds. No data is lost, and
          clients reconnect automatically. You can then add the other nodes.
        </Trans>
      </Content>
      <AddressField
        field={form.field('address')}
        label={t`Address for the other nodes to connect to`}
        offered={offered}
      />
    </FormDialog>
  )
}
