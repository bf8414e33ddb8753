'use client'
/** A text field with a list of options, after the combobox pattern of WAI-ARIA: the focus stays in the field. */
import { type KeyboardEvent, type ReactNode, useEffect, useId, useState } from 'react'
import { isInputMethodKey } from '../../../components/chat/input-method.ts'
import css from './find.module.css'

export interface Option {
  key: string
  content: ReactNode
  choose: () => void
}

/** Returns the properties of the field, and the list. The first option is active whenever `text` changes. */
export function useCombobox(label: string, text: string, options: readonly Option[]) {
  const id = useId()
  // By key, because a new message can reorder the options.
  const [moved, setMoved] = useState<{ text: string; key: string | undefined }>()
  const active =
    moved?.text === text
      ? Math.max(
          0,
          options.findIndex(({ key }) => key === moved.key),
        )
      : 0
  const isOpen = options.length > 0
  const activeId = `${id}-${active}`
  useEffect(() => void document.getElementById(activeId)?.scrollIntoView({ block: 'nearest' }), [activeId])

  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key]
    if (!isOpen || step === undefined || isInputMethodKey(event.nativeEvent)) return
    event.preventDefault()
    if (step === 0) options[active]?.choose()
    else setMoved({ text, key: options.at((active + step) % options.length)?.key })
  }
  const field = {
    role: 'combobox',
    'aria-autocomplete': 'list',
    'aria-expanded': isOpen,
    ...(isOpen && { 'aria-controls': id, 'aria-activedescendant': activeId }),
    autoComplete: 'off',
    autoCapitalize: 'off',
    spellCheck: false,
    onKeyDown,
  } as const
  const list = isOpen && (
    <div
      id={id}
      role="listbox"
      aria-label={label}
      tabIndex={-1}
      className={css.options}
      onMouseDown={(event) => event.preventDefault()}
    >
      {options.map(({ key, content, choose }, index) => (
        // biome-ignore lint/a11y/useKeyWithClickEvents: the field handles the keys
        <div
          key={key}
          id={`${id}-${index}`}
          role="option"
          tabIndex={-1}
          aria-selected={index === active}
          className={css.row}
          onClick={choose}
        >
          {content}
        </div>
      ))}
    </div>
  )
  return { field, list }
}
