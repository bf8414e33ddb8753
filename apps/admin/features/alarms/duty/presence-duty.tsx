'use client'
import { t } from '@lingui/core/macro'
import { Link } from '../../../components/link.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import { holderNames, nextText, untilText } from '../../../live/duty/duty-text.ts'
import { useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import css from './duty.module.css'

const shownRoles = 8

export function PresenceDuty() {
  const { roles, error } = useDutyRoles()
  if (roles.length === 0) return null
  return (
    <section aria-label={t`On duty`}>
      <h2 className={css.heading}>
        {t`On duty`} {error && `· ${t`May be outdated`}`}
      </h2>
      <ul className={css.tiles}>
        {roles.slice(0, shownRoles).map((role) => (
          <li key={role.id} className={css.card} data-vacant={role.holders.length === 0}>
            <div>
              <Link href={paths.duty(role.id)}>
                <bdi>{role.name}</bdi>
              </Link>
              <p>
                <strong>{holderNames(role.holders)}</strong>{' '}
                <span className={css.subtle}>{untilText(role)}</span>
              </p>
              <p className={css.subtle}>{nextText(role)}</p>
            </div>
          </li>
        ))}
      </ul>
      {roles.length > shownRoles && (
        <Link
          href={paths.duty()}
        >{t`More duty roles (${{ count: formatNumber(roles.length - shownRoles) }})`}</Link>
      )}
    </section>
  )
}
