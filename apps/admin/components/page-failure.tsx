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
import { isStaleBuild, staleBuildText } from '../lib/stale-build.ts'

interface PageFailureProps {
  error: Error
  onRetry: () => void
}

const reload = () => window.location.reload()

/** Shown in place of a page that failed while it was drawn. */
export function PageFailure({ error, onRetry }: PageFailureProps) {
  const isStale = isStaleBuild(error)
  return (
    <EmptyState
      status={isStale ? 'info' : 'danger'}
      headingLevel="h1"
      titleText={isStale ? staleBuildText.title : t`This page could not be displayed`}
    >
      <EmptyStateBody>
        {isStale
          ? staleBuildText.text
          : t`An error occurred in this page. Your data is not affected, and nothing was changed on the node. Browser error: “${{ message: error.message }}”.`}
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          {isStale ? (
            <Button onClick={reload}>
              <Trans>Reload</Trans>
            </Button>
          ) : (
            <>
              <Button onClick={onRetry}>
                <Trans>Try again</Trans>
              </Button>
              <Button variant="link" onClick={reload}>
                <Trans>Reload page</Trans>
              </Button>
            </>
          )}
        </EmptyStateActions>
      </EmptyStateFooter>
    </EmptyState>
  )
}
