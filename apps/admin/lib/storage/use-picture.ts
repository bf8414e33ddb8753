'use client'
import { type RefObject, useEffect, useMemo, useState } from 'react'
import { useFailoverNode } from '../failover/current-node.ts'
import { cachedPicture, downloadPicture } from './picture-cache.ts'

/** `scrollMargin` applies to scrolling containers, in the browsers that support it. */
const nearScreen = { rootMargin: '600px', scrollMargin: '600px' }
/** An empty image makes its element report an error. */
const failed = 'data:,'

/**
 * The `src` for an image at the node, which is downloaded once `element` is near the screen. Undefined until then.
 * @param path any other URL is returned as it is
 */
export function usePicture(path: string, element: RefObject<Element | null>): string | undefined {
  const node = useFailoverNode()
  const known = useMemo(() => (path.startsWith('/') ? cachedPicture(path) : path), [path])
  const [result, setResult] = useState<{ path: string; node: string | null; url: string | null }>()
  const downloaded =
    result?.path !== path ? undefined : (result.url ?? (result.node === node ? failed : undefined))
  const src = known ?? downloaded
  const isMissing = src === undefined
  useEffect(() => {
    if (!isMissing || element.current === null) return
    let isWanted = true
    const observer = new IntersectionObserver(async (entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return
      observer.disconnect()
      const url = cachedPicture(path) ?? (await downloadPicture(path, node))
      if (isWanted) setResult({ path, node, url })
    }, nearScreen)
    observer.observe(element.current)
    return () => {
      isWanted = false
      observer.disconnect()
    }
  }, [isMissing, path, node, element])
  return src
}
