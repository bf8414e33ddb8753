'use client'
import { atSign } from '@holdfast/api/contract/mentions'
import { type ComponentType, type RefObject, useEffect, useState } from 'react'
import { applyEdit, toggleMarker } from './editing.ts'
import { runsOf, withAddresses } from './pasted-links.ts'

export interface WritingAidsProps {
  channel: string
  text: string
  inputRef: RefObject<HTMLTextAreaElement | null>
}

const markers: Record<string, string> = { b: '**', i: '_' }

/** Adds Ctrl+B, Ctrl+I, pasted link addresses and completion to the composer's field. */
export function WritingAids(props: WritingAidsProps) {
  const { inputRef, text } = props
  useEffect(() => {
    const field = inputRef.current
    if (field === null) return
    const onKeyDown = (event: KeyboardEvent) => {
      // On a layout without Latin letters, the key's position counts.
      const letter = /^[a-z]$/i.test(event.key) ? event.key : event.code.replace('Key', '')
      const marker = markers[letter.toLowerCase()]
      if (marker === undefined || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey) return
      event.preventDefault()
      const { value, selectionStart: start, selectionEnd: end } = field
      applyEdit(field, toggleMarker(value, { start, end }, marker))
    }
    const onPaste = (event: ClipboardEvent) => {
      const plain = event.clipboardData?.getData('text/plain') ?? ''
      const pasted = withAddresses(plain, runsOf(event.clipboardData?.getData('text/html') ?? ''))
      if (pasted === plain) return
      event.preventDefault()
      applyEdit(field, {
        start: field.selectionStart,
        end: field.selectionEnd,
        text: pasted.replaceAll('\r\n', '\n'),
      })
    }
    const listening = new AbortController()
    field.addEventListener('keydown', onKeyDown, { signal: listening.signal })
    field.addEventListener('paste', onPaste, { signal: listening.signal })
    return () => listening.abort()
  }, [inputRef])

  // Not `lazy`: without a connection the import may fail, and the composer must still work.
  const [Completion, setCompletion] = useState<ComponentType<WritingAidsProps>>()
  const isMissing = Completion === undefined && (atSign.test(text) || /(?<!\S)[:#]/.test(text))
  useEffect(() => {
    if (!isMissing) return
    import('./completion.tsx').then(
      (loaded) => setCompletion(() => loaded.Completion),
      () => {},
    )
  }, [isMissing])
  return Completion && <Completion {...props} />
}
