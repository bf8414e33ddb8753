'use client'

import { clusterAddress } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { AddressField, useOwnAddresses } from '../address-field.tsx'
import { restarting } from '../refresh.ts'

interface CreateClusterProps {
  /** The node's setting `clusterAddress`. */
  configured: string | null
  onClose: () => void
  onRestart: () => void
}

export function CreateClusterDialog({ configured, onClose, onRestart }: CreateClusterProps) {
  const offered = useOwnAddresses()
  const form = useSchemaForm({
    schema: clusterAddress,
    values: { address: configured ?? offered[0]?.address ?? '' },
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
      {configured === null ? (
        <AddressField
          field={form.field('address')}
          label={t`Address for the other nodes to connect to`}
          offered={offered}
        />
      ) : (
        <Content component="p">{t`The other nodes will connect to ${configured}, the node’s cluster address.`}</Content>
      )}
    </FormDialog>
  )
}
