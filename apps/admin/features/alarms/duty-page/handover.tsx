'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { sumOfCounts } from '@holdfast/api/contract/fault-list'
import { t } from '@lingui/core/macro'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { servesChannel } from '../../../live/duty/roles.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import css from '../duty/duty.module.css'
import { FaultRows } from '../list/fault-rows.tsx'
import { useFaults } from '../list/use-faults.ts'

const limit = 10

/** The active faults for which the holder of `roles` is responsible. */
export function Handover({ roles }: { roles: DutyRoleView[] }) {
  const channels = [...useLive((state) => state.channels).keys()]
    .filter((channel) => roles.some((role) => servesChannel(role, channel)))
    .sort()
  const { faults, counts, isLoading, isPartial, error, retry } = useFaults({ channels, limit })
  const more = sumOfCounts(counts) - limit
  return (
    <section aria-label={t`Your alarms`}>
      <h3 className={css.heading}>{t`Your alarms`}</h3>
      <FailureAlert error={error} onRetry={retry} />
      {!isLoading && !isPartial && faults.length === 0 && <p className={css.subtle}>{t`No active alarms`}</p>}
      <FaultRows label={t`Your alarms`} faults={faults} />
      {more > 0 && (
        <p className={css.subtle}>
          {t`Not shown: ${{ count: formatNumber(more) }}`}
          <TextButton onClick={() => changeQuery(paths.alarms())}>{t`View all`}</TextButton>
        </p>
      )}
    </section>
  )
}
