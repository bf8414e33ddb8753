'use client'
import { lazy, useEffect, useRef, useState } from 'react'
import { create } from 'zustand'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { loadCleaner, prepareFile } from '../../../lib/pictures/prepare.ts'

const MetadataDialog = lazy(async () => ({ default: (await import('./metadata-dialog.tsx')).MetadataDialog }))

/** The cleaner waits until the chat has loaded its own data. */
const preloadDelayMs = 2_000

/** The number of selections that are being checked. */
const useChecks = create(() => 0)

/** Wraps `attach`, so that a file whose metadata cannot be removed is attached only if the user agrees. */
export function useCheckedFiles(attach: ((files: File[]) => void) | null): (files: File[]) => void {
  const latest = useRef(attach)
  latest.current = attach
  useEffect(() => {
    // Without a service worker, the cleaner could not be loaded during an outage.
    const timer = setTimeout(() => loadCleaner().catch(() => {}), preloadDelayMs)
    return () => clearTimeout(timer)
  }, [])
  return async (files) => {
    useChecks.setState((count) => count + 1)
    const uncleanable: File[] = []
    // One at a time, because an image is read into memory.
    for (const file of files) if ((await prepareFile(file)).kind === 'uncleanable') uncleanable.push(file)
    const safe = files.filter((file) => !uncleanable.includes(file))
    useChecks.setState((count) => count - 1)
    if (safe.length > 0) latest.current?.(safe)
    if (uncleanable.length > 0)
      showDialog((close) => (
        <MetadataDialog files={uncleanable} onAttach={() => latest.current?.(uncleanable)} onClose={close} />
      ))
  }
}

/** Wraps `send`, so that a message that is sent right after a paste waits for the check, and does not leave without its files. */
export function useAfterFileChecks(send: () => void): () => void {
  const isChecking = useChecks((count) => count > 0)
  const [isDue, setIsDue] = useState(false)
  useEffect(() => {
    if (!isDue || isChecking) return
    setIsDue(false)
    send()
  })
  return () => (useChecks.getState() > 0 ? setIsDue(true) : send())
}
