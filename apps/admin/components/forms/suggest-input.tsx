'use client'

import { t } from '@lingui/core/macro'
import {
  MenuFooter,
  MenuToggle,
  Select,
  SelectList,
  SelectOption,
  TextInputGroup,
  TextInputGroupMain,
} from '@patternfly/react-core'
import { type KeyboardEvent, useId, useState } from 'react'
import { listPlace } from '../dialogs/dialog.tsx'

export interface Suggestion {
  value: string
  title: string
  description?: string
}

interface SuggestInputProps {
  label: string
  placeholder?: string | undefined
  value: string
  onChange: (value: string) => void
  suggestions: readonly Suggestion[]
  /** Shown in the list when there are no suggestions. */
  notice: string
  /** Shown below the suggestions. */
  footer?: string | undefined
  /** Lets the caller search only while the list is open. */
  onOpenChange?: (isOpen: boolean) => void
}

/** A text input with a list of suggestions. Any text is accepted. */
export function SuggestInput({ label, value, onChange, suggestions, ...props }: SuggestInputProps) {
  const id = useId()
  const [isOpen, setIsOpen] = useState(false)
  const [active, setActive] = useState(-1)
  const open = (next: boolean) => {
    setIsOpen(next)
    setActive(-1)
    props.onOpenChange?.(next)
  }
  const take = (chosen: string) => {
    onChange(chosen)
    open(false)
  }
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      event.preventDefault()
      if (!isOpen) return open(true)
      const last = suggestions.length - 1
      if (event.key === 'ArrowDown') setActive(active >= last ? 0 : active + 1)
      else setActive(active <= 0 ? last : active - 1)
    } else if (event.key === 'Enter' && isOpen) {
      event.preventDefault()
      take(suggestions[active]?.value ?? value)
    } else if (event.key === 'Escape' && isOpen) {
      event.preventDefault()
      event.stopPropagation()
      open(false)
    } else if (event.key === 'Tab') {
      open(false)
    }
  }
  return (
    <Select
      isOpen={isOpen}
      onOpenChange={open}
      onSelect={(_event, chosen) => take(String(chosen))}
      variant="typeahead"
      maxMenuHeight="16rem"
      isScrollable
      popperProps={{ appendTo: listPlace, maxWidth: 'min(36rem, 90vw)', preventOverflow: true }}
      toggle={(ref) => (
        <MenuToggle
          ref={ref}
          variant="typeahead"
          isFullWidth
          isExpanded={isOpen}
          aria-label={t`${label}: show suggestions`}
          onClick={() => open(!isOpen)}
        >
          <TextInputGroup isPlain>
            <TextInputGroupMain
              value={value}
              onChange={(_event, text) => {
                onChange(text)
                open(true)
              }}
              onClick={() => open(true)}
              onKeyDown={onKeyDown}
              inputProps={{ autoComplete: 'off', spellCheck: false, title: value }}
              placeholder={props.placeholder}
              role="combobox"
              isExpanded={isOpen}
              aria-controls={`${id}-list`}
              aria-label={label}
              aria-activedescendant={isOpen && suggestions[active] ? `${id}-${active}` : undefined}
            />
          </TextInputGroup>
        </MenuToggle>
      )}
    >
      <SelectList id={`${id}-list`} aria-label={label}>
        {suggestions.map((suggestion, index) => (
          <SelectOption
            key={suggestion.value}
            id={`${id}-${index}`}
            value={suggestion.value}
            description={suggestion.description}
            isFocused={index === active}
          >
            {suggestion.title}
          </SelectOption>
        ))}
        {suggestions.length === 0 && (
          <SelectOption isDisabled value="" description={props.notice}>
            {t`No suggestions`}
          </SelectOption>
        )}
      </SelectList>
      {props.footer && <MenuFooter className="hf-subtle">{props.footer}</MenuFooter>}
    </Select>
  )
}
