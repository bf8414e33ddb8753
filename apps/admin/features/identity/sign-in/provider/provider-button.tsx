'use client'

import type { OidcBegin } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import { Stack } from '@patternfly/react-core'
import { SignInAltIcon } from '@patternfly/react-icons/dist/esm/icons/sign-in-alt-icon'
import { useMutation } from '@tanstack/react-query'
import { BusyButton } from '../../../../components/busy-button.tsx'
import { api } from '../../../../lib/api.ts'
import { goToProvider } from './pending-flow.ts'
import { ProviderFailure } from './provider-failure.tsx'

interface ProviderButtonProps {
  provider: string
  request: OidcBegin
  /** The page to open after signing in. */
  next?: string
  variant?: 'primary' | 'secondary'
}

/** Sends this tab to the provider's sign-in page. */
export function ProviderButton({ provider, request, next, variant = 'secondary' }: ProviderButtonProps) {
  const begin = useMutation({
    mutationFn: async () =>
      goToProvider(await api.oidc.begin.mutate(request), { purpose: request.purpose, next }),
  })
  return (
    <Stack hasGutter>
      <ProviderFailure error={begin.error} />
      <BusyButton
        variant={variant}
        isBlock
        icon={<SignInAltIcon />}
        style={{ whiteSpace: 'normal' }}
        isBusy={begin.isPending}
        onClick={() => begin.mutate()}
      >
        {t`Sign in with ${provider}`}
      </BusyButton>
    </Stack>
  )
}
