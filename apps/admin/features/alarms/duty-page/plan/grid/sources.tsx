'use client'
/** Panels that fill the whole grid: from a template, or from a spreadsheet's table. */
import {
  planFromTemplate,
  type TemplateName,
  templateCrews,
  templateNames,
} from '@holdfast/api/client/duty-plan/templates'
import type { DutyPlan } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { Button, FormGroup, FormSelect, FormSelectOption, TextArea, TextInput } from '@patternfly/react-core'
import { useId, useState } from 'react'
import { translateText } from '../../../../../lib/text/translate-text.ts'
import subtle from '../../../duty/duty.module.css'
import css from './grid.module.css'
import { CheckedInput, isDate } from './shift-fields.tsx'
import type { CellName } from './use-names.ts'

const templateTexts: Record<TemplateName, [title: string, pattern: string]> = {
  '4-on-4-off': [t`4 on, 4 off`, t`Shifts of 12 h in 16 days: 4 days, 4 off, 4 nights, 4 off.`],
  dupont: [
    t`DuPont`,
    t`Shifts of 12 h in 28 days: 4 nights, 3 off, 3 days, 1 off, 3 nights, 3 off, 4 days, 7 off.`,
  ],
  '2-2-3': [
    t`2-2-3 (Panama)`,
    t`Shifts of 12 h in 28 days: 2 on, 2 off, 3 on, 2 off, 2 on, 3 off, first on days and then on nights.`,
  ],
  continental: [
    t`Continental`,
    t`Shifts of 8 h in 28 days: early, late, night and off, in blocks of 2 or 3 days.`,
  ],
}

interface TemplateProps {
  names: CellName[]
  firstDay: string
  onFill: (plan: DutyPlan) => void
}

export function TemplatePanel({ names, firstDay, onFill }: TemplateProps) {
  const id = useId()
  const [template, setTemplate] = useState<TemplateName>('4-on-4-off')
  const [startsOn, setStartsOn] = useState(firstDay)
  const [crews, setCrews] = useState<string[]>(Array(templateCrews).fill(''))
  const fill = () => {
    const plan = planFromTemplate(template, crews, startsOn)
    onFill({ ...plan, rows: plan.rows.map((row) => ({ ...row, name: translateText(row.name) })) })
  }
  return (
    <div className={css.panel}>
      <div className={css.fields}>
        <FormGroup label={t`Pattern`} fieldId={id}>
          <FormSelect id={id} value={template} onChange={(_event, name) => setTemplate(name as TemplateName)}>
            {templateNames.map((name) => (
              <FormSelectOption key={name} value={name} label={templateTexts[name][0]} />
            ))}
          </FormSelect>
        </FormGroup>
        <FormGroup label={t`First day`} fieldId={`${id}-start`}>
          <CheckedInput
            id={`${id}-start`}
            type="date"
            value={startsOn}
            isValid={isDate}
            onChange={setStartsOn}
          />
        </FormGroup>
      </div>
      <p className={subtle.subtle}>
        {templateTexts[template][1]} {t`Crew 1 begins this pattern on the first day.`}
      </p>
      <div className={css.fields}>
        {[...crews.entries()].map(([index, crew]) => (
          <FormGroup key={index} label={t`Crew ${{ number: index + 1 }}`} fieldId={`${id}-${index}`}>
            <TextInput
              id={`${id}-${index}`}
              list={`${id}-names`}
              autoComplete="off"
              placeholder={t`Group or people`}
              value={crew}
              onChange={(_event, text) => setCrews(crews.with(index, text))}
            />
          </FormGroup>
        ))}
      </div>
      <datalist id={`${id}-names`}>
        {names.map(({ name, label }) => (
          <option key={`${name} ${label}`} value={name} label={label} />
        ))}
      </datalist>
      <div>
        <Button variant="secondary" isDisabled={crews.some((crew) => crew.trim() === '')} onClick={fill}>
          {t`Fill the grid`}
        </Button>
      </div>
    </div>
  )
}

export function PastePanel({ onRead }: { onRead: (text: string) => void }) {
  const id = useId()
  const [text, setText] = useState('')
  return (
    <div className={css.panel}>
      <FormGroup label={t`Cells from a spreadsheet, or CSV`} fieldId={id}>
        <TextArea
          id={id}
          rows={5}
          wrap="off"
          autoFocus
          resizeOrientation="vertical"
          value={text}
          onChange={(_event, typed) => setText(typed)}
        />
      </FormGroup>
      <p className={subtle.subtle}>
        {t`Begin each row with the hours of a shift, such as 06:00-14:00. Title the other columns with dates or weekdays.`}
      </p>
      <div>
        <Button variant="secondary" isDisabled={text.trim() === ''} onClick={() => onRead(text)}>
          {t`Fill the grid`}
        </Button>
      </div>
    </div>
  )
}
