'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { Menu, MenuItem } from '../../../components/chat/menu.tsx'
import { Tag } from '../../../components/chat/tag.tsx'
import { formatDuration } from '../../../lib/format.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { AuthorDisc } from '../../../live/people/author.tsx'
import { useOperation } from '../../../live/use-operation.ts'
import { useSession } from '../../../session/use-session.ts'
import buttons from '../card/alarms.module.css'
import { GuardedButton } from '../card/guarded-button.tsx'
import css from '../duty/duty.module.css'
import { holderNames, nextText, sourceTitles, untilText, warningText } from '../duty/duty-text.ts'
import { isHeldBy } from '../duty/roles.ts'
import { reloadDuty } from '../duty/use-duty-roles.ts'

const durationsMs = [1, 2, 4, 8, 12, 24].map((hours) => hours * 3_600_000)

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
          {holders[0] && <AuthorDisc author={holders[0]} small />}
          <strong>{holderNames(holders)}</strong>
          <span className={css.subtle}>{untilText(role, timeZone)}</span>
          {isMine && <Tag>{t`You are on duty`}</Tag>}
          {!isMine && source !== 'plan' && <Tag>{sourceTitles[source]}</Tag>}
        </div>
        {holders.length === 0 && role.ringsFirstIn.length > 0 && (
          <p className={css.subtle}>{t`With nobody on duty, the whole channel rings.`}</p>
        )}
        <p className={css.subtle}>{nextText(role, timeZone)}</p>
        {[...new Set(role.warnings.map((each) => warningText(each, timeZone)))].map((text) => (
          <p key={text} className={css.warning}>
            <ExclamationTriangleIcon /> {text}
          </p>
        ))}
      </div>
      {channel && (
        <div className={buttons.buttons}>
          <TakeButtons role={role} channel={channel.id} isMine={isMine} />
          {!isDetail && (
            <button type="button" onClick={() => changeQuery(paths.duty(role.id))}>{t`Calendar`}</button>
          )}
        </div>
      )}
    </section>
  )
}

function TakeButtons({ role, channel, isMine }: { role: DutyRoleView; channel: string; isMine: boolean }) {
  const perform = useOperation(reloadDuty)
  const target = { channel, role: role.id }
  const take = (forMs?: number) => perform({ t: 'takeDuty', ...target, ...(forMs && { forMs }) })
  const release = () =>
    perform({ t: 'releaseDuty', ...target, ...(!isMine && { holder: role.holders[0]?.id }) })
  return (
    <>
      {/* 1 button for both actions keeps the focus, and its guard stops a double tap from undoing the first. */}
      {(isMine ? role.canRelease : role.canTake) && (
        <GuardedButton
          position={Number(isMine)}
          data-kind={isMine ? undefined : 'primary'}
          onClick={() => (isMine ? release() : take())}
        >
          {isMine ? t`Release duty` : t`Take duty`}
        </GuardedButton>
      )}
      {role.canTake && (
        <Menu
          label={t`Duration`}
          trigger={(props) => <button type="button" {...props}>{t`Take for…`}</button>}
        >
          {durationsMs.map((ms) => (
            <MenuItem key={ms} onSelect={() => take(ms)}>
              {formatDuration(ms)}
            </MenuItem>
          ))}
        </Menu>
      )}
      {role.canRelease && !isMine && <GuardedButton onClick={release}>{t`Release holder`}</GuardedButton>}
    </>
  )
}
