'use client'

import type { UnlinkResult } from '@holdfast/api/contract/identities'
import { plural, t } from '@lingui/core/macro'
import { Checkbox } from '@patternfly/react-core'
import { useId } from 'react'

/** The credentials that a link or unlink revokes, such as “1 pager, 2 devices”; empty: none. */
export function revokedText(results: readonly UnlinkResult[]): string {
  const [pagers = 0, devices = 0, factors = 0, codes = 0] = (
    ['pagers', 'devices', 'factors', 'recoveryCodes'] as const
  ).map((key) => results.reduce((sum, { revoked }) => sum + (revoked?.[key] ?? 0), 0))
  return [
    pagers > 0 && plural({ count: pagers }, { one: '# pager', other: '# pagers' }),
    devices > 0 && plural({ count: devices }, { one: '# device', other: '# devices' }),
    factors > 0 && plural({ count: factors }, { one: '# second factor', other: '# second factors' }),
    codes > 0 && plural({ count: codes }, { one: '# recovery code', other: '# recovery codes' }),
  ]
    .filter(Boolean)
    .join(', ')
}

export function revocationSummary(results: readonly UnlinkResult[]): string {
  const list = revokedText(results)
  return list === '' ? t`Sessions ended. Nothing else was revoked.` : t`Sessions ended. Revoked: ${list}.`
}

export function KeepDevices({ value, onChange }: { value: boolean; onChange: (keep: boolean) => void }) {
  return (
    <Checkbox
      id={useId()}
      label={t`Keep pagers, devices, second factors and recovery codes`}
      description={t`Choose this only if the same person keeps the account. A revoked pager stops ringing until it is added again. Sessions always end.`}
      isChecked={value}
      onChange={(_event, isOn) => onChange(isOn)}
    />
  )
}
