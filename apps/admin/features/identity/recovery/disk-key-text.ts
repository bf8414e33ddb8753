import type { DiskKeys } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { formatList } from '../../../lib/format.ts'

export const diskKeyUse = t`The disks are encrypted. A node’s console asks for its key if the TPM or machine is replaced, and before recovery functions; without the key, only a backup remains. Keep 2 copies in separate places, away from the machines. A new recovery kit does not change these keys, so destroy old kits.`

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
