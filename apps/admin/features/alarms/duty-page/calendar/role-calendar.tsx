'use client'
import type { DutyCalendar, DutyPeriod } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { TextButton } from '../../../../components/chat/text-button.tsx'
import { nodeNow } from '../../../../lib/clock.ts'
import { formatList, formatNumber } from '../../../../lib/format.ts'
import { holderNames, sourceTitles } from '../../../../live/duty/duty-text.ts'
import { useSession } from '../../../../session/use-session.ts'
import { Grid, initialsOf, type Shift } from './grid.tsx'
import type { Range } from './navigation.tsx'

const shownNames = 2

interface RoleCalendarProps {
  calendar: DutyCalendar
  range: Range
  onOverride: ((period: DutyPeriod) => void) | undefined
}

export function RoleCalendar({ calendar: { days }, range, onOverride }: RoleCalendarProps) {
  const { personId } = useSession()
  const parts = days.flatMap(({ periods }) => periods).map((each) => ({ ...each, ...each.whole }))
  const shifts = [...new Map(parts.map((each) => [each.from, each])).values()].map((period): Shift => {
    const { from, until, people, source } = period
    const note = source === 'plan' ? undefined : sourceTitles[source]
    return {
      ...{ from, until, note, ...labelOf(period, personId) },
      isMine: people.some(({ id }) => id === personId),
      details: (span, close) => (
        <>
          <p>{holderNames(people)}</p>
          {note && <small>{note}</small>}
          {onOverride && span.until > nodeNow() && (
            <TextButton
              onClick={() => {
                close()
                onOverride({ ...period, ...span, from: Math.max(span.from, nodeNow()) })
              }}
            >{t`Add override`}</TextButton>
          )}
        </>
      ),
    }
  })
  return <Grid range={range} days={days} shifts={shifts} emptyText={t`Not recorded`} />
}

/** A crew goes by the name of its group. Of several people, the user is named first. */
function labelOf({ people, crews }: DutyPeriod, me: string): Pick<Shift, 'group' | 'title' | 'initials'> {
  if (people.length === 0) return { group: null, title: holderNames(people), initials: '–' }
  if (crews?.length)
    return { group: crews.join(), title: formatList(crews), initials: initialsOf(crews[0] ?? '') }
  const sorted = people.toSorted((a, b) => Number(b.id === me) - Number(a.id === me))
  const more = (shown: number) => (people.length > shown ? `+${formatNumber(people.length - shown)}` : '')
  return {
    group: people.map(({ id }) => id).join(),
    title: people.length > shownNames ? `${holderNames(sorted.slice(0, 1))} ${more(1)}` : holderNames(sorted),
    initials: initialsOf(sorted[0]?.displayName ?? '') + more(1),
  }
}
