'use client'
import { useEffect } from 'react'
import { create } from 'zustand'
import { confirmLeave } from '../../components/dialogs/unsaved-changes.ts'
/** The page's side of the service worker (service-worker/worker.ts). Every feature but offline start works without one. */
import { useRouter } from '../../lib/failover/use-router.ts'
import { changeQuery } from '../../lib/navigation/page-query.ts'
import type { WorkerMessage } from '../../service-worker/routing.ts'

/** The worker's downloads wait until the chat has loaded its own data. */
const registerDelayMs = 2_000

/** Read once, because the router removes the tag during a navigation. */
const pageBuild = globalThis.document?.querySelector<HTMLMetaElement>('meta[name="holdfast-build"]')?.content

/** Whether the node serves another build than the one that this page runs. */
export const useIsOutdated = create(() => false)

async function register(): Promise<void> {
  try {
    const registration = await navigator.serviceWorker.register('/sw.js')
    if (registration.active === null) return
    await registration.update()
    const newest = registration.waiting ?? registration.active
    if (registration.installing === null) newest.postMessage('precache')
  } catch {
    // The node is unreachable, or the browser does not trust its certificate or allows no service workers.
  }
}

/** Registers the worker once `isConnected`, and checks for another build after every reconnection. */
export function useServiceWorker(isConnected: boolean): void {
  const router = useRouter()
  useEffect(() => {
    if (!isConnected || !('serviceWorker' in navigator)) return
    const timer = setTimeout(register, registerDelayMs)
    return () => clearTimeout(timer)
  }, [isConnected])
  useEffect(() => {
    if (!('serviceWorker' in navigator)) return
    const onMessage = ({ data }: MessageEvent<WorkerMessage>) => {
      if (data.type === 'open') {
        const { pathname, search } = new URL(data.url)
        if (pathname === window.location.pathname) changeQuery(pathname + search)
        else confirmLeave(() => router.push(pathname + search))
      } else if (data.type === 'installed') {
        useIsOutdated.setState(pageBuild !== undefined && data.build !== pageBuild)
      }
    }
    navigator.serviceWorker.addEventListener('message', onMessage)
    return () => navigator.serviceWorker.removeEventListener('message', onMessage)
  }, [router])
}
