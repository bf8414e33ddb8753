'use client'
import { addDays } from '@holdfast/api/contract/date-text'
import type { DutyCellProblem, DutyPlan } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { containing, foldText } from '@holdfast/api/contract/fold-text'
import { t } from '@lingui/core/macro'
import { type KeyboardEvent, useState } from 'react'
import { dateTitle } from '../../../../../live/duty/zoned-time.ts'
import css from './grid.module.css'
import { hoursText, type Position, verticalNeighbour } from './layout.ts'
import { PlanTable } from './plan-table.tsx'
import type { CellName } from './use-names.ts'

const shownNames = 20

const cellId = ({ row, day }: Position): string => `plan-cell-${row}-${day}`

export function focusCell(position: Position): void {
  const input = document.getElementById(cellId(position)) as HTMLInputElement | null
  input?.focus()
  input?.select()
}

export function cellTitle({ startsOn, rows }: DutyPlan, { row, day }: Position): string {
  const shift = rows[row]
  return `${shift?.name || (shift && hoursText(shift))}, ${dateTitle(addDays(startsOn, day))}`
}

interface CellEditorProps {
  plan: DutyPlan
  today: string
  names: CellName[]
  problems: readonly DutyCellProblem[]
  onChange: (position: Position, text: string) => void
  /** For the text of several cells. */
  onPaste: (position: Position, text: string) => void
}

/** The cells as text fields, with the keys of a spreadsheet. */
export function CellEditor({ plan, today, names, problems, onChange, onPaste }: CellEditorProps) {
  const [active, setActive] = useState<Position>({ row: 0, day: 0 })
  const wrong = new Set(problems.map(cellId))
  const textOf = ({ row, day }: Position) => plan.rows[row]?.cells[day]

  const move = (event: KeyboardEvent<HTMLInputElement>, from: Position) => {
    const { key, shiftKey, currentTarget: input } = event
    if (event.nativeEvent.isComposing || (shiftKey && key !== 'Enter')) return
    const [back, forward] = document.dir === 'rtl' ? ['ArrowRight', 'ArrowLeft'] : ['ArrowLeft', 'ArrowRight']
    let to: Position
    if (key === 'ArrowDown' || key === 'ArrowUp')
      to = verticalNeighbour(from, key === 'ArrowDown' ? 1 : -1, plan.rows.length)
    else if (key === 'Enter') to = { ...from, day: from.day + (shiftKey ? -1 : 1) }
    else if (key === back && input.selectionStart === 0) to = { ...from, day: from.day - 1 }
    else if (key === forward && input.selectionEnd === input.value.length) to = { ...from, day: from.day + 1 }
    else return
    event.preventDefault()
    focusCell(to)
  }

  const renderCell = (position: Position) => (
    <input
      id={cellId(position)}
      aria-label={cellTitle(plan, position)}
      aria-invalid={wrong.has(cellId(position))}
      title={textOf(position)}
      value={textOf(position)}
      maxLength={dutyLimits.cellLength}
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
      enterKeyHint="next"
      onFocus={() => setActive(position)}
      onChange={(event) => onChange(position, event.target.value)}
      onKeyDown={(event) => move(event, position)}
      onPaste={(event) => {
        const text = event.clipboardData.getData('text/plain')
        if (!/[\t\n]/.test(text.replace(/\r?\n$/, ''))) return
        event.preventDefault()
        onPaste(position, text)
      }}
    />
  )
  const activeText = textOf(active)
  return (
    <div className={css.editor}>
      <PlanTable plan={plan} today={today} renderCell={renderCell} />
      {activeText !== undefined && (
        <Suggestions names={names} text={activeText} onChange={(text) => onChange(active, text)} />
      )}
    </div>
  )
}

/** A name completes the last word of the cell, or is added to a complete one. */
function Suggestions({
  names,
  text,
  onChange,
}: {
  names: CellName[]
  text: string
  onChange: (text: string) => void
}) {
  const typed = text.split(/[,;+]/).map((part) => part.trim())
  const last = typed.at(-1) ?? ''
  const isComplete = names.some(({ name }) => foldText(name) === foldText(last))
  const kept = (isComplete ? typed : typed.slice(0, -1)).filter((part) => part !== '')
  const matches = names.filter(
    ({ name, label }) => !kept.includes(name) && (isComplete || containing(last)(`${name} ${label}`)),
  )
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it
    <section className={css.names} aria-label={t`Names for the selected cell`} tabIndex={0}>
      {matches.slice(0, shownNames).map(({ name, label }) => (
        <button
          key={`${name} ${label}`}
          type="button"
          // The cell keeps the focus, and a phone its keyboard.
          tabIndex={-1}
          onMouseDown={(event) => event.preventDefault()}
          aria-label={t`Add ${{ name: label }}`}
          onClick={() => onChange([...kept, name].join(' + '))}
        >
          + <bdi>{label}</bdi>
        </button>
      ))}
    </section>
  )
}
