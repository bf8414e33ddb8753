'use client'

import { clusterAddress } from '@holdfast/api/contract/cluster'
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
        <>
          <span dir="auto">{name}</span> works alone
        </>
      }
    >
      <EmptyStateBody>
        With three nodes the facility goes on when one of them fails, and whatever was acknowledged is on the
        disks of at least two. Everybody can then use any of the nodes.
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          {may('cluster.create') ? (
            <Button onClick={() => setIsAsking(true)}>Make this a cluster</Button>
          ) : (
            <p className="hf-subtle">Only an owner can create a cluster.</p>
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
    <FormDialog form={form} title="Make this a cluster" confirm="Make this a cluster" onClose={onClose}>
      <Content component="p">
        This node becomes the first member and restarts, which takes some seconds. Nothing is lost; people are
        connected again by themselves. The other nodes are added afterwards.
      </Content>
      <AddressField
        field={form.field('address')}
        label="Where will the other nodes reach this one?"
        offered={offered}
      />
    </FormDialog>
  )
}
