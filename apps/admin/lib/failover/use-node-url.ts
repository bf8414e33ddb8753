'use client'
import { useEffect, useState } from 'react'
import { fetchAtNode, useFailoverNode } from './current-node.ts'

/**
 * The `src` for a video or audio file at the node. An element cannot send the failover token, so after a failover the content is fetched
 * into a `blob:` URL. Undefined while that runs.
 */
export function useNodeUrl(path: string): string | undefined {
  const node = useFailoverNode()
  const [copy, setCopy] = useState<{ path: string; url: string; failedAt: string | null } | null>(null)
  const hasCopy = copy?.path === path && (copy.failedAt === null || copy.failedAt === node)
  const needsCopy = node !== null && path.startsWith('/') && !hasCopy
  useEffect(() => {
    if (!needsCopy) return
    const loading = new AbortController()
    void fetchAtNode(path, { signal: loading.signal })
      .then((answer) => (answer.ok ? answer.blob() : null))
      .catch(() => null)
      .then((blob) => {
        if (loading.signal.aborted) return
        // An empty blob makes the element report an error.
        setCopy({ path, url: URL.createObjectURL(blob ?? new Blob()), failedAt: blob === null ? node : null })
      })
    return () => loading.abort()
  }, [needsCopy, node, path])
  useEffect(() => (copy === null ? undefined : () => URL.revokeObjectURL(copy.url)), [copy])
  if (hasCopy) return copy.url
  return needsCopy ? undefined : path
}
