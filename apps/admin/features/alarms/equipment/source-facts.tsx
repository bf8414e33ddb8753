'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { purposeOf } from './programs/token-form.ts'

export function Purpose({ program: { can, pushTo, waiting } }: { program: ProgramView }) {
  if (pushTo === null) return purposeOf(can)
  return (
    <>
      {t`Outgoing webhook`}
      <div className="hf-subtle">{t`${{ host: new URL(pushTo).host }}, ${{ count: waiting }} queued`}</div>
    </>
  )
}

export const channelsText = ({ channels }: ProgramView): string =>
  channels
    .map(({ name, isUnassigned }) => (isUnassigned ? t`${{ channel: name }} (not assigned)` : name))
    .join(', ') || '–'

export const Addresses = ({ program: { networks } }: { program: ProgramView }) =>
  networks.length === 0 ? t`any` : <span className="hf-code">{networks.join(', ')}</span>

export const LastUse = ({ program: { tokens, isBuiltIn } }: { program: ProgramView }) =>
  isBuiltIn && tokens.length === 0 ? (
    '–'
  ) : (
    <RelativeTime at={Math.max(0, ...tokens.map(({ usedAt }) => usedAt ?? 0)) || null} />
  )

export function Expiry({ program: { status, tokens, isBuiltIn } }: { program: ProgramView }) {
  const [newest] = tokens
  if (status !== 'active') return t`Suspended`
  if (newest === undefined) return isBuiltIn ? t`Built in` : t`No token`
  return newest.expiresAt === null ? t`Never` : <RelativeTime at={newest.expiresAt} />
}
