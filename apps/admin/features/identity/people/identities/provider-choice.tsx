'use client'

import type { IdentityProvider } from '@holdfast/api/contract/identities'
import { t } from '@lingui/core/macro'
import { FormGroup, Radio } from '@patternfly/react-core'
import { useId } from 'react'
import { providerTitles } from '../../identities/providers.ts'

interface ProviderChoiceProps {
  providers: readonly IdentityProvider[]
  value: IdentityProvider
  onChange: (provider: IdentityProvider) => void
}

/** Renders nothing if there is only 1 provider. */
export function ProviderChoice({ providers, value, onChange }: ProviderChoiceProps) {
  const id = useId()
  if (providers.length < 2) return null
  return (
    <FormGroup role="radiogroup" label={t`Identity provider`} fieldId={id}>
      {providers.map((provider) => (
        <Radio
          key={provider}
          id={`${id}-${provider}`}
          name={id}
          label={providerTitles[provider]}
          isChecked={provider === value}
          onChange={() => onChange(provider)}
        />
      ))}
    </FormGroup>
  )
}
