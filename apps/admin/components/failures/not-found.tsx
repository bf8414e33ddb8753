'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { lazy } from 'react'

/** Next loads this file with every page. */
const BareFrame = lazy(async () => ({ default: (await import('../page/bare-frame.tsx')).BareFrame }))

export function NotFound() {
  return (
    <BareFrame>
      <div className="hf-page-message">
        <h1>{t`Page not found`}</h1>
        <p>
          <Trans>The link may be outdated or mistyped. Nothing was changed on the node.</Trans>
        </p>
        <a className="hf-link" href="/">
          <Trans>Go to the start page</Trans>
        </a>
      </div>
    </BareFrame>
  )
}
