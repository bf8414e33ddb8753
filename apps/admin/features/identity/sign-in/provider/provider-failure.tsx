'use client'

import { t } from '@lingui/core/macro'
import { Alert } from '@patternfly/react-core'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { failureOf } from '../../../../lib/errors.ts'
import { messageOf } from '../../../../lib/text/error-text.ts'
import { LoginFailure } from '../login-failure.tsx'

/** Shows the node's own message, because the usual titles by error code are about passwords and roles. */
export function ProviderFailure({ error }: { error: unknown }) {
  if (error === null) return null
  if (failureOf(error).code === 'unreachable') return <FailureAlert error={error} />
  if (failureOf(error).code === 'no-quorum') return <LoginFailure error={error} waitSeconds={0} />
  return (
    <Alert variant="danger" isInline role="alert" component="p" title={t`Single sign-on failed`}>
      {messageOf(error)}
    </Alert>
  )
}
