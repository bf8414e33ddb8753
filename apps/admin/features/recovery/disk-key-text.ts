import type { DiskKeys } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { formatList } from '../../lib/format.ts'

export const diskKeyUse = t`Type a node’s key at its console if its TPM was cleared or replaced, or to unlock the console’s recovery functions. Keep the keys away from the machines.`

export function missingKeysText(unreachable: readonly string[]): string {
  const nodes = formatList(unreachable)
  return t`These nodes did not answer, so any keys of theirs are missing: ${nodes}`
}

/** The keys as lines of a text file; none if the facility has no keys. */
export function diskKeyLines({ keys, unreachable }: DiskKeys): string[] {
  if (keys.length + unreachable.length === 0) return []
  return [
    t`Disk recovery keys`,
    diskKeyUse,
    '',
    ...keys.map(({ node, recoveryKey }) => `  ${node}:  ${recoveryKey}`),
    ...(unreachable.length > 0 ? [missingKeysText(unreachable)] : []),
    '',
  ]
}
