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
import { SearchIcon } from '@patternfly/react-icons/dist/esm/icons/search-icon'
import { lazy } from 'react'

/** Next loads this file with every page. */
const BareFrame = lazy(async () => ({ default: (await import('./bare-frame.tsx')).BareFrame }))

export function NotFound() {
  return (
    <BareFrame>
      <EmptyState headingLevel="h1" titleText={t`Page not found`} icon={SearchIcon}>
        <EmptyStateBody>
          <Trans>The link may be outdated or mistyped. Nothing was changed on the node.</Trans>
        </EmptyStateBody>
        <EmptyStateFooter>
          <EmptyStateActions>
            <Button component="a" href="/">
              <Trans>Go to the start page</Trans>
            </Button>
          </EmptyStateActions>
        </EmptyStateFooter>
      </EmptyState>
    </BareFrame>
  )
}
