'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content } from '@patternfly/react-core'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api } from '../../../lib/api.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { failureOf } from '../../../lib/errors.ts'
import { urlOf } from '../../../lib/navigation/url-of.ts'
import type { RecoveryKit } from '../../identity/recovery/kit-text.ts'
import { NewPasswordFields, noPassword } from '../../identity/sign-in/new-password-fields.tsx'
import { facilityStep, ownerStep } from './schemas.ts'
import { StepForm, type StepProps } from './step-form.tsx'

interface OwnerStepProps extends StepProps {
  onKit: (kit: RecoveryKit) => void
  /** The code of the first step is not the node's any more. */
  onCodeRefused: (why: string) => void
}

/** Step 3: the first person, who may do everything and adds the others. Then the node is set up. */
export function SetupOwnerStep({ draft, onDraft, onKit, onCodeRefused }: OwnerStepProps) {
  const form = useSchemaForm({
    schema: ownerStep,
    values: { owner: draft.owner, displayName: draft.displayName, ...noPassword },
    refusals: { 'weak-password': 'password', 'name-taken': 'owner' },
    send: async ({ owner, displayName, password }) => {
      const { code, nodeName } = draft
      const { facility, domain, publicNames } = facilityStep.parse(draft)
      try {
        const made = await api.setup.complete.mutate({
          code,
          facility,
          domain,
          publicNames,
          nodeName,
          owner,
          displayName,
          password,
          everyoneChannel: true,
        })
        onKit({
          facility: made.facility,
          nodeName: made.nodeName,
          url: urlOf(made.host),
          owner: made.login.person.name,
          caFingerprint: made.caFingerprint,
          recoveryCodes: made.recoveryCodes,
          secretBackupKey: made.secretBackupKey,
          madeAt: nodeNow(),
        })
      } catch (error) {
        const failure = failureOf(error)
        if (failure.code !== 'wrong-code' && failure.code !== 'locked-out') throw error
        onCodeRefused(failure.text)
      }
    },
  })
  const { owner, displayName } = form.watch()
  return (
    <StepForm
      form={form}
      submit={t`Set up the node`}
      typed={{ owner, displayName }}
      onDraft={onDraft}
      onBack={() => onDraft({ step: 'facility' })}
    >
      <Content component="p">
        <Trans>
          The owner has all permissions and adds other people. Use a personal account, not a shared one, so
          that the audit log identifies the person behind each action.
        </Trans>
      </Content>
      <TextField
        field={form.field('owner')}
        label={t`Login name`}
        help={t`Use lower-case letters, digits, dots, hyphens and underscores.`}
        autoComplete="username"
        isRequired
        autoFocus
      />
      <TextField
        field={form.field('displayName')}
        label={t`Full name`}
        help={t`Optional. Shown to other people.`}
        autoComplete="name"
      />
      <NewPasswordFields
        field={form.field}
        label={t`Password`}
        unlike={[owner, displayName, draft.facility, draft.nodeName]}
      />
    </StepForm>
  )
}
