'use client'

import {
  InputGroup,
  InputGroupItem,
  InputGroupText,
  TextInput,
  ToggleGroup,
  ToggleGroupItem,
} from '@patternfly/react-core'
import { FilterSelect, TableToolbar } from '../../components/table-toolbar.tsx'
import { PersonPicker, type Picked } from '../people/person-picker.tsx'
import { useAllowed } from '../session/use-session.ts'
import { actionAreas } from './action-text.ts'
import css from './audit.module.css'
import { anyTime, type ChosenRange, ranges, rangeWords } from './time-range.ts'

export interface AuditFilters {
  text: string
  /** Prefix of the action; empty for all. */
  area: string
  actor: Picked[]
  /** Login name, for roles that may not look people up. */
  actorName: string
  target: string
  /** Without what nodes write by themselves. */
  isPeopleOnly: boolean
  range: ChosenRange
}

export const noFilters: AuditFilters = {
  text: '',
  area: '',
  actor: [],
  actorName: '',
  target: '',
  isPeopleOnly: false,
  range: anyTime,
}

interface AuditFilterBarProps {
  filters: AuditFilters
  onChange: (change: Partial<AuditFilters>) => void
}

export function AuditFilterBar({ filters, onChange }: AuditFilterBarProps) {
  const may = useAllowed()
  const { range } = filters
  const setRange = (change: Partial<ChosenRange>) => onChange({ range: { ...range, ...change } })
  return (
    <TableToolbar
      label="Search the audit log"
      placeholder="Words in the event"
      text={filters.text}
      onText={(text) => onChange({ text })}
    >
      <FilterSelect
        label="Action"
        any="Every action"
        options={actionAreas.map(({ prefix, title }) => [prefix, title])}
        value={filters.area}
        onChange={(area) => onChange({ area })}
      />
      <div className={css.who}>
        {may('people.list') ? (
          <PersonPicker
            label="Who did it"
            placeholder="By anybody"
            isSingle
            picked={filters.actor}
            onChange={(actor) => onChange({ actor })}
          />
        ) : (
          <TextInput
            aria-label="Who did it"
            placeholder="Login name of who did it"
            value={filters.actorName}
            onChange={(_event, actorName) => onChange({ actorName })}
          />
        )}
      </div>
      <ToggleGroup aria-label="Who did it">
        <ToggleGroupItem
          text="Only people"
          isSelected={filters.isPeopleOnly}
          onChange={(_event, isPeopleOnly) => onChange({ isPeopleOnly })}
        />
      </ToggleGroup>
      <TextInput
        className={css.target}
        aria-label="Target"
        placeholder="Id of the target"
        value={filters.target}
        onChange={(_event, target) => onChange({ target })}
      />
      <FilterSelect
        label="Time"
        any="Any time"
        options={ranges.map((name) => [name, rangeWords[name]])}
        value={range.name}
        onChange={(name) => setRange({ name, isFromInvalid: false, isToInvalid: false })}
      />
      {range.name === 'custom' && (
        <InputGroup>
          <InputGroupItem isFill>
            <TextInput
              type="datetime-local"
              aria-label="From"
              value={range.from}
              onChange={(_event, from) => setRange({ from, isFromInvalid: false })}
              onBlur={({ target }) => setRange({ isFromInvalid: target.validity.badInput })}
            />
          </InputGroupItem>
          <InputGroupText isPlain>to</InputGroupText>
          <InputGroupItem isFill>
            <TextInput
              type="datetime-local"
              aria-label="To"
              value={range.to}
              onChange={(_event, to) => setRange({ to, isToInvalid: false })}
              onBlur={({ target }) => setRange({ isToInvalid: target.validity.badInput })}
            />
          </InputGroupItem>
        </InputGroup>
      )}
    </TableToolbar>
  )
}
