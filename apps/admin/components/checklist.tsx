'use client'

import { containing } from '@holdfast/api/contract/fold-text'
import { t } from '@lingui/core/macro'
import { Checkbox, SearchInput } from '@patternfly/react-core'
import { useState } from 'react'
import css from './checklist.module.css'

/** From so many on, the list can be searched. */
const searchFrom = 8

interface ChecklistProps {
  /** What is listed, in the plural: "groups". */
  of: string
  items: readonly { id: string; name: string; label?: string }[]
  picked: readonly string[]
  onChange: (picked: string[]) => void
}

/** Several of a list, each with its box. */
export function Checklist({ of, items, picked, onChange }: ChecklistProps) {
  const [text, setText] = useState('')
  const isWanted = containing(text)
  return (
    <>
      {items.length >= searchFrom && (
        <SearchInput
          aria-label={t`Search ${{ items: of }}`}
          value={text}
          onChange={(_event, value) => setText(value)}
          onClear={() => setText('')}
        />
      )}
      <div className={css.list}>
        {items
          .filter(({ name }) => isWanted(name))
          .map(({ id, name, label = name }) => (
            <Checkbox
              key={id}
              id={`${of}-${id}`}
              label={label}
              isChecked={picked.includes(id)}
              onChange={(_event, isOn) =>
                onChange(isOn ? [...picked, id] : picked.filter((each) => each !== id))
              }
            />
          ))}
      </div>
    </>
  )
}
