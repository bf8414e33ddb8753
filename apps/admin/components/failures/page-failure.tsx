'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { chunkErrorText, isChunkError } from '../../lib/chunk-error.ts'
import { ChunkAdvice } from './chunk-advice.tsx'

interface PageFailureProps {
  error: Error
  onRetry: () => void
}

const reload = () => window.location.reload()

/** Shown in place of a page that failed while it was drawn. */
export function PageFailure({ error, onRetry }: PageFailureProps) {
  if (isChunkError(error))
    return (
      <div className="hf-page-message">
        <h1>{chunkErrorText.title}</h1>
        <p>
          <ChunkAdvice />
        </p>
      </div>
    )
  return (
    <div className="hf-page-message">
      <h1>{t`This page could not be displayed`}</h1>
      <p>
        {t`An error occurred in this page. Your data is not affected, and nothing was changed on the node. Browser error: “${{ message: error.message }}”.`}
      </p>
      <div className="hf-actions">
        <button type="button" className="hf-button" data-kind="primary" onClick={onRetry}>
          <Trans>Try again</Trans>
        </button>
        <button type="button" className="hf-link" onClick={reload}>
          <Trans>Reload page</Trans>
        </button>
      </div>
    </div>
  )
}
