'use client'

import { FormSelect, FormSelectOption, SearchInput } from '@patternfly/react-core'
import { Children, type ReactNode } from 'react'
import css from './table.module.css'

interface TableToolbarProps {
  /** Names the search for screen readers: "Search people". */
  label: string
  placeholder: string
  text: string
  onText: (text: string) => void
  /** How many rows fit the filters, in words. */
  found?: string | false
  /** Filters first, then buttons. */
  children?: ReactNode
}

/** What stands above a table: search, filters, buttons and the count. */
export function TableToolbar({ label, placeholder, text, onText, found, children }: TableToolbarProps) {
  return (
    <div className={css.toolbar}>
      <div className={css.search}>
        <SearchInput
          aria-label={label}
          placeholder={placeholder}
          value={text}
          onChange={(_event, value) => onText(value)}
          onClear={() => onText('')}
        />
      </div>
      {Children.map(children, (child) => child && <div>{child}</div>)}
      {found && <div className={css.found}>{found}</div>}
    </div>
  )
}

interface FilterSelectProps<Value> {
  label: string
  /** Says that nothing is filtered: "Every role". */
  any: string
  options: readonly (readonly [value: Value, title: string])[]
  value: Value | ''
  onChange: (value: Value | '') => void
}

/** A filter with one value at most. */
export function FilterSelect<Value extends string>(props: FilterSelectProps<Value>) {
  return (
    <FormSelect
      aria-label={props.label}
      value={props.value}
      onChange={(_event, value) => props.onChange(value as Value | '')}
    >
      <FormSelectOption value="" label={props.any} />
      {props.options.map(([value, title]) => (
        <FormSelectOption key={value} value={value} label={title} />
      ))}
    </FormSelect>
  )
}
