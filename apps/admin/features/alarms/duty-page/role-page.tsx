'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { AngleLeftIcon } from '@patternfly/react-icons/dist/esm/icons/angle-left-icon'
import { AngleRightIcon } from '@patternfly/react-icons/dist/esm/icons/angle-right-icon'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { trpc } from '../../../lib/api.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { useSession } from '../../../session/use-session.ts'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import buttons from '../card/alarms.module.css'
import css from '../duty/duty.module.css'
import { isHeldBy } from '../duty/roles.ts'
import { reloadDuty } from '../duty/use-duty-roles.ts'
import { addDays, localDate } from '../duty/zoned-time.ts'
import { Handover } from './handover.tsx'
import { addOverride, editRole, removeRole } from './plan/actions.tsx'
import { Overrides, Shifts } from './plan/plan-lists.tsx'
import { RoleCard } from './role-card.tsx'
import { Week } from './week.tsx'

const weekDays = 7
const mirrored = 'pf-v6-m-mirror-inline-rtl'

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

/** Weeks start today, because the node keeps no past periods. */
function Calendar({ role, isOutage }: RoleProps) {
  const [week, setWeek] = useState(0)
  const from = week === 0 ? undefined : addDays(localDate(nodeNow(), role.timeZone), week * weekDays)
  const { data: calendar, error } = useQuery({
    ...trpc.duty.calendar.queryOptions({ role: role.id, from, days: weekDays }),
    placeholderData: keepPreviousData,
  })
  const failure = <FailureAlert error={error} onRetry={reloadDuty} />
  if (calendar === undefined) return error ? failure : <Loading label={t`Loading…`} />
  const canPlan = role.canManage && !isOutage
  const canOverride = (role.canManage || role.canTake) && !isOutage
  return (
    <>
      <section aria-label={t`Calendar`}>
        <div className={css.heading}>
          <h3>
            {t`Calendar`} <small className={css.subtle}>{t`Time zone: ${{ zone: role.timeZone }}`}</small>
          </h3>
          <IconButton
            icon={<AngleLeftIcon className={mirrored} />}
            label={t`Previous week`}
            disabled={week === 0}
            onClick={() => setWeek(week - 1)}
          />
          <TextButton onClick={() => setWeek(0)}>{t`Today`}</TextButton>
          <IconButton
            icon={<AngleRightIcon className={mirrored} />}
            label={t`Next week`}
            onClick={() => setWeek(week + 1)}
          />
        </div>
        {failure}
        <Week
          calendar={calendar}
          onSelect={canOverride ? (period) => addOverride(role, period) : undefined}
        />
      </section>
      <div className={css.cards}>
        <Shifts calendar={calendar} canEdit={canPlan} />
        <Overrides calendar={calendar} canEdit={canOverride} />
      </div>
      {canPlan && (
        <div className={buttons.buttons}>
          <button type="button" onClick={() => editRole(calendar)}>{t`Edit role`}</button>
          <button type="button" onClick={() => removeRole(role)}>{t`Remove role`}</button>
        </div>
      )}
    </>
  )
}
