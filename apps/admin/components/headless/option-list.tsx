'use client'
import { ComboboxItem, ComboboxList, useComboboxStore } from '@ariakit/react/combobox'
import { useStoreState } from '@ariakit/react/store'
import { type ReactNode, type RefObject, useId, useLayoutEffect } from 'react'
import { isInputMethodKey } from '../chat/input-method.ts'
import type { Option } from './option.ts'

interface OptionListProps {
  field: RefObject<HTMLElement | null>
  label: string
  /** The options belong to this text. When it changes, the list starts again at its top. */
  text: string
  options: readonly Option[]
  /** False if Enter should keep the typed text until an arrow key has selected an option. */
  selectsFirst?: boolean
  /** The key of the option that is active at first. */
  initial?: string | undefined
  choosesOnTab?: boolean
  onEscape?: () => void
  className?: string | undefined
  optionClassName?: string | undefined
  /** Follows the options. */
  children?: ReactNode
}

/**
 * The list of a combobox, after the pattern of WAI-ARIA: the focus stays in the field. The list attaches itself to an existing field.
 * Ariakit's own `Combobox` would have to replace the field when it loads, which ends an input method's composition.
 */
export function OptionList({ field, text, options, selectsFirst = true, ...props }: OptionListProps) {
  const listId = useId()
  // By key, because a new message can reorder the options.
  const idOf = (key: string) => `${listId}-${encodeURIComponent(key)}`
  const store = useComboboxStore({
    open: true,
    focusWrap: false,
    compositeElementInFocusOrder: false,
    defaultActiveId: props.initial === undefined ? null : idOf(props.initial),
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new text ends the selection
  useLayoutEffect(() => () => store.setActiveId(null), [store, text])
  const movedTo = useStoreState(store, 'activeId')
  const active = options.find(({ key }) => idOf(key) === movedTo) ?? (selectsFirst ? options[0] : undefined)
  const activeId = active === undefined ? null : idOf(active.key)

  // A listener on the field runs before React's handlers, so Enter does not also send a message or submit a form.
  useLayoutEffect(() => {
    // The store learns of new options only after they are painted.
    const from = { activeId, renderedItems: options.map(({ key }) => ({ id: idOf(key) })) }
    const actions: Record<string, (() => void) | undefined> = {
      ArrowDown: () => store.setActiveId(store.next(from) ?? activeId),
      ArrowUp: () => store.setActiveId(store.previous(from) ?? activeId),
      Enter: active?.choose,
      Tab: props.choosesOnTab ? active?.choose : undefined,
      Escape: props.onEscape,
    }
    const onKeyDown = (event: KeyboardEvent) => {
      const action = actions[event.key]
      if (action === undefined || event.shiftKey || isInputMethodKey(event)) return
      event.preventDefault()
      event.stopPropagation()
      action()
    }
    const element = field.current
    element?.addEventListener('keydown', onKeyDown)
    return () => element?.removeEventListener('keydown', onKeyDown)
  })

  useLayoutEffect(() => {
    const element = field.current
    const attributes = Object.entries({
      'aria-autocomplete': 'list',
      'aria-haspopup': 'listbox',
      'aria-controls': listId,
      ...(activeId !== null && { 'aria-activedescendant': activeId }),
    })
    for (const [name, value] of attributes) element?.setAttribute(name, value)
    if (activeId !== null) document.getElementById(activeId)?.scrollIntoView({ block: 'nearest' })
    return () => {
      for (const [name] of attributes) element?.removeAttribute(name)
    }
  }, [field, listId, activeId])

  return (
    <ComboboxList
      store={store}
      id={listId}
      aria-label={props.label}
      className={props.className}
      onMouseDown={(event) => event.preventDefault()}
    >
      {options.map((option) => (
        <ComboboxItem
          key={option.key}
          id={idOf(option.key)}
          tabIndex={-1}
          aria-selected={option === active}
          className={props.optionClassName}
          onClick={option.choose}
        >
          {option.content}
        </ComboboxItem>
      ))}
      {props.children}
    </ComboboxList>
  )
}
