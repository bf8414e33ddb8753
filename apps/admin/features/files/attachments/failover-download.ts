import { downloadFrom } from '../../../lib/download.ts'
import { failoverNode, fetchAtNode } from '../../../lib/failover/current-node.ts'
import { divertNavigation } from '../../../lib/failover/use-router.ts'
import { paths } from '../../../lib/paths.ts'

/** The browser has read the blob by then. */
const revokeAfterMs = 60_000

async function download(path: string): Promise<void> {
  const answer = await fetchAtNode(path)
  if (!answer.ok) throw new Error((await answer.text()).trim())
  const [, name = 'file'] =
    /filename\*=UTF-8''(.+)$/.exec(answer.headers.get('content-disposition') ?? '') ?? []
  // A blob has this page's origin, so it must never be rendered as a document.
  const url = URL.createObjectURL(new Blob([await answer.blob()], { type: 'application/octet-stream' }))
  downloadFrom(url, decodeURIComponent(name))
  setTimeout(() => URL.revokeObjectURL(url), revokeAfterMs)
}

/** A link cannot send the failover token, so after a failover a click on a file's link downloads it by `fetch`. Links to pages are diverted. */
export function interceptFileLinks(onFailure: (error: unknown) => void): () => void {
  const onClick = (event: MouseEvent) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null
    const path = link?.getAttribute('href')
    if (failoverNode() === null || !path || !/^\/(?!\/)/.test(path)) return
    if (path.startsWith(paths.file(''))) download(path).catch(onFailure)
    else if (!divertNavigation(path)) return
    event.preventDefault()
  }
  document.addEventListener('click', onClick, true)
  return () => document.removeEventListener('click', onClick, true)
}
