'use client'
import { type DutyCalendar, dutyShift, weekdays } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { plural, t } from '@lingui/core/macro'
import * as z from 'zod'
import { CheckboxesField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { nodeNow } from '../../../../lib/clock.ts'
import css from '../../duty/duty.module.css'
import { addDays, dateTitle, localDate } from '../../duty/zoned-time.ts'
import { PeopleField, peopleSchema, TimeField } from './fields.tsx'
import { changeShift, dayOptions } from './shifts.ts'

const isDate = (text: string): boolean => z.iso.date().safeParse(text).success

/** `everyDays` is 0 without a rotation. */
const schema = dutyShift
  .omit({ rotation: true })
  .extend({ people: peopleSchema, everyDays: z.int(), startsOn: z.string() })
  .refine(({ everyDays, startsOn }) => everyDays === 0 || isDate(startsOn), {
    path: ['startsOn'],
    message: t`Enter a date.`,
  })

const rotations = Array.from({ length: dutyLimits.turnDays + 1 }, (_, days) => ({
  value: days,
  label:
    days === 0
      ? t`None: on duty together`
      : plural(days, { one: 'Turns of # day', other: 'Turns of # days' }),
}))

/** Edits the shift at `index`, or adds it. */
export function ShiftDialog({
  calendar,
  index,
  onClose,
}: {
  calendar: DutyCalendar
  index: number
  onClose: () => void
}) {
  const { role, shifts } = calendar
  const { days = [...weekdays], from = '08:00', to = '08:00', people = [], rotation } = shifts[index] ?? {}
  const form = useSchemaForm({
    schema,
    values: {
      days,
      from,
      to,
      people,
      everyDays: 0,
      startsOn: localDate(nodeNow(), role.timeZone),
      ...rotation,
    },
    send: async ({ everyDays, startsOn, ...shift }) => {
      await changeShift(calendar, index, {
        ...shift,
        ...(everyDays > 0 && { rotation: { everyDays, startsOn } }),
      })
      onClose()
      return undefined
    },
  })
  const typed = form.watch()
  const rotates = typed.everyDays > 0
  const turnText = (place: number) =>
    isDate(typed.startsOn)
      ? t`First turn from ${{ date: dateTitle(addDays(typed.startsOn, place * typed.everyDays)) }}`
      : ''
  return (
    <FormDialog
      form={form}
      title={index < shifts.length ? t`Edit shift` : t`Add shift`}
      confirm={t`Save`}
      onClose={onClose}
    >
      <div className={css.days}>
        <CheckboxesField
          field={form.field('days')}
          label={t`Days on which the shift starts`}
          options={dayOptions}
        />
      </div>
      <div className={css.pair}>
        <TimeField type="time" field={form.field('from')} label={t`Start time`} help={role.timeZone} />
        <TimeField
          type="time"
          field={form.field('to')}
          label={t`End time`}
          help={typed.to > typed.from ? t`On the same day` : t`On the next day`}
        />
      </div>
      <div className={css.pair}>
        <SelectField field={form.field('everyDays')} label={t`Rotation`} options={rotations} />
        {rotates && <TimeField type="date" field={form.field('startsOn')} label={t`First turn starts on`} />}
      </div>
      <PeopleField
        field={form.field('people')}
        label={rotates ? t`People, in order` : t`People`}
        role={role}
        turnText={rotates ? turnText : undefined}
      />
    </FormDialog>
  )
}
