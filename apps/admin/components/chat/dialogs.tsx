'use client'
/** The chat's one open dialog. It outlives the menu item that opened it. */
import { type ReactNode, useEffect } from 'react'
import { create } from 'zustand'
import { OnDemand } from '../failures/on-demand.tsx'

const useShown = create<ReactNode>(() => null)
const set = (dialog: ReactNode) => useShown.setState(dialog, true)
let count = 0

/** Shows a dialog, which may be a `lazy` component: `showDialog((close) => <ForwardDialog onClose={close} />)`. */
export function showDialog(render: (close: () => void) => ReactNode): void {
  const key = ++count
  const close = () => {
    if (key === count) set(null)
  }
  set(<OnDemand key={key}>{render(close)}</OnDemand>)
}

export function DialogHost() {
  useEffect(() => () => set(null), [])
  return useShown()
}
