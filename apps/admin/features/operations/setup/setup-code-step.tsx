'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { RadioField } from '../../../components/forms/choice-field.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { CertificateCheck } from './certificate-check.tsx'
import { stepsOf } from './draft.ts'
import { codeStep } from './schemas.ts'
import { StepForm, type StepProps } from './step-form.tsx'

const modes = [
  {
    value: 'new',
    label: t`New facility`,
    description: t`Create a facility with its own people and data, starting with this node.`,
  },
  {
    value: 'join',
    label: t`Join a facility`,
    description: t`Add this node to an existing facility, as a cluster member, edge node, relay or gateway.`,
  },
  {
    value: 'restore',
    label: t`Restore from a backup`,
    description: t`Recover a facility’s people, messages and certificates after its machine was lost.`,
  },
] as const

/** What the node said of the code at the last step; null when it has not refused it. */
interface CodeStepProps extends StepProps {
  refusal: string | null
}

/** Step 1: what the node will be, and proof that the person who sets it up can read its console. */
export function SetupCodeStep({ draft, refusal, onDraft }: CodeStepProps) {
  const form = useSchemaForm({
    schema: codeStep,
    values: { mode: draft.mode, code: draft.code },
    refusals: { 'wrong-code': 'code', 'locked-out': 'code' },
    send: async ({ mode, code }) => {
      await api.setup.checkCode.mutate({ code })
      onDraft({ step: stepsOf[mode][1] ?? 'facility' })
    },
  })
  const typed = form.watch()
  return (
    <StepForm form={form} submit={t`Continue`} typed={typed} onDraft={onDraft}>
      {refusal !== null && (
        <Alert variant="danger" isInline title={t`The set-up code was rejected`}>
          {refusal} <Trans>Your other input has been kept.</Trans>
        </Alert>
      )}
      <RadioField field={form.field('mode')} label={t`Set-up type`} options={modes} />
      {typed.mode === 'join' && (
        <div className="hf-subtle hf-indent" aria-live="polite">
          <p className="hf-gap-below">
            <Trans>
              The join code determines the node’s type. A cluster member replicates all data. An edge node
              replicates selected channels to a remote site. A relay forwards encrypted connections and stores
              no messages.
            </Trans>
          </p>
          <p>
            <Trans>
              You can also add this node from a member’s Nodes page, with the code on this node’s console.
              This page then continues automatically.
            </Trans>
          </p>
        </div>
      )}
      <CertificateCheck />
      <TextField
        field={form.field('code')}
        label={t`Set-up code`}
        help={t`The one-time code from the node’s console or log. It proves that you have access to the machine.`}
        placeholder="ABCD-1234"
        isRequired
        autoFocus
        isCode
      />
    </StepForm>
  )
}
