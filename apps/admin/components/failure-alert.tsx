'use client'

import { t } from '@lingui/core/macro'
import { Alert, AlertActionLink } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { failureOf } from '../lib/errors.ts'
import { ChunkAdvice } from './chunk-advice.tsx'

interface FailureAlertProps {
  error: unknown
  onRetry?: (() => void) | undefined
  retry?: string
  /** Another way on, beside trying again. */
  otherAction?: ReactNode
}

/** A failure in the place where it happened: what, to what, and what to do. */
export function FailureAlert({ error, onRetry, retry = t`Try again`, otherAction }: FailureAlertProps) {
  if (error === null || error === undefined) return null
  const failure = failureOf(error)
  return (
    <Alert
      variant="danger"
      isInline
      title={failure.title}
      role="alert"
      actionLinks={
        onRetry && (
          <>
            <AlertActionLink onClick={onRetry}>{retry}</AlertActionLink>
            {otherAction}
          </>
        )
      }
    >
      {failure.isChunkError ? <ChunkAdvice /> : failure.text}
    </Alert>
  )
}
