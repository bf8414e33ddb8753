'use client'

import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { chunkErrorText } from '../../lib/chunk-error.ts'
import { polling } from '../../lib/connection/polling.ts'
import { responds } from '../../lib/connection/reachability.ts'
import { OtherNodesLinks } from './other-nodes-links.tsx'

const refreshMs = 3_000

/** Explains code that failed to load. Offers a reload only while the page's own node responds, because no other can serve it. */
export function ChunkAdvice() {
  const { data: isUp } = useQuery({
    queryKey: ['origin-responds'],
    queryFn: () => responds(fetch),
    ...polling(refreshMs),
    gcTime: 0,
  })
  if (isUp === undefined) return chunkErrorText.text
  return isUp ? (
    <>
      {t`The node was updated, or the connection was interrupted.`}{' '}
      <button
        type="button"
        className="hf-link"
        onClick={() => window.location.reload()}
      >{t`Reload page`}</button>
    </>
  ) : (
    <>
      {t`This page’s node cannot be reached.`} {chunkErrorText.text} <OtherNodesLinks reason="away" />
    </>
  )
}
