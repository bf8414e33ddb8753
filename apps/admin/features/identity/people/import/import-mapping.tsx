'use client'

import type { PeopleFile, ReadOptions } from '@holdfast/api/client/people-file'
import { type Field, fields, fieldTitles, firstDotLast } from '@holdfast/api/client/people-import/columns'
import type { PeopleSource } from '@holdfast/api/client/people-import/source'
import { cellOf } from '@holdfast/api/client/people-import/table'
import { t } from '@lingui/core/macro'
import { FormGroup, FormSelect, FormSelectOption, Grid } from '@patternfly/react-core'
import { useId } from 'react'
import { translateText } from '../../../../lib/text/translate-text.ts'

interface MappingProps {
  file: PeopleFile
  source: string | PeopleSource
  options: ReadOptions
  onChange: (options: ReadOptions) => void
}

type Choice = readonly [value: string, label: string]

const labelLength = 40
/** Neither a column nor none, so that the user can choose either. */
const undecided = '?'

/** The worksheet, the header row and the column of each field: as recognised, until the user changes them. */
export function ImportMapping({ file, source, options, onChange }: MappingProps) {
  const { header, firstRows } = file
  const sheets = typeof source !== 'string' && 'sheets' in source ? source.sheets : []
  const sample = firstRows.find(({ line }) => line > header.line) ?? header
  const columns = header.cells.map(
    (title, at): Choice => [
      `#${at + 1}`,
      title.trim() || t`Column ${{ number: at + 1 }}: ${{ sample: cellOf(sample, at) }}`,
    ],
  )
  const needsChoice = (field: Field) => file.refused.some((problem) => problem.field === field)
  const chosenFor = (field: Field) => {
    if (needsChoice(field)) return undecided
    const column = file.columns[field]
    return options.columns?.[field] ?? (column === undefined ? '' : `#${column + 1}`)
  }
  // Choosing a column confirms the header that is shown.
  const choose = (field: Field, value: string) =>
    onChange({ ...options, headerLine: header.line, columns: { ...options.columns, [field]: value } })
  return (
    <Grid hasGutter span={6} md={3} role="group" aria-label={t`Column mapping`}>
      {sheets.length > 1 && (
        <Select
          label={t`Worksheet`}
          value={file.sheet ?? ''}
          choices={[['', t`Choose…`], ...sheets.map(({ name }): Choice => [name, name])]}
          onChange={(sheet) => onChange({ sheet: sheet || undefined })}
        />
      )}
      {columns.length > 0 && (
        <>
          <Select
            label={t`Header`}
            value={String(header.line)}
            choices={[
              ['0', t`None`],
              ...firstRows.map(
                ({ line, cells }): Choice => [
                  String(line),
                  t`Line ${line}: ${{ cells: cells.filter(Boolean).join(', ') }}`,
                ],
              ),
            ]}
            onChange={(line) => onChange({ sheet: options.sheet, headerLine: Number(line) })}
          />
          {fields.map((field) => (
            <Select
              key={field}
              label={translateText(fieldTitles[field])}
              value={chosenFor(field)}
              choices={
                field === 'name'
                  ? [['', t`Choose…`], ...columns, [firstDotLast, t`First and last name (anna.berg)`]]
                  : [
                      ...(needsChoice(field) ? [[undecided, t`Choose…`] as const] : []),
                      ['', t`None`],
                      ...columns,
                    ]
              }
              onChange={(value) => choose(field, value)}
            />
          ))}
        </>
      )}
    </Grid>
  )
}

interface SelectProps {
  label: string
  value: string
  choices: readonly Choice[]
  onChange: (value: string) => void
}

function Select({ label, value, choices, onChange }: SelectProps) {
  const id = useId()
  return (
    <FormGroup label={label} fieldId={id}>
      <FormSelect id={id} value={value} onChange={(_event, chosen) => onChange(chosen)}>
        {choices.map(([own, text]) => (
          <FormSelectOption key={own} value={own} label={text.slice(0, labelLength)} />
        ))}
      </FormSelect>
    </FormGroup>
  )
}
