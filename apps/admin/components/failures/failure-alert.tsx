'use client'

import { t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import { failureOf } from '../../lib/errors.ts'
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
    <div className="hf-callout" data-variant="danger" role="alert">
      <h4>{failure.title}</h4>
      <div>{failure.isChunkError ? <ChunkAdvice /> : failure.text}</div>
      {onRetry && (
        <div className="hf-actions">
          <button type="button" className="hf-link" onClick={onRetry}>
            {retry}
          </button>
          {otherAction}
        </div>
      )}
    </div>
  )
}
