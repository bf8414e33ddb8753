'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { lazy } from 'react'
import { showDialog } from '../../../components/chat/dialogs.tsx'
import { Tag } from '../../../components/chat/tag.tsx'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { holderNames, nextText, sourceTitles, untilText, warningTexts } from '../../../live/duty/duty-text.ts'
import { isHeldBy } from '../../../live/duty/roles.ts'
import { reloadDuty } from '../../../live/duty/use-duty-roles.ts'
import { AuthorDisc } from '../../../live/people/author.tsx'
import { TimeZoneWarning } from '../../../live/time-zone-warning.tsx'
import { useOperation } from '../../../live/use-operation.ts'
import { useSession } from '../../../session/use-session.ts'
import buttons from '../card/alarms.module.css'
import { GuardedButton } from '../card/guarded-button.tsx'
import css from '../duty/duty.module.css'

const TakeDialog = lazy(async () => ({ default: (await import('./take-dialog.tsx')).TakeDialog }))

/** @param isDetail on the role's own page, whose times are in the role's time zone */
export function RoleCard({ role, isDetail = false }: { role: DutyRoleView; isDetail?: boolean }) {
  const { holders, channel, source } = role
  const isMine = isHeldBy(role, useSession().personId)
  const timeZone = isDetail ? role.timeZone : undefined
  return (
    <section
      className={css.card}
      aria-label={role.name}
      data-mine={isMine}
      data-vacant={holders.length === 0}
    >
      <div className={css.summary}>
        <div className={css.title}>
          {!isDetail && (
            <h3>
              <bdi>{role.name}</bdi>
            </h3>
          )}
          <span className={css.subtle}>
            <bdi>@{role.handle}</bdi>{' '}
            {channel && (
              <>
                · <bdi>#{channel.name}</bdi>
              </>
            )}
            {isDetail && ` · ${role.timeZone}`}
          </span>
        </div>
        <div className={css.holder} aria-live="polite">
          {holders[0] && holders.length === 1 && <AuthorDisc author={holders[0]} small />}
          <strong data-crew={holders.length > 2}>{holderNames(holders)}</strong>
          <span className={css.subtle}>{untilText(role, timeZone)}</span>
          {isMine && <Tag>{t`You are on duty`}</Tag>}
          {!isMine && source !== 'plan' && <Tag>{sourceTitles[source]}</Tag>}
        </div>
        {holders.length === 0 && role.ringsFirstIn.length > 0 && (
          <p className={css.subtle}>{t`With nobody on duty, the whole channel rings.`}</p>
        )}
        <p className={css.subtle}>{nextText(role, timeZone)}</p>
        {role.canManage && <TimeZoneWarning timeZone={role.timeZone} className={css.warning} />}
        {warningTexts(role.warnings, timeZone).map((text) => (
          <p key={text} className={css.warning}>
            <ExclamationTriangleIcon /> {text}
          </p>
        ))}
      </div>
      {channel && (
        <div className={buttons.buttons}>
          <TakeButtons role={role} channel={channel.id} isMine={isMine} timeZone={timeZone} />
          {!isDetail && (
            <button type="button" onClick={() => changeQuery(paths.duty(role.id))}>{t`Calendar`}</button>
          )}
        </div>
      )}
    </section>
  )
}

interface TakeProps {
  role: DutyRoleView
  channel: string
  isMine: boolean
  timeZone: string | undefined
}

function TakeButtons({ isMine, ...props }: TakeProps) {
  const { role, channel } = props
  const perform = useOperation(reloadDuty)
  const take = () => showDialog((close) => <TakeDialog {...props} onClose={close} />)
  const release = () =>
    perform({ t: 'releaseDuty', channel, role: role.id, ...(!isMine && { holder: role.holders[0]?.id }) })
  return (
    <>
      {role.canTake && (
        <button type="button" data-kind={isMine ? undefined : 'primary'} onClick={take}>
          {isMine ? t`Take for…` : t`Take duty`}
        </button>
      )}
      {role.canRelease && (
        <GuardedButton position={Number(isMine)} onClick={release}>
          {isMine ? t`Release duty` : t`Release holder`}
        </GuardedButton>
      )}
    </>
  )
}
