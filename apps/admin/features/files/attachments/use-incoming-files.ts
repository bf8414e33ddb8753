'use client'
import { t } from '@lingui/core/macro'
import { useLayoutEffect, useRef, useState } from 'react'
import { useToasts } from '../../../components/notice/toasts.tsx'

/** A browser presents folders as files that cannot be read. */
function filesAndFolders({ items }: DataTransfer): { files: File[]; folders: string[] } {
  const files: File[] = []
  const folders: string[] = []
  for (const item of items) {
    const [entry, file] = [item.webkitGetAsEntry(), item.getAsFile()]
    if (entry?.isDirectory === true) folders.push(entry.name)
    else if (file !== null) files.push(file)
  }
  return { files, folders }
}

/** Whether text was copied that only has a picture of itself beside it, as office programs add one. */
const isText = (data: DataTransfer) =>
  data.getData('text/plain') !== '' && ['text/html', 'text/rtf'].some((type) => data.types.includes(type))

/**
 * Takes files that are dropped on the page or pasted into it; null: they are refused.
 * @param isThread takes only those inside the thread panel, and otherwise only those outside it
 * @returns whether files are being dragged over the page
 */
export function useIncomingFiles(onFiles: ((files: File[]) => void) | null, isThread: boolean): boolean {
  const [isOver, setIsOver] = useState(false)
  const latest = useRef(onFiles)
  latest.current = onFiles
  const toasts = useToasts()
  // Before the paint, because the browser leaves the page for a file that is dropped without these listeners.
  useLayoutEffect(() => {
    const isOwn = ({ target }: Event) =>
      (target instanceof Element && target.closest('[data-thread]') !== null) === isThread
    const take = (data: DataTransfer) => {
      if (latest.current === null) return
      const { files, folders } = filesAndFolders(data)
      if (files.length > 0) latest.current(files)
      if (folders.length > 0)
        toasts.failure({
          code: 'bad-request',
          title: t`Folders cannot be sent`,
          text: t`Not attached: ${{ folders: folders.join(', ') }}. Attach the files inside, or a ZIP archive.`,
          retryAfterMs: null,
        })
    }
    // A page that is left by dragging says so for its innermost element too.
    const drag = (event: DragEvent) => {
      if (event.dataTransfer?.types.includes('Files') !== true) return
      // Otherwise the browser would leave the page for the file.
      event.preventDefault()
      if (!isOwn(event)) return setIsOver(false)
      event.dataTransfer.dropEffect = latest.current === null ? 'none' : 'copy'
      setIsOver(event.type === 'dragover' && latest.current !== null)
      if (event.type === 'drop') take(event.dataTransfer)
    }
    const leave = (event: DragEvent) => {
      if (event.relatedTarget === null) setIsOver(false)
    }
    const paste = (event: ClipboardEvent) => {
      const { clipboardData } = event
      if (clipboardData === null || clipboardData.files.length === 0 || isText(clipboardData)) return
      if (isOwn(event)) take(clipboardData)
    }
    const ending = new AbortController()
    const { signal } = ending
    window.addEventListener('dragover', drag, { signal })
    window.addEventListener('drop', drag, { signal })
    window.addEventListener('dragleave', leave, { signal })
    window.addEventListener('paste', paste, { signal })
    return () => ending.abort()
  }, [toasts, isThread])
  return isOver
}
