'use client'
import { useLayoutEffect } from 'react'
import { closableOverlayCount, closeOverlays, subscribeOverlays } from '../../components/dialogs/overlays.ts'
import { useIsPhone, useIsTouch } from '../../components/hooks/use-media.ts'
import { interceptQueryChanges, writeHistory } from '../../lib/navigation/page-query.ts'
import { BackStack, type StackHost } from './back-stack.ts'

const host: StackHost = {
  read: () => ({ trail: [], overlays: 0, ...history.state?.backStack, search: location.search }),
  write: (mode, search, backStack, isSilent) => {
    const address = location.pathname + search
    // Next's router ignores a change that carries its own state.
    if (isSilent) history[`${mode}State`]({ ...history.state, backStack }, '', address)
    else writeHistory(mode, address, { backStack })
  },
  back: (steps) => history.go(-steps),
  overlayCount: closableOverlayCount,
  closeOverlays,
}

/** Makes the back gesture close one layer at a time on phones and touch screens. */
export function useBackStack(): void {
  const [isPhone, isTouch] = [useIsPhone(), useIsTouch()]
  useLayoutEffect(() => {
    if (!isPhone && !isTouch) return
    const { pathname } = location
    const stack = new BackStack(host)
    if (isPhone) stack.addAncestors()
    const onTraversed = () => location.pathname === pathname && stack.onTraversed()
    window.addEventListener('popstate', onTraversed)
    // Overlays that close together report one by one.
    const unsubscribe = subscribeOverlays(() => queueMicrotask(() => stack.addOverlays()))
    interceptQueryChanges((search, replace) => stack.navigate(search, replace))
    return () => {
      window.removeEventListener('popstate', onTraversed)
      unsubscribe()
      interceptQueryChanges(null)
    }
  }, [isPhone, isTouch])
}
