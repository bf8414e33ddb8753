'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { Trans } from '@lingui/react/macro'
import { RelativeTime } from '../../../../components/relative-time.tsx'

/** Tokens that are still valid after a rotation. */
export const PreviousTokens = ({ tokens }: Pick<ProgramView, 'tokens'>) =>
  tokens
    .slice(1)
    .filter(({ expiresAt }) => (expiresAt ?? 0) > Date.now())
    .map(({ id, expiresAt }) => (
      <div key={id}>
        <Trans>
          Previous token expires: <RelativeTime at={expiresAt} />
        </Trans>
      </div>
    ))
