'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { lazy, useEffect, useState } from 'react'
import { OnDemand } from '../failures/on-demand.tsx'
import { askBeforeLeavingBy, confirmLeave, hasUnsavedChanges } from './unsaved-changes.ts'
import { useOnTop } from './use-on-top.ts'

const ActionDialog = lazy(async () => ({ default: (await import('./action-dialog.tsx')).ActionDialog }))

/** Holds back clicks on links to other pages, and repeats a click once it is confirmed. */
function interceptLinks(signal: AbortSignal): void {
  let isConfirmed = false
  const onClick = (event: MouseEvent) => {
    const link = event.target instanceof Element ? event.target.closest('a[href]') : null
    if (isConfirmed || !hasUnsavedChanges() || !(link instanceof HTMLAnchorElement)) return
    const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey || link.target === '_blank'
    const isHere = link.pathname === location.pathname && link.search === location.search
    if (opensElsewhere || isHere || link.hasAttribute('download') || link.origin !== location.origin) return
    event.preventDefault()
    event.stopPropagation()
    confirmLeave(() => {
      isConfirmed = true
      link.click()
      isConfirmed = false
    })
  }
  document.addEventListener('click', onClick, { capture: true, signal })
}

/** Holds back Back and Forward, in browsers that have the Navigation API. */
function interceptHistory(signal: AbortSignal): void {
  if (!('navigation' in window)) return
  const confirmed = 'confirmed'
  const onNavigate = (event: NavigateEvent) => {
    const { destination, navigationType, cancelable, info } = event
    if (navigationType !== 'traverse' || !cancelable || info === confirmed || !hasUnsavedChanges()) return
    event.preventDefault()
    confirmLeave(() => navigation.traverseTo(destination.key, { info: confirmed }))
  }
  navigation.addEventListener('navigate', onNavigate, { signal })
}

/** Asks before unsaved input is discarded. The browser's `confirm` would stop the page, and with it urgent messages. */
export function LeaveDialog() {
  const [asked, setAsked] = useState<{ leave: () => void } | null>(null)
  useEffect(() => askBeforeLeavingBy((leave) => setAsked({ leave })), [])
  useEffect(() => {
    const listening = new AbortController()
    interceptLinks(listening.signal)
    interceptHistory(listening.signal)
    return () => listening.abort()
  }, [])
  useEffect(() => {
    if (asked === null) return
    // PatternFly closes every open dialog on Escape, including the one whose input is to be kept.
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key !== 'Escape') return
      event.stopPropagation()
      setAsked(null)
    }
    window.addEventListener('keydown', onKeyDown, true)
    return () => window.removeEventListener('keydown', onKeyDown, true)
  }, [asked])
  if (asked === null) return null
  return (
    <OnDemand onFailure={() => setAsked(null)}>
      <ActionDialog
        isQuestion
        isDanger
        title={t`Discard unsaved changes?`}
        confirm={t`Discard and leave`}
        isPending={false}
        error={null}
        onSubmit={(event) => {
          event.preventDefault()
          setAsked(null)
          asked.leave()
        }}
        onClose={() => setAsked(null)}
      >
        <Warning />
      </ActionDialog>
    </OnDemand>
  )
}

function Warning() {
  return (
    <div ref={useOnTop()}>
      <p>
        <Trans>Your unsaved changes on this page will be lost.</Trans>
      </p>
    </div>
  )
}
