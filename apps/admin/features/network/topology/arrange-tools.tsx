'use client'

import {
  type DrawingView,
  networkNameLength,
  type TopologyView,
  topologyArrange,
} from '@holdfast/api/contract/topology'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Content, Flex, FormGroup, TextInput } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import type { FormEvent } from 'react'
import * as z from 'zod'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useField } from '../../../components/forms/custom-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useFilePicker } from '../../../components/hooks/use-file-picker.tsx'
import { api } from '../../../lib/api.ts'
import { networkOf } from './layout.ts'
import { planPicture } from './plan-picture.ts'
import css from './topology.module.css'
import { refreshTopology } from './use-topology.ts'

interface ArrangeToolsProps {
  view: TopologyView
  draft: DrawingView
  onChange: (draft: DrawingView) => void
  onEnd: () => void
}

/** Above the drawing while it is changed: the picture behind it, the names of the networks, and the end of it. */
export function ArrangeTools({ view, draft, onChange, onEnd }: ArrangeToolsProps) {
  const form = useSchemaForm({
    schema,
    values: { version: draft.version, places: draft.places, networks: draft.networks },
    send: async (drawing) => {
      await api.topology.arrange.mutate(drawing)
      await refreshTopology()
      onEnd()
    },
  })
  // One field for all names: the form would take the dots of an address for a path.
  const { input, message } = useField(form.field('networks'))
  const { id } = input.control
  const rename = (network: string, name: string) => {
    const networks = { ...input.value, [network]: name }
    input.onChange(networks)
    onChange({ ...draft, networks })
  }
  const save = (event: FormEvent, positions: DrawingView['places']) => {
    form.setValue('places', positions)
    form.submit(event)
  }
  const paint = useMutation({
    mutationFn: async (file: File | null) => {
      await api.topology.setPicture.mutate({ picture: file && (await planPicture(file)) })
      await refreshTopology()
    },
  })
  const picker = useFilePicker(([file]) => file && paint.mutate(file), {
    'aria-label': t`Background image`,
    accept: 'image/png,image/jpeg,image/webp,image/svg+xml',
  })
  const networks = [...new Set(view.nodes.map((node) => networkOf(node, view.nodes)))].filter(Boolean)
  const isBusy = form.isPending || paint.isPending
  return (
    <div className={css.tools}>
      <Content component="p">
        <Trans>
          Drag the nodes into position, or move them with the arrow keys. You can add a floor plan or map as a
          background image.
        </Trans>
      </Content>
      <Flex gap={{ default: 'gapSm' }}>
        <Button isLoading={form.isPending} isDisabled={isBusy} onClick={(event) => save(event, draft.places)}>
          <Trans>Save</Trans>
        </Button>
        <Button variant="secondary" isLoading={paint.isPending} isDisabled={isBusy} onClick={picker.open}>
          {view.drawing.picture === null ? t`Choose image` : t`Replace image`}
        </Button>
        {view.drawing.picture !== null && (
          <Button variant="secondary" isDisabled={isBusy} onClick={() => paint.mutate(null)}>
            <Trans>Remove image</Trans>
          </Button>
        )}
        <Button variant="secondary" isDisabled={isBusy} onClick={(event) => save(event, {})}>
          <Trans>Use automatic layout</Trans>
        </Button>
        <Button variant="link" isDisabled={isBusy} onClick={onEnd}>
          <Trans>Cancel</Trans>
        </Button>
      </Flex>
      {picker.input}
      <FailureAlert error={form.error ?? paint.error} />
      <div className={css.networks}>
        {networks.map((network) => (
          <FormGroup key={network} label={t`Name of ${network}`} fieldId={`${id}-${network}`}>
            <TextInput
              id={`${id}-${network}`}
              value={input.value[network] ?? ''}
              aria-describedby={input.control['aria-describedby']}
              maxLength={networkNameLength}
              placeholder={t`Pier, VLAN 20`}
              onChange={(_event, name) => rename(network, name)}
            />
          </FormGroup>
        ))}
      </div>
      {message}
    </div>
  )
}

/** Those without a name go by their addresses. */
const named = (networks: DrawingView['networks']): DrawingView['networks'] =>
  Object.fromEntries(
    Object.entries(networks)
      .map(([network, name]) => [network, name.trim()])
      .filter(([, name]) => name !== ''),
  )

const schema = topologyArrange.extend({
  networks: z.record(z.string(), z.string()).transform(named).pipe(topologyArrange.shape.networks),
})
