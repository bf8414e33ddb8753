'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { SearchIcon } from '@patternfly/react-icons/dist/esm/icons/search-icon'
import { useEffect, useLayoutEffect, useState } from 'react'
import { createPortal, flushSync } from 'react-dom'
import css from './find.module.css'
import { Switcher } from './switcher.tsx'

const maxVisited = 20

/** Ctrl+K or Cmd+K anywhere, and `/` where it is not text. Neither acts inside a dialog. */
function isShortcut({ key, code, ctrlKey, metaKey, altKey, shiftKey, target }: KeyboardEvent): boolean {
  const within = (selector: string) => target instanceof Element && target.closest(selector) !== null
  if (altKey || within('[role="dialog"]')) return false
  // A keyboard without Latin letters has another character on the K key.
  if (ctrlKey || metaKey)
    return !shiftKey && (/^[a-z]$/i.test(key) ? key.toLowerCase() === 'k' : code === 'KeyK')
  return key === '/' && !within('dialog, input, textarea, [contenteditable="true"]')
}

interface SwitcherButtonProps {
  openChannel: string | null
  onOpen: (channel: string) => void
}

/** The sidebar's entry to the quick switcher, with its shortcuts. */
export function SwitcherButton({ openChannel, onOpen }: SwitcherButtonProps) {
  const [isOpen, setIsOpen] = useState(false)
  const [visited, setVisited] = useState<string[]>([])
  useEffect(
    () => setVisited((before) => [...new Set([openChannel ?? '', ...before])].slice(0, maxVisited)),
    [openChannel],
  )
  // A passive effect runs after the first paint, and a key pressed in between would be lost.
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (!isShortcut(event)) return
      event.preventDefault()
      flushSync(() => setIsOpen(true))
    }
    window.addEventListener('keydown', onKey)
    return () => window.removeEventListener('keydown', onKey)
  }, [])
  return (
    <>
      <button
        type="button"
        className={css.opener}
        aria-label={t`Search`}
        aria-haspopup="dialog"
        aria-keyshortcuts="Control+K Meta+K /"
        onClick={() => setIsOpen(true)}
      >
        <SearchIcon />
        <span>
          <Trans>Search</Trans>
        </span>
        <kbd data-keys={/Mac|iPad/.test(navigator.userAgent) ? '⌘K' : t`Ctrl+K`} />
      </button>
      {/* On a narrow screen the sidebar is hidden, and a dialog inside it would be too. */}
      {isOpen &&
        createPortal(
          <Switcher visited={visited} onOpen={onOpen} onClose={() => setIsOpen(false)} />,
          document.body,
        )}
    </>
  )
}
