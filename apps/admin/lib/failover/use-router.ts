import { useRouter as useNextRouter } from 'next/navigation'
import { useMemo } from 'react'
import { linkSession } from '../auth/linked-sessions.ts'
import { paths } from '../paths.ts'
import { failoverNode } from './current-node.ts'

/**
 * After a failover, loading another page from the origin would replace this one, and its alarms, with the browser's error page.
 * The service worker has the chat; any other page opens in a new tab at the working node.
 * @returns whether the navigation was handled here
 */
export function divertNavigation(path: string): boolean {
  const node = failoverNode()
  const { pathname } = new URL(path, window.location.href)
  if (node === null || pathname === window.location.pathname) return false
  if (pathname === paths.messages() && navigator.serviceWorker?.controller) window.location.assign(path)
  else window.open(linkSession(node + path), '_blank', 'noopener')
  return true
}

/** Next's router, for navigation that must be safe after a failover. */
export function useRouter(): ReturnType<typeof useNextRouter> {
  const router = useNextRouter()
  return useMemo(
    () => ({ ...router, push: (path: string) => void (divertNavigation(path) || router.push(path)) }),
    [router],
  )
}
