'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from '@patternfly/react-core'
import { chunkErrorText, isChunkError } from '../lib/chunk-error.ts'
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
      <EmptyState status="warning" headingLevel="h1" titleText={chunkErrorText.title}>
        <EmptyStateBody>
          <ChunkAdvice />
        </EmptyStateBody>
      </EmptyState>
    )
  return (
    <EmptyState status="danger" headingLevel="h1" titleText={t`This page could not be displayed`}>
      <EmptyStateBody>
        {t`An error occurred in this page. Your data is not affected, and nothing was changed on the node. Browser error: “${{ message: error.message }}”.`}
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          <Button onClick={onRetry}>
            <Trans>Try again</Trans>
          </Button>
          <Button variant="link" onClick={reload}>
            <Trans>Reload page</Trans>
          </Button>
        </EmptyStateActions>
      </EmptyStateFooter>
    </EmptyState>
  )
}
