'use client'
import { decodeText } from '@holdfast/api/client/text-file'
import type { FileView } from '@holdfast/api/contract/files'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Spinner } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { fetchAtNode } from '../../../lib/failover/current-node.ts'
import { formatBytes } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import css from './viewer.module.css'

/** More than this is for a program that can search in it. */
const shownBytes = 256 * 1024

/** The beginning of a text file, as text: nothing in it becomes part of the page. */
export function TextContent({ file: { id, size } }: { file: FileView }) {
  const isCut = size > shownBytes
  const text = useQuery({
    queryKey: ['file-text', id],
    queryFn: async ({ signal }) => {
      const headers: HeadersInit = isCut ? { range: `bytes=0-${shownBytes - 1}` } : {}
      const answer = await fetchAtNode(paths.file(id), { headers, signal })
      if (!answer.ok) throw new Error((await answer.text()).trim())
      return decodeText(new Uint8Array(await answer.arrayBuffer()), { isBeginning: isCut }).text
    },
  })
  if (text.error !== null) return <FailureAlert error={text.error} onRetry={() => void text.refetch()} />
  if (text.data === undefined) return <Spinner aria-label={t`Loading the text`} />
  const shown = formatBytes(shownBytes)
  const total = formatBytes(size)
  return (
    <div className={css.text}>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls has to be reached by the keyboard */}
      <pre dir="auto" tabIndex={0}>
        {text.data}
      </pre>
      {isCut && (
        <small>
          <Trans>
            Showing the first {shown} of {total}.
          </Trans>
        </small>
      )}
    </div>
  )
}
