'use client'
import { addDays, startOfDate } from '@holdfast/api/contract/date-text'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import { t } from '@lingui/core/macro'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { TextButton } from '../../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../../lib/api.ts'
import { changeQuery } from '../../../../lib/navigation/page-query.ts'
import { paths } from '../../../../lib/paths.ts'
import { reloadDuty } from '../../../../live/duty/use-duty-roles.ts'
import { Grid, initialsOf, type Shift } from './grid.tsx'
import { Navigation, useRange } from './navigation.tsx'

const midnight = (date: string): number => startOfDate(date, localTimeZone())

/** The user's shifts in all roles, in the browser's time zone. */
export function MyShifts() {
  const range = useRange()
  const { data, error, isPlaceholderData } = useQuery({
    ...trpc.duty.shifts.queryOptions({ from: midnight(range.from), days: range.days }),
    placeholderData: keepPreviousData,
  })
  const days = Array.from({ length: range.days }, (_, index) => {
    const date = addDays(range.from, index)
    return { date, from: midnight(date), until: midnight(addDays(date, 1)) }
  })
  const shifts = (data?.shifts ?? []).map(
    ({ role, from, until }): Shift => ({
      ...{
        from,
        until: until ?? Infinity,
        group: role.id,
        title: role.name,
        initials: initialsOf(role.name),
      },
      details: () => (
        <>
          <p>
            <bdi>{role.name}</bdi>
          </p>
          <TextButton onClick={() => changeQuery(paths.duty(role.id))}>{t`Open role`}</TextButton>
        </>
      ),
    }),
  )
  const isKnown = data !== undefined && !isPlaceholderData
  return (
    <section aria-label={t`My shifts`}>
      <Navigation title={t`My shifts`} zone={localTimeZone()} range={range} />
      <FailureAlert error={error} onRetry={reloadDuty} />
      <Grid range={range} days={days} shifts={shifts} emptyText={isKnown ? t`No shift` : ''} />
    </section>
  )
}
