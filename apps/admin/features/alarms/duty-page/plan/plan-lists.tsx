'use client'
import type { DutyCalendar } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { plural, t } from '@lingui/core/macro'
import { TextButton } from '../../../../components/chat/text-button.tsx'
import { api } from '../../../../lib/api.ts'
import css from '../../duty/duty.module.css'
import { holderNames, personName } from '../../duty/duty-text.ts'
import { reloadDuty } from '../../duty/use-duty-roles.ts'
import { dateTitle, zonedDateTime } from '../../duty/zoned-time.ts'
import { addOverride, confirmRemoval, editShift } from './actions.tsx'
import { changeShift, type Shift, shiftTitle } from './shifts.ts'

interface ListProps {
  calendar: DutyCalendar
  canEdit: boolean
}

export function Shifts({ calendar, canEdit }: ListProps) {
  const { shifts } = calendar
  return (
    <section aria-label={t`Weekly plan`}>
      <div className={css.heading}>
        <h3>{t`Weekly plan`}</h3>
        {canEdit && shifts.length < dutyLimits.shifts && (
          <TextButton
            isPrimary={shifts.length === 0}
            onClick={() => editShift(calendar, shifts.length)}
          >{t`Add shift`}</TextButton>
        )}
      </div>
      {shifts.length === 0 && <p className={css.subtle}>{t`No shifts. Members can still take the role.`}</p>}
      <ul>
        {[...shifts.entries()].map(([index, shift]) => {
          const name = shiftTitle(shift)
          const remove = () => confirmRemoval(t`Remove this shift?`, name, () => changeShift(calendar, index))
          return (
            <li key={index} className={css.row}>
              <div>
                <b>{name}</b>
                <ShiftPeople {...shift} />
              </div>
              {canEdit && (
                <span>
                  <TextButton
                    aria-label={t`Edit ${name}`}
                    onClick={() => editShift(calendar, index)}
                  >{t`Edit`}</TextButton>
                  <TextButton aria-label={t`Remove ${name}`} onClick={remove}>{t`Remove`}</TextButton>
                </span>
              )}
            </li>
          )
        })}
      </ul>
    </section>
  )
}

function ShiftPeople({ people, rotation }: Shift) {
  if (rotation === undefined) return <p>{holderNames(people)}</p>
  const [days, date] = [rotation.everyDays, dateTitle(rotation.startsOn)]
  return (
    <>
      <p>{people.map((person, index) => `${index + 1}.\u00a0${personName(person)}`).join(', ')}</p>
      <p className={css.subtle}>
        {plural(days, {
          one: `Turns of # day, starting ${date}`,
          other: `Turns of # days, starting ${date}`,
        })}
      </p>
    </>
  )
}

export function Overrides({ calendar: { role, overrides }, canEdit }: ListProps) {
  return (
    <section aria-label={t`Overrides`}>
      <div className={css.heading}>
        <h3>{t`Overrides`}</h3>
        {canEdit && <TextButton onClick={() => addOverride(role)}>{t`Add override`}</TextButton>}
      </div>
      {overrides.length === 0 && (
        <p className={css.subtle}>{t`No overrides. Add one to cover a holiday or swap a shift.`}</p>
      )}
      <ul>
        {overrides
          .toSorted((a, b) => a.from - b.from)
          .map(({ id, from, until, people, canRemove }) => {
            const name = `${zonedDateTime(from, role.timeZone)} – ${zonedDateTime(until, role.timeZone)}`
            const remove = () =>
              confirmRemoval(t`Remove this override?`, `${holderNames(people)}: ${name}`, () =>
                api.duty.removeOverride.mutate({ role: role.id, id }).finally(reloadDuty),
              )
            return (
              <li key={id} className={css.row}>
                <div>
                  <b>{name}</b>
                  <p>{holderNames(people)}</p>
                </div>
                {canEdit && canRemove && (
                  <TextButton aria-label={t`Remove ${name}`} onClick={remove}>{t`Remove`}</TextButton>
                )}
              </li>
            )
          })}
      </ul>
    </section>
  )
}
