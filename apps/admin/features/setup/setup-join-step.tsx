'use client'

import { Content } from '@patternfly/react-core'
import { TextAreaField, TextField } from '../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { api } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { joinStep } from './schemas.ts'
import { StepForm, type StepProps } from './step-form.tsx'

/** Step 2 of joining: the invitation and the name. */
export function SetupJoinStep({ draft, onDraft }: StepProps) {
  const form = useSchemaForm({
    schema: joinStep,
    values: { joinCode: '', nodeName: draft.nodeName, address: draft.address },
    refusals: { 'wrong-code': 'joinCode', 'name-taken': 'nodeName' },
    send: async ({ joinCode, ...node }) => {
      try {
        const joined = await api.cluster.join.mutate({ setupCode: draft.code, code: joinCode, ...node })
        onDraft({ step: 'wait', facility: joined.facility })
      } catch (error) {
        // The node may restart before its answer is out.
        if (failureOf(error).code !== 'unreachable') throw error
        onDraft({ step: 'wait', facility: '' })
      }
    },
  })
  const { nodeName, address } = form.watch()
  return (
    <StepForm
      form={form}
      submit="Join the cluster"
      typed={{ nodeName, address }}
      onDraft={onDraft}
      onBack={() => onDraft({ step: 'code' })}
    >
      <Content component="p">
        A member makes the code: on its Cluster page with “Invite by code”, or with{' '}
        <span className="hf-code">holdfast cluster invite</span>. It works once, and not for long. With the
        code of “Invite an edge node” this node becomes an edge node or a relay.
      </Content>
      <TextAreaField
        field={form.field('joinCode')}
        label="Join code"
        help="It names the cluster and vouches for it: nothing else needs to be compared."
        rows={4}
        isRequired
      />
      <TextField
        field={form.field('nodeName')}
        label="Name of this node"
        help="Tells this machine from the others. Lower-case letters, digits, dots, hyphens and underscores."
        isRequired
      />
      <TextField
        field={form.field('address')}
        label="Address of this node"
        help="Where the other nodes reach it. May stay empty: its first address on the LAN is then taken."
      />
    </StepForm>
  )
}
