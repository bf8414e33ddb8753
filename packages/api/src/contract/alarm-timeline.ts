/** An alarm's timeline: its events and limits. The chat imports this file, so it has no schemas. */

import type { AlarmView, CloseReason } from './alarm-state.ts'
import type { NodeText } from './node-text.ts'
import type { UnreachableReason } from './reach.ts'
import type { InputProtocol, MatchedRule } from './source-rules.ts'

export const timelineLimits = {
  /** A person's events of 1 kind that are listed singly. The last one also counts the later ones. */
  occurrences: 20,
  /** Kinds of event that nodes may record for 1 alarm. Each combination of event, reason, device and node is a kind. */
  kinds: 500,
  /** Escalations in 1 timeline. */
  escalations: 200,
} as const

/** Events with the same time are listed in this order. */
export const timelineEvents = [
  'received',
  'spooled',
  'opened',
  'revised',
  'reopened',
  'handed-back',
  'escalation-requested',
  'escalated',
  'reminded',
  'silenced',
  'silence-ended',
  'on-duty',
  'fallback',
  'skipped',
  'sent',
  'delivered',
  'repeated',
  'acknowledged',
  'help-requested',
  'help-withdrawn',
  'seen-safe',
  'seen-safe-undone',
  'all-clear',
  'ended',
] as const
export type TimelineEventName = (typeof timelineEvents)[number]

/** Why an alarm rings everyone although its channel has a duty role. */
export const fallbackReasons = [
  'for-everyone',
  'nobody-on-duty',
  'handed-back',
  'mention',
  'unreachable',
  'not-received',
  'overdue',
  'escalated',
  'help',
  'outage',
] as const
export type FallbackReason = (typeof fallbackReasons)[number]

export type SilenceReason = 'shelved' | 'maintenance' | 'delay'

/** `outage`: the node that held the alarm was cut off from the person's. `backlog`: the pager had too many alarms. */
export type SkipReason = UnreachableReason | SilenceReason | 'off-duty' | 'handed-back' | 'outage' | 'backlog'

interface Reasons {
  received: MatchedRule['origin']
  escalated: 'help' | null
  silenced: SilenceReason
  fallback: FallbackReason
  skipped: SkipReason
  sent: 'repeat' | 'help' | null
  /** `replaced`: its fault rang again as a new alarm. */
  ended: CloseReason | 'replaced'
}

export type RungDevice = 'pager' | 'browser' | 'terminal'

export interface TimelineDetails {
  /** The node that observed the event. */
  node?: string
  /** The edge node at which it happened; absent: at the core. */
  site?: string
  device?: RungDevice
  /** Of `on-duty`: the duty role's name at the time. */
  role?: string
  /** Of `seen-safe` and its undoing: the roll call's leader, named like `people`. */
  by?: number
  /** Of `silenced`: the planned end. */
  endsAt?: number
  /** Of `received`, with the position of the matching rule at the time. */
  protocol?: InputProtocol
  preset?: string
  rule?: number
}

/** An event and its reason. */
export type TimelineKind = {
  [Name in TimelineEventName]: { event: Name; reason: Name extends keyof Reasons ? Reasons[Name] : null }
}[TimelineEventName]

export type TimelineFacts = TimelineKind &
  TimelineDetails & {
    at: number
    /** It happened this often, and for the last time at `lastAt`. */
    times?: number
    lastAt?: number
    /** The event belongs to this escalation step. */
    step?: number
    /** Of `escalated`: the target channel's name, if the reader may see it. */
    channel?: string
    /** Of `opened`: the first text, unless it was edited or deleted. */
    text?: string
    /** `text` as an ID with values, if a node wrote it. */
    nodeText?: NodeText
  }

/** `people` has indexes into `AlarmTimeline.people`. It is empty for an event of the whole alarm. */
export type TimelineEvent = TimelineFacts & { people: number[] }

export interface TimelinePerson {
  id: string
  name: string
  displayName: string
}

export interface AlarmTimeline {
  /** The alarm itself, or the original of an escalation if the reader may see it. */
  alarm: Pick<
    AlarmView,
    'channel' | 'from' | 'id' | 'seq' | 'channelName' | 'senderName' | 'text' | 'nodeTexts' | 'ack'
  >
  /** Oldest first. */
  events: TimelineEvent[]
  people: TimelinePerson[]
  /** The alarm waits for everyone and the reader does not manage it, so other recipients are left out. */
  isOwnOnly: boolean
  /** An edge node answered without the core, so it lists only the rings that it has not yet forwarded. */
  partial: boolean
  /** The alarm has reached one of `timelineLimits`, so events are missing. */
  truncated: boolean
}

/** The events about 1 recipient. All others concern the whole alarm, even if they name a person. */
export const isAboutRecipient = ({ event }: Pick<TimelineKind, 'event'>): boolean =>
  /^(sent|delivered|skipped|acknowledged|help-|seen-safe)/.test(event)
