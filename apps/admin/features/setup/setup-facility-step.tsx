'use client'

import { domainFor, hostOf } from '@holdfast/api/contract/domain'
import { ExpandableSection } from '@patternfly/react-core'
import { useState } from 'react'
import { TextField } from '../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../components/forms/use-schema-form.ts'
import { urlOf } from '../../lib/url-of.ts'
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
      submit="Continue"
      typed={typed}
      onDraft={onDraft}
      onBack={() => onDraft({ step: 'code' })}
    >
      <TextField
        field={form.field('facility')}
        label="Facility"
        help="The place or organisation that this system serves. Everybody sees it; it can be changed later."
        placeholder="North Harbour Hospital"
        isRequired
        autoFocus
      />
      <TextField
        field={form.field('nodeName')}
        label="Name of this node"
        help="Tells this machine from others in the facility. Lower-case letters, digits, dots, hyphens and underscores."
        placeholder="server-room-1"
        isRequired
      />
      <TextField
        field={form.field('domain')}
        label="Domain"
        help={`This node becomes ${urlOf(host)}. Names that end in .internal never exist on the internet; a domain of your own will do as well.`}
        placeholder={suggested}
      />
      <ExpandableSection
        toggleText="Names on the internet"
        isExpanded={isOpen || form.formState.errors.publicNames !== undefined}
        onToggle={(_event, open) => setIsOpen(open)}
        isIndented
      >
        <TextField
          field={form.field('publicNames')}
          label="Names and public addresses"
          help="Only if people reach the nodes by them. The facility’s certificates can be for these, its domain, the nodes’ addresses and private ones, and for nothing else."
          placeholder="chat.example.org, 192.0.2.7"
        />
      </ExpandableSection>
    </StepForm>
  )
}
