'use client'

import { Alert, Content } from '@patternfly/react-core'
import { RadioField } from '../../components/forms/choice-field.tsx'
import { TextField } from '../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { api } from '../../lib/api.ts'
import { stepsOf } from './draft.ts'
import { codeStep } from './schemas.ts'
import { StepForm, type StepProps } from './step-form.tsx'

const modes = [
  {
    value: 'new',
    label: 'New facility',
    description: 'The first node of a place, with people and data of its own.',
  },
  {
    value: 'join',
    label: 'Join a cluster',
    description: 'One more node of a facility that there is already: a member, an edge node or a relay.',
  },
  {
    value: 'restore',
    label: 'Restore from a backup',
    description: 'A facility whose machine is lost: its people, messages and certificates come back.',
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
    <StepForm form={form} submit="Continue" typed={typed} onDraft={onDraft}>
      {refusal !== null && (
        <Alert variant="danger" isInline title="The node did not take the code">
          {refusal} Everything else you entered is kept.
        </Alert>
      )}
      <RadioField field={form.field('mode')} label="What will this node be?" options={modes} />
      {typed.mode === 'join' && (
        <p className="hf-subtle hf-indent" aria-live="polite">
          Or add it from the Cluster page of a member, with the code on this node’s screen; this page then
          goes on by itself.
        </p>
      )}
      <Content component="p">
        The node printed a one-time code on its console when it started. It proves that you stand in front of
        it; after the set-up it is of no use to anybody.
      </Content>
      <TextField
        field={form.field('code')}
        label="Set-up code"
        help="Eight letters and digits, such as ABCD-1234. On a server it also stands in the log."
        placeholder="ABCD-1234"
        isRequired
        autoFocus
        isCode
      />
    </StepForm>
  )
}
