'use client'
import { t } from '@lingui/core/macro'
import { useEffect, useRef, useState } from 'react'
import { useSettled } from '../../../components/use-settled.ts'
import { channelTitle } from '../channel-looks.tsx'
import { isInputMethodKey } from '../input-method.ts'
import { MessageSearch } from '../message-search.tsx'
import { showMessage } from '../ui/panel-address.ts'
import { useLive } from '../use-messaging.tsx'

/** Searches messages. Enter opens the first channel whose name matches; "/" focuses the field. */
export function SidebarSearch({ onEnter }: { onEnter: (channel: string) => void }) {
  const channels = useLive((state) => state.channels)
  const [text, setText] = useState('')
  const settled = useSettled(text.trim())
  const field = useRef<HTMLInputElement>(null)
  const wanted = text.trim().toLocaleLowerCase()
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const target = event.target instanceof HTMLElement ? event.target : null
      if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey) return
      if (target?.closest('input, textarea, [contenteditable="true"], [role="dialog"]')) return
      event.preventDefault()
      field.current?.focus()
    }
    window.addEventListener('keydown', onKey)
    return () => window.removeEventListener('keydown', onKey)
  }, [])
  return (
    <>
      <input
        ref={field}
        aria-label={t`Search channels and messages`}
        placeholder={t`Search  ( / )`}
        value={text}
        onChange={(event) => setText(event.target.value)}
        onKeyDown={(event) => {
          if (isInputMethodKey(event.nativeEvent)) return
          if (event.key === 'Escape') setText('')
          if (event.key !== 'Enter' || wanted === '') return
          const found = [...channels.values()].find((each) =>
            channelTitle(each).toLocaleLowerCase().includes(wanted),
          )
          if (found === undefined) return
          event.preventDefault()
          setText('')
          onEnter(found.id)
        }}
      />
      {settled !== '' && wanted !== '' && <MessageSearch key={settled} text={settled} onOpen={showMessage} />}
    </>
  )
}
