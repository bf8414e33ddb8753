'use client'
/** The chat's one open dialog. It outlives the menu item that opened it. */
import { type ReactNode, useEffect, useSyncExternalStore } from 'react'
import { OnDemand } from '../failures/on-demand.tsx'

let shown: ReactNode = null
let count = 0
const listeners = new Set<() => void>()

function set(dialog: ReactNode): void {
  shown = dialog
  for (const listener of listeners) listener()
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

/** Shows a dialog, which may be a `lazy` component: `showDialog((close) => <ForwardDialog onClose={close} />)`. */
export function showDialog(render: (close: () => void) => ReactNode): void {
  const key = ++count
  const close = () => {
    if (key === count) set(null)
  }
  set(<OnDemand key={key}>{render(close)}</OnDemand>)
}

export function DialogHost() {
  const dialog = useSyncExternalStore(
    subscribe,
    () => shown,
    () => null,
  )
  useEffect(() => () => set(null), [])
  return dialog
}
