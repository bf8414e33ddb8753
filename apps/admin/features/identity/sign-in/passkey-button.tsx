'use client'

import type { PasskeyResponse } from '@holdfast/api/contract/passkeys'
import { KeyIcon } from '@patternfly/react-icons/dist/esm/icons/key-icon'
import { useMutation } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { showPasskey } from '../../../lib/auth/passkeys.ts'
import { failureOf } from '../../../lib/errors.ts'
import { LoginFailure } from './login-failure.tsx'

interface PasskeyButtonProps {
  children: string
  variant?: 'primary' | 'secondary'
  /** Sends what the person has shown. */
  send: (passkey: PasskeyResponse) => Promise<void>
}

/** Signs in with a passkey, which needs nothing typed. */
export function PasskeyButton({ children, variant = 'secondary', send }: PasskeyButtonProps) {
  const showing = useMutation({
    mutationFn: async () => {
      const passkey = await showPasskey()
      if (passkey !== null) await send(passkey)
    },
  })
  return (
    <>
      {failureOf(showing.error).code === 'no-quorum' ? (
        <LoginFailure error={showing.error} waitSeconds={0} />
      ) : (
        <FailureAlert error={showing.error} />
      )}
      <BusyButton
        variant={variant}
        isBlock
        icon={<KeyIcon />}
        isBusy={showing.isPending}
        onClick={() => showing.mutate()}
      >
        {children}
      </BusyButton>
    </>
  )
}
