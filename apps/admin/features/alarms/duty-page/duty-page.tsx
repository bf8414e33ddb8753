'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { ArrowLeftIcon } from '@patternfly/react-icons/dist/esm/icons/arrow-left-icon'
import { UserClockIcon } from '@patternfly/react-icons/dist/esm/icons/user-clock-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import layout from '../../../components/chat/messages.module.css'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { dutyHelp } from '../../../lib/help.ts'
import { changeQuery, usePageQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { isHeldBy } from '../../../live/duty/roles.ts'
import { reloadDuty, useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useSession } from '../../../session/use-session.ts'
import { BackButton } from '../../messaging/panes/back-button.tsx'
import frame from '../../messaging/panes/frame.module.css'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import css from '../duty/duty.module.css'
import { MyShifts } from './calendar/my-shifts.tsx'
import { Handover } from './handover.tsx'
import { createRole } from './plan/actions.tsx'
import { usePlannableChannels } from './plan/use-plannable-channels.ts'
import { RoleCard } from './role-card.tsx'
import { RolePage } from './role-page.tsx'

/** All duty roles, or the one whose ID or handle is in the address. */
export function DutyPage({ onBack }: { onBack: () => void }) {
  const { roles, isLoaded, error } = useDutyRoles()
  const wanted = usePageQuery().get('role')
  const role = roles.find(({ id, handle }) => id === wanted || handle === wanted)
  const isOutage = useLive(({ coreLink: home }) => home?.isConnected === false)
  return (
    <>
      <header className={layout.top}>
        {role ? (
          <IconButton
            icon={<ArrowLeftIcon className="pf-v6-m-mirror-inline-rtl" />}
            label={t`All duty roles`}
            onClick={() => changeQuery(paths.duty())}
          />
        ) : (
          <BackButton channel="" onClick={onBack} />
        )}
        <div className={layout.topText}>
          <h2>
            <bdi>{role?.name ?? t`Duty`}</bdi>
          </h2>
        </div>
        {!role && !isOutage && <CreateButton />}
      </header>
      <FailureAlert error={error} onRetry={reloadDuty} />
      {!isLoaded && error === null && <Loading label={t`Loading…`} />}
      {isLoaded && roles.length === 0 && (
        <div className={frame.empty}>
          <UserClockIcon />
          <h2>{t`No duty roles`}</h2>
          <p>{t`With a duty role, such as “Duty electrician”, a channel’s alarms ring the person on duty first. A channel’s managers can create one.`}</p>
          <HelpLink section={dutyHelp}>{t`Help`}</HelpLink>
        </div>
      )}
      {roles.length > 0 && (
        <div key={role?.id} className={css.page}>
          {isOutage && (
            <p className="hf-callout">
              {t`The link to the core is down. You can take and release roles for this site, but not change plans or overrides.`}{' '}
              {t`The calendar’s past is not available.`}
            </p>
          )}
          {role ? <RolePage role={role} isOutage={isOutage} /> : <Roles roles={roles} />}
          <p className={css.subtle}>
            <HelpLink section={dutyHelp}>{t`Help`}</HelpLink>
          </p>
        </div>
      )}
    </>
  )
}

/** The roles of the user's channels come first. A take does not move its card. */
function Roles({ roles }: { roles: DutyRoleView[] }) {
  const { personId } = useSession()
  const held = roles.filter((role) => isHeldBy(role, personId))
  const cards = (listed: DutyRoleView[]) =>
    listed.length > 0 && (
      <div className={css.cards}>
        {listed.map((role) => (
          <RoleCard key={role.id} role={role} />
        ))}
      </div>
    )
  const others = cards(roles.filter(({ channel }) => channel === null))
  return (
    <>
      {cards(roles.filter(({ channel }) => channel !== null))}
      {held.length > 0 && <Handover roles={held} />}
      {roles.some(({ channel }) => channel !== null) && <MyShifts />}
      {others && (
        <section>
          <h3 className={css.heading}>{t`Roles of other channels`}</h3>
          {others}
        </section>
      )}
    </>
  )
}

function CreateButton() {
  return usePlannableChannels().length > 0 && <TextButton onClick={createRole}>{t`Create role`}</TextButton>
}
