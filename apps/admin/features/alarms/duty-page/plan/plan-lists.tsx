'use client'
import type { DutyCalendar } from '@holdfast/api/contract/duty'
import { plural, t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { TextButton } from '../../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { api, trpc } from '../../../../lib/api.ts'
import { nodeNow } from '../../../../lib/clock.ts'
import { holderNames, personName } from '../../../../live/duty/duty-text.ts'
import { reloadDuty } from '../../../../live/duty/use-duty-roles.ts'
import { dateTitle, localDate, weekdayTitle, zonedDateTime } from '../../../../live/duty/zoned-time.ts'
import css from '../../duty/duty.module.css'
import { addOverride, confirmRemoval, editPlan } from './actions.tsx'
import { hoursText } from './grid/layout.ts'
import { PlanTable } from './grid/plan-table.tsx'
import { Notes } from './preview.tsx'

interface ListProps {
  calendar: DutyCalendar
  canEdit: boolean
}

export function Plan({ calendar: { role, shifts }, canEdit }: ListProps) {
  const { data: view, error } = useQuery(trpc.duty.plan.queryOptions({ role: role.id }))
  const days = view?.plan?.rows[0]?.cells.length ?? 0
  const isEmpty = view?.plan?.rows.length === 0
  return (
    <section aria-label={t`Plan`}>
      <div className={css.heading}>
        <h3>
          {t`Plan`}{' '}
          <small className={css.subtle}>
            {days > 0 && plural(days, { one: 'Repeats every day', other: 'Repeats every # days' })}
          </small>
        </h3>
        {canEdit && view && (
          <TextButton isPrimary={isEmpty} onClick={() => editPlan(role, view)}>
            {isEmpty ? t`Create plan` : view.plan ? t`Edit plan` : t`Replace plan`}
          </TextButton>
        )}
      </div>
      <FailureAlert error={error} onRetry={reloadDuty} />
      {isEmpty && <p className={css.subtle}>{t`No shifts. Members can still take the role.`}</p>}
      {view?.plan && !isEmpty && <PlanTable plan={view.plan} today={localDate(nodeNow(), role.timeZone)} />}
      {view?.plan === null && (
        <p className={css.subtle}>
          {t`These shifts fit no grid, because their common cycle is too long or they begin on different days. The command line can edit them.`}
        </p>
      )}
      {(error || view?.plan === null) && <WeeklyShifts shifts={shifts} />}
      {view?.allowsGaps && <p className={css.subtle}>{t`Times without a shift are intended`}</p>}
      {view && <Notes view={view} />}
    </section>
  )
}

/** The contract's list would load zod with the page. */
const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun']

function WeeklyShifts({ shifts }: Pick<DutyCalendar, 'shifts'>) {
  return (
    <ul>
      {[...shifts.entries()].map(([index, { people, rotation, ...shift }]) => {
        const [days, date] = [rotation?.everyDays ?? 0, rotation ? dateTitle(rotation.startsOn) : '']
        return (
          <li key={index} className={css.row}>
            <div>
              <b>
                {shift.days.map((day) => weekdayTitle(weekdays.indexOf(day))).join(', ')} · {hoursText(shift)}
              </b>
              <p>{holderNames(people)}</p>
              <p className={css.subtle}>
                {rotation &&
                  plural(days, {
                    one: `Turns of # day, starting ${date}`,
                    other: `Turns of # days, starting ${date}`,
                  })}
              </p>
            </div>
          </li>
        )
      })}
    </ul>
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
          .map(({ id, from, until, people, replaces, canRemove }) => {
            const name = `${zonedDateTime(from, role.timeZone)} – ${zonedDateTime(until, role.timeZone)}`
            const remove = () =>
              confirmRemoval(t`Remove this override?`, `${holderNames(people)}: ${name}`, () =>
                api.duty.removeOverride.mutate({ role: role.id, id }).finally(reloadDuty),
              )
            return (
              <li key={id} className={css.row}>
                <div>
                  <b>{name}</b>
                  <p>
                    {replaces
                      ? t`${{ names: holderNames(people) }} instead of ${{ name: personName(replaces) }}`
                      : holderNames(people)}
                  </p>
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
