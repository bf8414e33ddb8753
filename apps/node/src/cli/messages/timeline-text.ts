/** The words for a timeline's events in a terminal. */
import type {
  FallbackReason,
  SkipReason,
  TimelineEvent,
  TimelineEventName,
  TimelinePerson,
} from '@holdfast/api/contract/alarm-timeline'
import { count, dateTime } from '../output.ts'

const titles: Partial<Record<TimelineEventName, string>> = {
  fallback: 'rings everyone',
  skipped: 'not rung',
  'all-clear': 'all-clear',
}

export const eventText = ({ event, device }: TimelineEvent): string =>
  event === 'sent'
    ? `sent to ${device}`
    : event === 'delivered'
      ? `received by ${device}`
      : (titles[event] ?? event.replaceAll('-', ' '))

const fallbackTexts: Record<FallbackReason, string> = {
  'for-everyone': 'the alarm waits for everyone',
  'nobody-on-duty': 'no recipient is on duty',
  'handed-back': 'it was handed back, and nobody else is on duty',
  mention: 'the alarm mentions a group or the channel',
  unreachable: 'nobody on duty is reachable',
  'not-received': 'no device of the people on duty has received the alarm',
  overdue: 'the deadline has passed',
  escalated: 'the alarm was escalated early',
  help: 'someone needs help',
  outage: 'the node has no quorum or no link to the core',
}

const skipTexts: Record<SkipReason, string> = {
  'off-duty': 'off duty',
  'handed-back': 'has handed the alarm back',
  shelved: 'the fault is shelved',
  maintenance: 'silenced for maintenance',
  delay: 'the alarm waits for its delay',
  'not-connected': 'unreachable: no pager or chat is connected',
  'sound-blocked': 'unreachable: the browser blocks the sound',
  'not-responding': 'unreachable: the tab does not respond',
  'no-quorum': 'unreachable: connected to a node without a quorum',
  'not-replicated': 'unreachable: connected to a site that lacks the channel',
  outage: 'unreachable during the outage',
  backlog: 'the pager has too many alarms, so this one waits for its turn',
}

const endTexts = {
  acknowledged: 'acknowledged',
  'all-clear': 'cleared',
  cancelled: 'cancelled',
  expired: 'expired without an acknowledgement',
  replaced: 'the fault rang again as a new alarm',
} as const

function ruleText({ reason, rule, preset }: Extract<TimelineEvent, { event: 'received' }>): string {
  if (reason === 'source') return `matched rule ${rule}`
  if (reason === 'preset') return `matched rule ${rule} of the preset ${preset}`
  return reason === 'alarm-rule' ? "matched the source's alarm rule" : 'the sender asked for acknowledgement'
}

function reasonText(row: TimelineEvent): string | false | undefined {
  switch (row.event) {
    case 'received':
      return `${row.protocol ?? 'from the node itself'}, ${ruleText(row)}`
    case 'spooled':
      return 'the node could not store the report yet'
    case 'reopened':
      return 'taken, but still active'
    case 'escalated':
      return [row.channel && `to #${row.channel}`, row.reason && 'for a request for help']
        .filter(Boolean)
        .join(' ')
    case 'silenced':
      return `${row.reason} until ${dateTime(row.endsAt ?? 0)}`
    case 'on-duty':
      return row.people.length === 0 ? `nobody holds ${row.role}` : row.role
    case 'fallback':
      return fallbackTexts[row.reason]
    case 'skipped':
      return skipTexts[row.reason]
    case 'sent':
      return row.reason !== null && (row.reason === 'help' ? 'request for help' : 'repeat')
    case 'repeated':
      return `the last of ${count(row.times ?? 1, 'further report')}`
    case 'ended':
      return endTexts[row.reason]
    default:
      return undefined
  }
}

export function detailsText(row: TimelineEvent, people: readonly TimelinePerson[]): string {
  const { event, step, by, times, lastAt = 0, node, site, reason } = row
  // The node matters only where its own connections do.
  const isLocal = event === 'sent' || event === 'delivered' || event === 'received' || reason === 'outage'
  return [
    step !== undefined && `step ${step}`,
    reasonText(row),
    by !== undefined && `by ${people[by]?.name}`,
    times && event !== 'repeated' && `${times} times until ${dateTime(lastAt)}`,
    site ? `at site ${site}` : isLocal && node && `at ${node}`,
  ]
    .filter(Boolean)
    .join(', ')
}
