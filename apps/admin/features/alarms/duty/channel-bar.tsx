'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { t } from '@lingui/core/macro'
import { UserClockIcon } from '@patternfly/react-icons/dist/esm/icons/user-clock-icon'
import { WrenchIcon } from '@patternfly/react-icons/dist/esm/icons/wrench-icon'
import { useState } from 'react'
import { Tag } from '../../../components/chat/tag.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { isPaged } from '../../../live/channels/member-pages.ts'
import { useMembers } from '../../../live/channels/use-members.ts'
import { holderNames, nextText, untilText } from '../../../live/duty/duty-text.ts'
import { firstRung } from '../../../live/duty/roles.ts'
import { useSession } from '../../../session/use-session.ts'
import css from './channel-bar.module.css'
import { SilenceList, SilenceNames, silencesTitle } from './silence-list.tsx'

const shownRoles = 2

interface ChannelBarProps {
  roles: DutyRoleView[]
  silences: SilenceView[]
  isOutdated: boolean
}

export function ChannelBar({ roles, silences, isOutdated }: ChannelBarProps) {
  const [isOpen, setOpen] = useState(false)
  return (
    <section className={css.bar} aria-label={t`Duty roles and maintenance`}>
      {roles.slice(0, shownRoles).map((role) => (
        <button key={role.id} type="button" onClick={() => changeQuery(paths.duty(role.id))}>
          <UserClockIcon />
          <span>
            <bdi>{role.name}</bdi>:{' '}
            <b data-warning={role.holders.length === 0}>{holderNames(role.holders)}</b>{' '}
            {role.until !== role.next?.from && untilText(role)} {role.next && <small>{nextText(role)}</small>}
          </span>
          {role.warnings.some((each) => each.kind === 'unreachable' && each.from === null) && (
            <Tag tone="warning">{t`Cannot be rung`}</Tag>
          )}
        </button>
      ))}
      {roles.length > shownRoles && (
        <button
          type="button"
          onClick={() => changeQuery(paths.duty())}
        >{t`More duty roles (${{ count: formatNumber(roles.length - shownRoles) }})`}</button>
      )}
      {silences.length > 0 && (
        <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <WrenchIcon />
          <span>
            <b data-warning>
              {silencesTitle(silences)} ({formatNumber(silences.length)})
            </b>{' '}
            <small>
              <SilenceNames silences={silences} />
            </small>
          </span>
        </button>
      )}
      {isOutdated && <Tag>{t`May be outdated`}</Tag>}
      {isOpen && silences.length > 0 && <SilenceList silences={silences} />}
    </section>
  )
}

export function RingsFirstLine({ channel, roles }: { channel: string; roles: DutyRoleView[] }) {
  const { detail } = useMembers(channel)
  const isMember = (id: string) => !detail || isPaged(detail) || detail.members.some((each) => each.id === id)
  const people = firstRung(roles, useSession().personId, isMember)
  return (
    <p>
      {people.length === 0
        ? t`Nobody else is on duty, so the whole channel rings.`
        : t`Rings ${{ names: holderNames(people) }} first, and the whole channel at the deadline.`}
    </p>
  )
}
