/**
 * Who may stop, divert or subscribe to the alarms of a source. The node guards the effect, whichever call would have it
 * (`state/apply/source-guard.ts`), and marks each record whose removal or archiving has that effect with `source`.
 */
import type { ChannelKind, MemberRole } from '../names.ts'
import { msg } from '../node-text.ts'
import { allowed } from '../policy.ts'
import { staff } from '../policy-rule.ts'
import type { User } from './facts.ts'
import { conflict, forbidden, type Refusal } from './refusal.ts'

/** `equipment`: an outgoing webhook, or any program that may post except a chat bot. `alerts`: the built-in program "Holdfast alerts". */
export type SourceKind = 'equipment' | 'alerts'

export interface SourceFacts {
  /** The kind of source that the action would stop. Absent: it stops none. */
  source?: SourceKind | undefined
}

type Holder = Pick<User, 'role'>

/**
 * All staff could stop equipment by revoking its token or archiving its channel, so all may disconnect it in any way. Connecting it to
 * a channel shows its alarms there, and needs `maySpeakForServices`.
 */
export const mayDisconnect = ({ role }: Holder, { source }: SourceFacts): boolean =>
  source === undefined || (source === 'alerts' ? allowed('alerts.saveRule', role) : staff.includes(role))

/** The kind whose right covers all these sources. */
export const strictestSource = (kinds: readonly (SourceKind | undefined)[]): SourceKind | undefined =>
  (['equipment', 'alerts'] as const).find((kind) => kinds.includes(kind))

const keepsAlerts = forbidden(
  msg`Only an owner, security officer or operator may stop the alarms of "Holdfast alerts". Acknowledge the alarm, or ask one of them.`,
)

/** @param name of the source */
export function disconnectRefusal(user: Holder, facts: SourceFacts & { name: string }): Refusal | null {
  if (mayDisconnect(user, facts)) return null
  if (facts.source === 'alerts') return keepsAlerts
  return forbidden(
    msg`This would disconnect ${facts.name} from a channel, which only an administrator may do. To stop its alarms for a time, start maintenance instead.`,
  )
}

/** A delivery rule whose program has lost its channel could not report that. */
export const alertRuleInUse = conflict(
  msg`The built-in program "Holdfast alerts" posts in this channel. Remove its rule under System health > Alert delivery first.`,
)

/** Whether a manager of the channel may remove this member. */
export const mayRemoveMember = (user: Holder, member: SourceFacts): boolean =>
  member.source !== 'alerts' && mayDisconnect(user, member)

export const stopsPosting = ({ kind }: { kind: ChannelKind }, role: MemberRole): boolean =>
  kind === 'announcement' && role === 'member'

/** Whether a manager of the channel may give this member a channel role. */
export const mayGiveRole = (
  user: Holder,
  channel: { kind: ChannelKind },
  member: SourceFacts,
  role: MemberRole,
): boolean => !stopsPosting(channel, role) || mayRemoveMember(user, member)

/**
 * A silence of equipment is maintenance: the channel sees it, it is limited in time, and open faults ring at its end. Alerts have their own
 * mute, so a silence of them needs the same right.
 */
export const silenceRefusal = (user: Holder, { source }: SourceFacts): Refusal | null =>
  source === 'alerts' && !mayDisconnect(user, { source }) ? keepsAlerts : null

export const heartbeatRemedy = msg`A heartbeat alarm ends when its source sends again. Acknowledge it, start maintenance, or remove the heartbeat.`

/** For cancelling or clearing an alarm, and for deleting its message, while the node itself observes its fault: a missing heartbeat or an alert. */
export function dismissalRefusal(user: Holder, alarm: SourceFacts): Refusal | null {
  if (mayDisconnect(user, alarm)) return null
  if (alarm.source === 'alerts') return keepsAlerts
  return forbidden(heartbeatRemedy)
}
