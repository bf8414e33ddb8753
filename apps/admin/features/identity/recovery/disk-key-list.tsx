'use client'

import type { DiskKeys } from '@holdfast/api/contract/security'
import { t } from '@lingui/core/macro'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { diskKeyUse, missingKeysText } from './disk-key-text.ts'

export function DiskKeyList({ keys, unreachable }: DiskKeys) {
  return (
    <>
      <p className="hf-subtle">{diskKeyUse}</p>
      {keys.map(({ node, nodeId, recoveryKey }) => (
        <div key={nodeId}>
          <strong>{node}</strong>
          <div dir="ltr" className="hf-disk-key">
            <CopyableText text={recoveryKey} label={t`disk recovery key of ${node}`} isWrapped />
          </div>
        </div>
      ))}
      {unreachable.length > 0 && (
        <p>
          <strong>{missingKeysText(unreachable)}</strong>
        </p>
      )}
    </>
  )
}
