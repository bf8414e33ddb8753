import type { DutyPerson, DutyRoleView, DutySource, DutyWarning } from '@holdfast/api/contract/duty'
import type { UnreachableReason } from '@holdfast/api/contract/reach'
import { t } from '@lingui/core/macro'
import { nodeNow } from '../../lib/clock.ts'
import { formatList } from '../../lib/format.ts'
import { isolated, shownName } from '../../lib/text/shown-name.ts'
import { localDate, zonedDateTime, zonedTime } from './zoned-time.ts'

export const sourceTitles: Record<DutySource, string> = {
  plan: t`Planned`,
  override: t`Override`,
  taken: t`Taken`,
}

export function personName({ displayName, isUnavailable }: DutyPerson): string {
  const name = isolated(shownName(displayName))
  return isUnavailable ? t`${name} (unavailable)` : name
}

export const holderNames = (people: readonly DutyPerson[]): string =>
  people.length === 0 ? t`Nobody on duty` : formatList(people.map(personName))

/** The time of day, with the date unless it is today. */
export const momentText = (at: number, timeZone?: string): string =>
  (localDate(at, timeZone) === localDate(nodeNow(), timeZone) ? zonedTime : zonedDateTime)(at, timeZone)

export function untilText({ until, source, holders }: DutyRoleView, timeZone?: string): string {
  if (holders.length === 0) return ''
  if (until !== null) return t`until ${{ time: momentText(until, timeZone) }}`
  return source === 'taken' ? t`until released` : ''
}

export const nextText = ({ next }: DutyRoleView, timeZone?: string): string =>
  next === null
    ? t`No handover planned`
    : t`Next: ${{ names: holderNames(next.people) }} from ${{ time: momentText(next.from, timeZone) }}`

/** The unreachable people of a shift share 1 sentence, because a crew can have 20. */
export function warningTexts(warnings: readonly DutyWarning[], timeZone?: string): string[] {
  const texts = warnings.map((warning) => {
    if (warning.kind !== 'unreachable') return warningText(warning, timeZone)
    const people = warnings.flatMap((each) =>
      each.kind === 'unreachable' && each.from === warning.from ? each.person : [],
    )
    if (people.length === 1) return warningText(warning, timeZone)
    const names = holderNames(people)
    return warning.from === null
      ? t`These holders cannot be rung: ${names}.`
      : t`These holders from ${{ from: momentText(warning.from, timeZone) }} cannot be rung: ${names}.`
  })
  return [...new Set(texts)]
}

const obstacleTexts: Record<UnreachableReason, string> = {
  'sound-blocked': t`their browser blocks the sound until they click the page`,
  'not-responding': t`their browser tab does not respond`,
  'no-quorum': t`they are connected to a node without a quorum`,
  'not-replicated': t`they are connected to a site that lacks the channel`,
  'not-connected': t`no phone or chat is connected`,
}

export function warningText(warning: DutyWarning, timeZone?: string): string {
  if (warning.kind === 'clock')
    return t`The node’s clock may be wrong. Alarms ignore the plan and ring the whole channel, unless the role is taken.`
  const from = momentText(warning.from ?? 0, timeZone)
  if (warning.kind === 'gap')
    return warning.until === null
      ? t`Gap in the plan from ${from}.`
      : t`Gap in the plan from ${from} to ${{ until: momentText(warning.until, timeZone) }}.`
  const name = personName(warning.person)
  const reason = obstacleTexts[warning.reason ?? 'not-connected']
  return warning.from === null
    ? t`${name} cannot be rung: ${reason}.`
    : t`${name} is on duty from ${from}, but cannot be rung now: ${reason}.`
}
