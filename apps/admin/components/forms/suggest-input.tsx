'use client'

import { t } from '@lingui/core/macro'
import { MenuToggle, TextInputGroup, TextInputGroupMain } from '@patternfly/react-core'
import { type KeyboardEvent, type ReactNode, useRef, useState } from 'react'
import { isInputMethodKey } from '../chat/input-method.ts'
import { Floating } from '../headless/floating.tsx'
import { comboboxProps } from '../headless/option.ts'
import { OptionList } from '../headless/option-list.tsx'
import css from './suggest-input.module.css'

export interface Suggestion {
  key: string
  title: string
  description: string
  choose: () => void
}

interface SuggestInputProps {
  label: string
  placeholder?: string | undefined
  value: string
  onChange: (value: string) => void
  /** The caller's state, so that it can search only while the list is open. */
  isOpen: boolean
  onOpenChange: (isOpen: boolean) => void
  suggestions: readonly Suggestion[]
  /** Only a suggestion counts, and not the typed text. Enter chooses the first one, and never submits the form. */
  isRestricted?: boolean
  /** Shown in the list when there are no suggestions. */
  notice: string
  /** Shown below the suggestions. */
  footer?: string | undefined
  /** Shown in the field, before and after the text. */
  before?: ReactNode
  after?: ReactNode
  /** Backspace was pressed in the empty field. */
  onBackspace?: () => void
}

/** The console's combobox: a text input with a list of suggestions. */
export function SuggestInput({ label, value, isOpen, isRestricted = false, ...props }: SuggestInputProps) {
  const field = useRef<HTMLInputElement>(null)
  const [anchor, setAnchor] = useState<HTMLElement | null>(null)
  const [open, close] = [() => props.onOpenChange(true), () => props.onOpenChange(false)]
  // These keys arrive only if the list has no use for them.
  const onKeyDown = (event: KeyboardEvent) => {
    const { key } = event
    if (isInputMethodKey(event.nativeEvent)) return
    if (key === 'ArrowDown' || key === 'ArrowUp') {
      event.preventDefault()
      open()
    } else if (key === 'Enter' && isRestricted) event.preventDefault()
    else if (key === 'Enter' && isOpen) {
      event.preventDefault()
      close()
    } else if (key === 'Tab' && isOpen) close()
    else if (key === 'Backspace' && value === '') props.onBackspace?.()
  }
  return (
    <div ref={setAnchor}>
      <MenuToggle
        variant="typeahead"
        isFullWidth
        isExpanded={isOpen}
        aria-label={t`${label}: show suggestions`}
        onClick={() => {
          props.onOpenChange(!isOpen)
          field.current?.focus()
        }}
      >
        <TextInputGroup isPlain>
          <TextInputGroupMain
            innerRef={field}
            value={value}
            onChange={(_event, text) => {
              props.onChange(text)
              open()
            }}
            inputProps={{ ...comboboxProps(isOpen), title: value, onClick: open, onKeyDown }}
            placeholder={props.placeholder}
            aria-label={label}
          >
            {props.before}
          </TextInputGroupMain>
          {props.after}
        </TextInputGroup>
      </MenuToggle>
      {isOpen && anchor !== null && (
        <Floating
          anchor={anchor}
          role="group"
          className={css.suggestions}
          overlap={false}
          onClose={close}
          hideOnEscape={closeOnlyList}
        >
          <OptionList
            field={field}
            label={label}
            text={value}
            selectsFirst={isRestricted}
            options={props.suggestions.map(({ key, title, description, choose }) => ({
              key,
              choose,
              content: (
                <>
                  {title} <small>{description}</small>
                </>
              ),
            }))}
          >
            {props.suggestions.length === 0 && (
              <div role="option" aria-disabled aria-selected={false} tabIndex={-1}>
                {props.notice}
              </div>
            )}
          </OptionList>
          {props.footer && <p>{props.footer}</p>}
        </Floating>
      )}
    </div>
  )
}

/** The dialog around the field stays open. */
function closeOnlyList(event: globalThis.KeyboardEvent | KeyboardEvent): boolean {
  event.stopPropagation()
  return !isInputMethodKey('nativeEvent' in event ? event.nativeEvent : event)
}
