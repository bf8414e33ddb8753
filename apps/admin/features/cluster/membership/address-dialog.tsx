'use client'

import { type ClusterMember, clusterAddress } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { FormDialog } from '../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api } from '../../../lib/api.ts'
import { AddressField, useOwnAddresses } from './address-field.tsx'
import { doneBy, refreshCluster } from './refresh.ts'

/** Tells the other nodes the new address of this node. */
export function AddressDialog({ member, onClose }: { member: ClusterMember; onClose: () => void }) {
  const toasts = useToasts()
  const offered = useOwnAddresses()
  const current = member.address ?? t`not set`
  const form = useSchemaForm({
    schema: clusterAddress,
    values: { address: offered[0]?.address ?? '' },
    send: async ({ address }) => {
      const by = await api.cluster.setAddress.mutate({ address })
      onClose()
      toasts.success(t`Address of ${{ name: member.name }} changed to ${address}`, doneBy(by))
      await refreshCluster()
    },
  })
  return (
    <FormDialog
      form={form}
      title={t`Change this node’s address`}
      confirm={t`Change address`}
      isReady={form.watch('address') !== member.address}
      onClose={onClose}
    >
      <Content component="p">
        <Trans>
          Current address: <strong className="hf-code">{current}</strong>. Give the machine its new address
          first, then select it here. No data is lost if the two differ for a while.
        </Trans>
      </Content>
      <AddressField field={form.field('address')} label={t`New address`} offered={offered} />
    </FormDialog>
  )
}
