'use client'

import { t } from '@lingui/core/macro'
import {
  InputGroup,
  InputGroupItem,
  InputGroupText,
  TextInput,
  ToggleGroup,
  ToggleGroupItem,
} from '@patternfly/react-core'
import { actionAreas } from '../../../components/audit/action-text.ts'
import { FilterSelect, TableToolbar } from '../../../components/tables/table-toolbar.tsx'
import { useAllowed } from '../../../session/use-session.ts'
import { PersonPicker, type Picked } from '../../identity/pickers/person-picker.tsx'
import css from './audit.module.css'
import { anyTime, type ChosenRange, ranges, rangeWords } from './time-range.ts'

export interface AuditFilters {
  text: string
  /** Prefix of the action; empty for all. */
  area: string
  actor: Picked[]
  /** Login name, for roles that may not look people up. */
  actorName: string
  /** Part of the target's name or ID. */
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
      label={t`Search the audit log`}
      placeholder={t`Search events`}
      text={filters.text}
      onText={(text) => onChange({ text })}
    >
      <FilterSelect
        label={t`Action`}
        any={t`All actions`}
        options={actionAreas.map(({ prefix, title }) => [prefix, title])}
        value={filters.area}
        onChange={(area) => onChange({ area })}
      />
      <div className={css.who}>
        {may('people.list') ? (
          <PersonPicker
            label={t`Actor`}
            placeholder={t`Any actor`}
            isSingle
            picked={filters.actor}
            onChange={(actor) => onChange({ actor })}
          />
        ) : (
          <TextInput
            aria-label={t`Actor`}
            placeholder={t`Actor’s login name`}
            value={filters.actorName}
            onChange={(_event, actorName) => onChange({ actorName })}
          />
        )}
      </div>
      <ToggleGroup aria-label={t`Actor`}>
        <ToggleGroupItem
          text={t`People only`}
          isSelected={filters.isPeopleOnly}
          onChange={(_event, isPeopleOnly) => onChange({ isPeopleOnly })}
        />
      </ToggleGroup>
      <TextInput
        className={css.target}
        aria-label={t`Target`}
        placeholder={t`Target name or ID`}
        value={filters.target}
        onChange={(_event, target) => onChange({ target })}
      />
      <FilterSelect
        label={t`Time`}
        any={t`Any time`}
        options={ranges.map((name) => [name, rangeWords[name]])}
        value={range.name}
        onChange={(name) => setRange({ name, isFromInvalid: false, isToInvalid: false })}
      />
      {range.name === 'custom' && (
        <InputGroup>
          <InputGroupItem isFill>
            <TextInput
              type="datetime-local"
              aria-label={t`From`}
              value={range.from}
              onChange={(_event, from) => setRange({ from, isFromInvalid: false })}
              onBlur={({ target }) => setRange({ isFromInvalid: target.validity.badInput })}
            />
          </InputGroupItem>
          <InputGroupText isPlain>{t`to`}</InputGroupText>
          <InputGroupItem isFill>
            <TextInput
              type="datetime-local"
              aria-label={t`To`}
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
