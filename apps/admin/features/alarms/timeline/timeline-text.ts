/** The words for a timeline's events. */

import type {
  FallbackReason,
  RungDevice,
  SkipReason,
  TimelineEvent,
  TimelineEventName,
  TimelinePerson,
} from '@holdfast/api/contract/alarm-timeline'
import { plural, t } from '@lingui/core/macro'
import { formatDateTime, formatTimeWithSeconds } from '../../../lib/format.ts'
import { shownName } from '../../../lib/text/shown-name.ts'

const titles: Record<Exclude<TimelineEventName, 'sent' | 'delivered'>, string> = {
  received: t`Report received`,
  spooled: t`Waits in the spool, not yet stored`,
  opened: t`Alarm raised`,
  revised: t`Alarm updated`,
  reopened: t`Still active, rings again`,
  'handed-back': t({ message: 'Handed back', context: 'timeline' }),
  'escalation-requested': t`Escalation requested`,
  escalated: t({ message: 'Escalated', context: 'timeline' }),
  reminded: t({ message: 'Reminder', context: 'timeline' }),
  silenced: t({ message: 'In maintenance', context: 'timeline' }),
  'silence-ended': t`Maintenance, shelving or delay ended`,
  'on-duty': t({ message: 'On duty', context: 'timeline' }),
  fallback: t({ message: 'Rings everyone', context: 'timeline' }),
  skipped: t`Not rung`,
  repeated: t`Reported again`,
  acknowledged: t({ message: 'Acknowledged', context: 'timeline' }),
  'help-requested': t`Help requested`,
  'help-withdrawn': t({ message: 'Request for help withdrawn', context: 'timeline' }),
  'seen-safe': t({ message: 'Seen safe', context: 'timeline' }),
  'seen-safe-undone': t`“Seen safe” undone`,
  'all-clear': t({ message: 'All-clear', context: 'timeline' }),
  ended: t`Alarm ended`,
}

const sentTitles: Record<RungDevice, string> = {
  pager: t`Sent to the pager`,
  browser: t`Sent to the browser`,
  terminal: t`Sent to the terminal`,
}

const deliveredTitles: Record<RungDevice, string> = {
  pager: t`Received by the pager`,
  browser: t`Received by the browser`,
  terminal: t`Received by the terminal`,
}

export function titleOf({ event, reason, device = 'browser' }: TimelineEvent): string {
  if (event === 'sent') return sentTitles[device]
  if (event === 'delivered') return deliveredTitles[device]
  if (event === 'silenced' && reason === 'delay') return t({ message: 'Delayed', context: 'timeline' })
  return event === 'silenced' && reason === 'shelved'
    ? t({ message: 'Shelved', context: 'timeline' })
    : titles[event]
}

const fallbackTexts: Record<FallbackReason, string> = {
  'for-everyone': t`The alarm waits for everyone`,
  'nobody-on-duty': t`No recipient is on duty`,
  'handed-back': t`Nobody else is on duty`,
  mention: t`The alarm mentions a group or the channel`,
  unreachable: t`Nobody on duty is reachable`,
  'not-received': t`No device of the people on duty has received the alarm`,
  overdue: t`The deadline has passed`,
  escalated: t`The alarm was escalated early`,
  help: t`Someone needs help`,
  outage: t`The node has no quorum or no link to the core`,
}

const skipTexts: Record<SkipReason, string> = {
  'off-duty': t({ message: 'Off duty', context: 'timeline' }),
  'handed-back': titles['handed-back'],
  shelved: t`The fault is shelved`,
  maintenance: titles.silenced,
  delay: t`The alarm waits for its delay`,
  'not-connected': t`No pager or chat is connected`,
  'sound-blocked': t`The browser blocks the sound`,
  'not-responding': t`The tab does not respond`,
  'no-quorum': t`Connected to a node without a quorum`,
  'not-replicated': t`Connected to a site that lacks the channel`,
  outage: t`Unreachable during the outage`,
  backlog: t`Waits behind other alarms on the pager`,
}

const endTexts = {
  acknowledged: titles.acknowledged,
  'all-clear': titles['all-clear'],
  cancelled: t({ message: 'Cancelled', context: 'timeline' }),
  expired: t`Expired without an acknowledgement`,
  replaced: t`The fault rang again as a new alarm`,
}

function ruleText({ reason, rule = 0, preset = '' }: Extract<TimelineEvent, { event: 'received' }>): string {
  if (reason === 'source') return t`Rule ${{ position: rule }}`
  if (reason === 'preset') return t`${preset}, rule ${{ position: rule }}`
  return reason === 'alarm-rule' ? t`Alarm rule` : t`The sender’s request`
}

function reasonText(row: TimelineEvent): string | false | undefined {
  switch (row.event) {
    case 'received':
      return ruleText(row)
    case 'escalated':
      return row.reason === 'help' && fallbackTexts.help
    case 'silenced':
      return t`Until ${{ time: formatDateTime(row.endsAt ?? 0) }}`
    case 'on-duty':
      return row.people.length === 0 ? t`Nobody holds ${{ role: row.role ?? '' }}` : row.role
    case 'fallback':
      return fallbackTexts[row.reason]
    case 'skipped':
      return skipTexts[row.reason]
    case 'sent':
      if (row.reason === 'help') return fallbackTexts.help
      return row.reason === 'repeat' && t({ message: 'Repeat', context: 'timeline' })
    case 'repeated':
      return plural(row.times ?? 1, { one: '# further report', other: 'The last of # further reports' })
    case 'ended':
      return endTexts[row.reason]
    default:
      return undefined
  }
}

export function detailsOf(row: TimelineEvent, people: readonly TimelinePerson[]): string[] {
  const { event, reason, step, channel, protocol, by, times, lastAt = 0, node, site } = row
  // The node matters only where its own connections do.
  const isLocal = event === 'sent' || event === 'delivered' || event === 'received' || reason === 'outage'
  const time = formatTimeWithSeconds(lastAt)
  return [
    step !== undefined && t`Escalation step ${step}`,
    channel && `#${channel}`,
    reasonText(row),
    protocol,
    by !== undefined && t`Recorded by ${{ name: shownName(people[by]?.displayName ?? '') }}`,
    times &&
      event !== 'repeated' &&
      plural(times, { one: `Once, until ${time}`, other: `# times until ${time}` }),
    site ? t`Site ${site}` : isLocal && node,
  ].filter((text): text is string => Boolean(text))
}
