'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { isHeldBy } from '../../../live/duty/roles.ts'
import { reloadDuty } from '../../../live/duty/use-duty-roles.ts'
import { useSession } from '../../../session/use-session.ts'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import buttons from '../card/alarms.module.css'
import css from '../duty/duty.module.css'
import { Navigation, useRange } from './calendar/navigation.tsx'
import { RoleCalendar } from './calendar/role-calendar.tsx'
import { Handover } from './handover.tsx'
import { addOverride, editRole, removeRole } from './plan/actions.tsx'
import { Overrides, Plan } from './plan/plan-lists.tsx'
import { RoleCard } from './role-card.tsx'

interface RoleProps {
  role: DutyRoleView
  isOutage: boolean
}

export function RolePage({ role, isOutage }: RoleProps) {
  const { personId } = useSession()
  return (
    <>
      <RoleCard role={role} isDetail />
      {role.channel === null ? (
        <p className={css.subtle}>{t`Only the members of the role’s channel see its calendar.`}</p>
      ) : (
        <Calendar role={role} isOutage={isOutage} />
      )}
      {isHeldBy(role, personId) && <Handover roles={[role]} />}
    </>
  )
}

function Calendar({ role, isOutage }: RoleProps) {
  const range = useRange(role.timeZone)
  const { data: calendar, error } = useQuery({
    ...trpc.duty.calendar.queryOptions({ role: role.id, from: range.from, days: range.days, past: true }),
    placeholderData: keepPreviousData,
  })
  const failure = <FailureAlert error={error} onRetry={reloadDuty} />
  if (calendar === undefined) return error ? failure : <Loading label={t`Loading…`} />
  const canPlan = role.canManage && !isOutage
  const canOverride = (role.canManage || role.canTake) && !isOutage
  return (
    <>
      <section aria-label={t`Calendar`}>
        <Navigation title={t`Calendar`} zone={role.timeZone} range={range} />
        {failure}
        <RoleCalendar
          calendar={calendar}
          range={range}
          onOverride={canOverride ? (period) => addOverride(role, period) : undefined}
        />
      </section>
      <Overrides calendar={calendar} canEdit={canOverride} />
      <Plan calendar={calendar} canEdit={canPlan} />
      {canPlan && (
        <div className={buttons.buttons}>
          <button type="button" onClick={() => editRole(calendar)}>{t`Edit role`}</button>
          <button type="button" onClick={() => removeRole(role)}>{t`Remove role`}</button>
        </div>
      )}
    </>
  )
}
