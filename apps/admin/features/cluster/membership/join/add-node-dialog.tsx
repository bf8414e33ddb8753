'use client'

import { type CarriedOut, type ClusterView, clusterAdd } from '@holdfast/api/contract/cluster'
import { unavailableVoters } from '@holdfast/api/contract/replace-node'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, FormGroup, ModalBody, ModalFooter, Radio } from '@patternfly/react-core'
import { type ReactNode, useState } from 'react'
import * as z from 'zod'
import { Dialog } from '../../../../components/dialogs/dialog.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { setupCode } from '../../../operations/setup/schemas.ts'
import { placeSchema } from '../place.ts'
import { refreshCluster } from '../refresh.ts'
import { AddProgress } from './add-progress.tsx'
import { JoinBlocked, type JoinBlockedProps } from './join-blocked.tsx'
import type { FoundNode } from './waiting-nodes.ts'

const schema = z.object({ place: placeSchema, setupCode, nodeName: clusterAdd.shape.nodeName })

interface AddNodeDialogProps extends JoinBlockedProps {
  nodes: FoundNode[]
  /** The one whose button was pressed. */
  initial: FoundNode | null
  /** In a replacement: the removed node's name, the steps, and what to do after the join. */
  replacing?: { name: string; progress: ReactNode; followUp: ReactNode }
  onInvite: () => void
  onClose: () => void
}

const urlHost = (address: string) => (address.includes(':') ? `[${address}]` : address)
const placeOf = (node: FoundNode | null) =>
  node === null ? '' : `${urlHost(node.addresses[0] ?? '')}:${node.port}`

/** Takes in a node by the code on its own screen, and watches until it has a vote. */
export function AddNodeDialog(props: AddNodeDialogProps) {
  const { view, nodes, initial, replacing, onInvite, onReplace, onClose } = props
  const [first] = useState(initial ?? nodes[0] ?? null)
  const [picked, setPicked] = useState(first)
  const [added, setAdded] = useState<{ nodeName: string; by: CarriedOut } | null>(null)
  const form = useSchemaForm({
    schema: schema.refine(({ nodeName }) => view.members.every(({ name }) => name !== nodeName), {
      path: ['nodeName'],
      message: t`Another member already has this name.`,
    }),
    values: { place: placeOf(first), setupCode: '', nodeName: replacing?.name ?? first?.name ?? '' },
    refusals: { 'wrong-code': 'setupCode', 'name-taken': 'nodeName', 'not-found': 'place' },
    send: async ({ place, ...node }) => {
      setAdded(await api.cluster.add.mutate({ ...place, ...node }))
      await refreshCluster()
    },
  })
  const pick = (node: FoundNode | null) => {
    setPicked(node)
    form.setValue('place', placeOf(node))
    if (node !== null && replacing === undefined) form.setValue('nodeName', node.name)
    form.clearErrors()
  }
  if (added !== null)
    return <Added view={view} added={added} followUp={replacing?.followUp} onClose={onClose} />
  return (
    <FormDialog
      form={form}
      title={t`Add a node`}
      confirm={t`Add node`}
      variant="medium"
      isReady={unavailableVoters(view).length === 0}
      actions={
        <Button variant="link" onClick={onInvite} isDisabled={form.isPending}>
          <Trans>Invite by code instead</Trans>
        </Button>
      }
      onClose={onClose}
    >
      {replacing?.progress}
      <JoinBlocked view={view} onReplace={onReplace} />
      {nodes.length > 0 ? (
        <FormGroup role="radiogroup" label={t`Node`} fieldId="add-node-which">
          {nodes.map((node) => (
            <Radio
              key={node.key}
              id={`add-${node.key}`}
              name="add-node-which"
              label={<span dir="auto">{node.name}</span>}
              description={node.addresses.join(' · ')}
              isChecked={picked?.key === node.key}
              onChange={() => pick(node)}
            />
          ))}
          <Radio
            id="add-other"
            name="add-node-which"
            label={t`Another node, by address`}
            isChecked={picked === null}
            onChange={() => pick(null)}
          />
        </FormGroup>
      ) : (
        <Content component="p">
          <Trans>
            No node awaiting set-up was discovered on this network. Start the new node, or enter the address
            shown on its screen.
          </Trans>
        </Content>
      )}
      {(picked === null || picked.addresses.length > 1) && (
        <TextField
          field={form.field('place')}
          label={t`Address`}
          help={t`As shown on the new node’s screen, such as 10.0.0.2 or 10.0.0.2:7443.`}
          isRequired
        />
      )}
      <TextField
        field={form.field('setupCode')}
        label={t`Set-up code`}
        help={t`Shown on the new node’s screen. The code verifies that you are adding the right machine, and is not sent over the network.`}
        placeholder="ABCD-1234"
        isRequired
        isCode
      />
      <TextField
        field={form.field('nodeName')}
        label={t`Node name`}
        help={t`Must be unique. Use lower-case letters, digits, dots, hyphens and underscores.`}
        isRequired
      />
    </FormDialog>
  )
}

interface AddedProps {
  view: ClusterView
  added: { nodeName: string; by: CarriedOut }
  followUp: ReactNode
  onClose: () => void
}

function Added({ view, added, followUp, onClose }: AddedProps) {
  return (
    <Dialog title={t`Add a node`} variant="medium" onClose={onClose}>
      <ModalBody>
        <AddProgress view={view} name={added.nodeName} by={added.by} />
        {followUp && (
          <Content component="p" className="hf-gap-above">
            {followUp}
          </Content>
        )}
      </ModalBody>
      <ModalFooter>
        <Button onClick={onClose}>
          <Trans>Close</Trans>
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
