'use client'

/** Input that leaving the page would discard. `LeaveDialog` asks before that happens. */
import { useEffect } from 'react'

let unsaved = 0
let ask: ((leave: () => void) => void) | null = null

export const hasUnsavedChanges = (): boolean => unsaved > 0

/** Makes the browser ask before the tab is closed or reloaded, while `isNeeded`. */
export function useUnloadWarning(isNeeded: boolean): void {
  useEffect(() => {
    if (!isNeeded) return
    const warn = (event: BeforeUnloadEvent) => event.preventDefault()
    window.addEventListener('beforeunload', warn)
    return () => window.removeEventListener('beforeunload', warn)
  }, [isNeeded])
}

/** Protects a component's input while `isUnsaved`. */
export function useUnsavedChanges(isUnsaved: boolean): void {
  useUnloadWarning(isUnsaved)
  useEffect(() => {
    if (!isUnsaved) return
    unsaved += 1
    return () => {
      unsaved -= 1
    }
  }, [isUnsaved])
}

/** Runs `leave`, after a confirmation if it would discard input. For buttons: links and Back are intercepted. */
export function confirmLeave(leave: () => void): void {
  if (hasUnsavedChanges() && ask !== null) ask(leave)
  else leave()
}

/** Sets the function that asks; returns the function that removes it. */
export function askBeforeLeavingBy(asker: (leave: () => void) => void): () => void {
  ask = asker
  return () => {
    ask = null
  }
}
