'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { TextAreaField, TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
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
  const command = 'holdfast cluster invite'
  return (
    <StepForm
      form={form}
      submit={t`Join facility`}
      typed={{ nodeName, address }}
      onDraft={onDraft}
      onBack={() => onDraft({ step: 'code' })}
    >
      <Content component="p">
        <Trans>
          Create a join code on a cluster member, with “Invite by code” on the Nodes page or with{' '}
          <span className="hf-code">{command}</span>. The code works once and expires soon. A code from
          “Invite an edge node” sets this node up as an edge node or relay.
        </Trans>
      </Content>
      <TextAreaField
        field={form.field('joinCode')}
        label={t`Join code`}
        help={t`The code identifies and authenticates the cluster, so there is no fingerprint to compare.`}
        rows={4}
        isRequired
      />
      <TextField
        field={form.field('nodeName')}
        label={t`Node name`}
        help={t`Identifies this machine in the facility. Use lower-case letters, digits, dots, hyphens and underscores.`}
        isRequired
      />
      <TextField
        field={form.field('address')}
        label={t`Node address`}
        help={t`The address at which other nodes reach this node. Leave empty to use its first LAN address.`}
      />
    </StepForm>
  )
}
