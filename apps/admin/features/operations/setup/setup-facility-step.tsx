'use client'

import { domainFor, hostOf } from '@holdfast/api/contract/domain'
import { t } from '@lingui/core/macro'
import { ExpandableSection } from '@patternfly/react-core'
import { useState } from 'react'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { urlOf } from '../../../lib/navigation/url-of.ts'
import { facilityStep } from './schemas.ts'
import { StepForm, type StepProps } from './step-form.tsx'

/** Step 2: what everybody will see, and the names that its certificates may have. */
export function SetupFacilityStep({ draft, onDraft }: StepProps) {
  const { facility, domain, publicNames, nodeName } = draft
  const form = useSchemaForm({
    schema: facilityStep,
    values: { facility, domain, publicNames, nodeName },
    send: async () => {
      onDraft({ step: 'owner' })
    },
  })
  const typed = form.watch()
  const [isOpen, setIsOpen] = useState(publicNames !== '')
  const suggested = domainFor(typed.facility)
  const host = hostOf(typed.nodeName, typed.domain.trim() || suggested)
  return (
    <StepForm
      form={form}
      submit={t`Continue`}
      typed={typed}
      onDraft={onDraft}
      onBack={() => onDraft({ step: 'code' })}
    >
      <TextField
        field={form.field('facility')}
        label={t`Facility`}
        help={t`The site or organisation that this system serves. All users see this name. You can change it later.`}
        placeholder={t`North Harbour Hospital`}
        isRequired
        autoFocus
      />
      <TextField
        field={form.field('nodeName')}
        label={t`Node name`}
        help={t`Identifies this machine in the facility. Use lower-case letters, digits, dots, hyphens and underscores.`}
        placeholder="server-room-1"
        isRequired
      />
      <TextField
        field={form.field('domain')}
        label={t`Domain`}
        help={t`This node’s address will be ${{ url: urlOf(host) }}. Names ending in .internal never exist on the internet. You can also use your own domain.`}
        placeholder={suggested}
      />
      <ExpandableSection
        toggleText={t`Additional host names`}
        isExpanded={isOpen || form.formState.errors.publicNames !== undefined}
        onToggle={(_event, open) => setIsOpen(open)}
        isIndented
      >
        <TextField
          field={form.field('publicNames')}
          label={t`Host names and public addresses`}
          help={t`Needed only if people connect to the nodes through them. The facility’s certificates can cover only these, the facility’s domain, the nodes’ addresses and private addresses.`}
          placeholder="chat.example.org, 192.0.2.7"
        />
      </ExpandableSection>
    </StepForm>
  )
}
