import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { type FallbackReason, fallbackReasons } from '@holdfast/api/contract/alarm-timeline'
import type { MessageData } from '@holdfast/api/contract/message-data'
import type { RemoteCore } from '../../../../data/standing.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { type Alarm, revisionId } from '../../../../state/alarms/alarm.ts'
import { isWaiting, ringsOnce } from '../../../../state/alarms/alarm-states.ts'
import { hasAnsweredForRole } from '../../../../state/alarms/role-answers.ts'
import type { Directory } from '../../../../state/directory.ts'
import type { DutyRole } from '../../../../state/duty/roles.ts'
import { matches, subjectOf } from '../../../../state/duty/silences.ts'
import { coreSupports } from '../../../../state/feature-gates.ts'
import type { Presence } from '../../../devices/presence/presence.ts'
import type { Roster } from '../../duty/roster.ts'
import type { AlarmAges } from '../alarm-ages.ts'
import { outageAfterMs } from '../unstored/spool-list.ts'
import { hasBeenHeard, receiptKey, remainingRingMs } from './hearing.ts'

/** A holder whose Wi-Fi drops for a moment must not wake the whole channel. The wait counts from the disconnection, or else from the alarm. */
const reconnectMs = 30_000
const maxUnconfirmed = 256

/** The recipients whom an open alarm rings now. */
export interface Routing {
  /** The holders, and the people whom the alarm mentions; null: all recipients. */
  readonly onDuty: readonly number[] | null
  /** Until then, none. */
  readonly silencedUntil: number | null
  /** Monotonic time since which nobody on duty can be rung. */
  readonly unreachableSince?: number
  /** The revisions since the last one that a holder has received, oldest first, each with the monotonic time at which it began to ring. */
  readonly unconfirmed?: readonly { key: string; since: number }[] | undefined
  /** The person who has handed the alarm back, and whom it does not ring. */
  readonly spared?: number
  /** It is cleared and has rung, so it rings nobody. */
  readonly isHeard?: true
  /** Why it rings everyone instead of the people on duty, if the channel has any. */
  readonly fallback?: FallbackReason
  /** With `ack.eachRole`: the people whose answer a role still needs, even if they have acknowledged the alarm before. */
  readonly needed?: ReadonlySet<number> | undefined
}

export const everyone: Routing = { onDuty: null, silencedUntil: null }

const heard: Routing = { ...everyone, isHeard: true }

const fallback = Object.fromEntries(
  fallbackReasons.map((reason) => [reason, { ...everyone, fallback: reason }]),
) as Record<FallbackReason, Routing>

export const rings = ({ onDuty, silencedUntil, isHeard, spared }: Routing, personNo: number): boolean =>
  !isHeard && silencedUntil === null && (onDuty?.includes(personNo) ?? personNo !== spared)

/** @returns `previous` itself if nothing has changed */
function withNeeded(routing: Routing, needed: Routing['needed'], previous: Routing | undefined): Routing {
  const isSame = ({ needed: known }: Routing) =>
    known && needed ? known.symmetricDifference(needed).size === 0 : known === needed
  if (isSame(routing)) return routing
  const continues =
    routing.fallback && previous?.fallback === routing.fallback && previous.spared === routing.spared
  return continues && isSame(previous) ? previous : { ...routing, needed }
}

export function routingFields(
  directory: Directory,
  routing: Routing,
  personNo: number,
): Pick<AlarmView, 'onDuty' | 'silencedUntil' | 'standby'> {
  const { onDuty, silencedUntil } = routing
  return {
    ...(onDuty && { onDuty: onDuty.map((no) => directory.peopleByNo.get(no)?.displayName ?? '') }),
    ...(silencedUntil !== null && { silencedUntil }),
    ...(!rings(routing, personNo) && { standby: true }),
  }
}

export interface AlarmRouterOptions {
  directory: Directory
  presence: Pick<
    Presence,
    'reachOf' | 'unreachableReason' | 'unreachableForMs' | 'lagMs' | 'isIsolated' | 'version' | 'receipts'
  >
  clock: Clock
  roster: Roster
  ages: AlarmAges
  remoteCore: Pick<RemoteCore, 'state'> | null
}

interface Routed {
  alarm: Alarm
  data: MessageData | undefined
  recipients: ReadonlySet<number>
  unstored?: unknown
}

interface Duty {
  holders: number[]
  /** The end of the current period. */
  until: number
}

interface Circumstances {
  /** The routing so far, within the same deadline. */
  previous: Routing | undefined
  /** Of an escalation: the routing of its original. */
  original: Routing | undefined
  isOverdue: boolean
}

/** Applies silences and duty roles. In every doubt, an alarm rings everyone. It caches holders, so call `reset` before each pass. */
export class AlarmRouter {
  readonly #o: AlarmRouterOptions
  readonly #duties = new Map<DutyRole, Duty>()
  /** Whether any of these people is reachable. */
  readonly #audible = new Map<Iterable<number>, boolean>()

  constructor(options: AlarmRouterOptions) {
    this.#o = options
  }

  reset(): void {
    if (this.#duties.size > 0) this.#duties.clear()
    if (this.#audible.size > 0) this.#audible.clear()
  }

  /** @returns `previous` itself if nothing has changed */
  route(current: Routed, circumstances: Circumstances): Routing {
    const { alarm, data, recipients } = current
    const { previous } = circumstances
    const before =
      previous === heard ? undefined : previous?.fallback ? fallback[previous.fallback] : previous
    const byDuty = this.#byDuty(current, { ...circumstances, previous: before })
    const rung = byDuty.fallback ? this.#afterHandBack(current, circumstances, byDuty) : byDuty
    const routing = withNeeded(rung, this.#needed(current), previous)
    const mayBeCleared = isWaiting(alarm) && (alarm.alarmKey !== null || ringsOnce(alarm))
    // An edge node receives an alarm before its text.
    const isReceived = () =>
      routing.silencedUntil === null &&
      data !== undefined &&
      (this.#hasReceipts ? this.#hasSounded(alarm) : this.#reaches(routing.onDuty ?? recipients, alarm))
    // The ring at the end of a silence needs its own proof.
    if (routing.silencedUntil !== null) this.#o.presence.receipts.forget(receiptKey(alarm))
    return mayBeCleared && hasBeenHeard(this.#o, alarm, isReceived) && ringsOnce(alarm) ? heard : routing
  }

  /**
   * The time until a routing may change although no record, connection or clock does.
   * @param remainingMs until the alarm's deadline
   */
  validForMs(current: Routed & { routing: Routing }, remainingMs: number): number {
    const { ages, clock, directory } = this.#o
    const { alarm, routing } = current
    const { onDuty, silencedUntil, unreachableSince = Infinity, isHeard } = routing
    const ends = [ringsOnce(alarm) && !isHeard ? remainingRingMs(ages, alarm) : Infinity]
    if (routing.spared !== undefined) ends.push(remainingMs)
    if (silencedUntil !== null) ends.push(silencedUntil - clock.now())
    if (onDuty !== null) {
      ends.push(ringsOnce(alarm) ? Infinity : remainingMs, unreachableSince + reconnectMs - clock.monotonic())
      ends.push((routing.unconfirmed?.[0]?.since ?? Infinity) + reconnectMs - clock.monotonic())
    }
    if (onDuty !== null || routing.needed !== undefined)
      for (const role of this.#rolesOf(current, directory.channelsByNo.get(alarm.channelNo)?.id ?? ''))
        ends.push(this.#dutyOf(role).until - clock.now())
    return Math.min(...ends)
  }

  /** The duty roles that the alarm rings first, with their current holders. */
  dutiesOf(current: Routed): { role: string; holders: number[] }[] {
    const channelId = this.#o.directory.channelsByNo.get(current.alarm.channelNo)?.id ?? ''
    return this.#rolesOf(current, channelId).map((role) => ({
      role: role.name,
      holders: this.#dutyOf(role).holders,
    }))
  }

  /** The holders of the unanswered roles. A role without a holder needs anybody who can still stand in (state/alarms/role-answers.ts). */
  #needed(current: Routed): Routing['needed'] {
    const { alarm, recipients, unstored } = current
    if (!alarm.ack.eachRole || alarm.closed !== null || unstored) return undefined
    const byRole = this.dutiesOf(current).map(({ holders }) => holders.filter((no) => recipients.has(no)))
    const isVacant = byRole.some((holders) => holders.length === 0)
    const standIns = isVacant ? [...recipients].filter((no) => !hasAnsweredForRole(alarm, no)) : []
    return new Set([...byRole.flat(), ...standIns])
  }

  /** A handed-back alarm rings the others until its deadline, as long as 1 of them can be rung. */
  #afterHandBack(
    { alarm, recipients }: Routed,
    { previous, isOverdue }: Circumstances,
    all: Routing,
  ): Routing {
    const spared = alarm.handedBack?.personNo
    if (spared === undefined || isOverdue || alarm.closed !== null || this.#o.presence.isIsolated) return all
    const others = [...recipients].filter((no) => no !== spared)
    if (!this.#reaches(others, alarm)) return all
    return previous?.spared === spared ? previous : { ...all, spared }
  }

  /** During an update, a device at a member with the previous release gives no receipts. */
  get #hasReceipts(): boolean {
    return coreSupports(this.#o.directory, 'alarmReceipts')
  }

  #hasSounded(alarm: Alarm): boolean {
    const { pager, browser } = this.#o.presence.receipts.of(receiptKey(alarm), alarm.id)
    return pager !== undefined || browser !== undefined
  }

  /** A fault may change faster than its receipts arrive, so the wait counts from the oldest revision without one. */
  #unconfirmed(
    alarm: Alarm,
    holderIds: readonly string[],
    known: Routing['unconfirmed'],
  ): Routing['unconfirmed'] {
    const { presence, clock } = this.#o
    const isReceived = (key: string) =>
      Object.values(presence.receipts.of(key, alarm.id)).some((ids) => holderIds.some((id) => ids.has(id)))
    const key = receiptKey(alarm)
    if (!this.#hasReceipts || isReceived(key)) return undefined
    const rest = known?.slice(known.findLastIndex((each) => isReceived(each.key)) + 1) ?? []
    if (rest.at(-1)?.key === key) return rest.length === known?.length ? known : rest
    return [
      ...rest.toSpliced(1, Math.max(0, rest.length - maxUnconfirmed)),
      { key, since: clock.monotonic() },
    ]
  }

  #reaches(people: Iterable<number>, { channelNo }: Alarm): boolean {
    const { directory, presence } = this.#o
    const channel = directory.channelsByNo.get(channelNo)
    const isReachable = (no: number) => {
      const id = directory.peopleByNo.get(no)?.id ?? ''
      // An isolated node still sounds the alarms that it has itself.
      const hearsThisNode = presence.isIsolated && presence.unreachableReason(id, channel) === 'no-quorum'
      return hearsThisNode || presence.reachOf(id, channel, true) !== null
    }
    const isAudible = this.#audible.get(people) ?? [...people].some(isReachable)
    this.#audible.set(people, isAudible)
    return isAudible
  }

  #byDuty(current: Routed, { previous, original, isOverdue }: Circumstances): Routing {
    const { directory, clock, remoteCore, presence } = this.#o
    const { alarm, recipients } = current
    if (!isWaiting(alarm)) return everyone
    if (alarm.help.length > 0) return previous?.fallback ? previous : fallback.help
    const channelId = directory.channelsByNo.get(alarm.channelNo)?.id ?? ''
    const silencedUntil = original?.silencedUntil ?? this.#silencedUntil(current, channelId)
    if (silencedUntil !== null)
      return previous?.silencedUntil === silencedUntil ? previous : { onDuty: null, silencedUntil }
    // An alarm never leaves people whom it has rung because nobody on duty answered.
    if (previous?.fallback) return previous
    // Nobody can acknowledge it here, and the people on duty may be connected to another node.
    if (current.unstored || this.#isStranded(alarm)) return fallback.outage
    if (alarm.ack.from === 'all' && !alarm.ack.eachRole) return fallback['for-everyone']
    if (isOverdue) return alarm.escalatedEarly ? fallback.escalated : fallback.overdue
    const isAsked = (no: number) => recipients.has(no) && no !== alarm.handedBack?.personNo
    const byRole = this.#rolesOf(current, channelId).map((role) => this.#dutyOf(role).holders.filter(isAsked))
    const holders = [...new Set(byRole.flat())]
    const awaited = alarm.ack.eachRole ? this.#weakest(byRole, alarm) : holders
    const { people = [], groups, channel } = current.data?.mentions ?? {}
    if (awaited.length === 0) return alarm.handedBack ? fallback['handed-back'] : fallback['nobody-on-duty']
    if (groups || channel) return fallback.mention
    const mentioned = people.flatMap((id) => directory.people.get(id)?.no ?? []).filter(isAsked)
    const onDuty = [...new Set([...holders, ...mentioned])]
    const same = previous?.onDuty?.join() === onDuty.join() ? previous : undefined
    const served = directory.channels.get(channelId)
    const holderIds = awaited.map((no) => directory.peopleByNo.get(no)?.id ?? '')
    const now = clock.monotonic()
    const unconfirmed = this.#unconfirmed(alarm, holderIds, same?.unconfirmed)
    const isReachable = holderIds.some((id) => presence.reachOf(id, served) !== null)
    if (now - (unconfirmed?.[0]?.since ?? now) >= reconnectMs)
      return isReachable ? fallback['not-received'] : fallback.unreachable
    const routing = { onDuty, silencedUntil, unconfirmed }
    const isSame = same !== undefined && same.unconfirmed === unconfirmed
    if (isReachable) return isSame && same.unreachableSince === undefined ? same : routing
    // The holder may be on the other side of the outage, which an earlier alarm has met before the site noticed it.
    const { isLive = true, since = null } = remoteCore?.state ?? {}
    if (alarm.seq === 0 && !isLive && (previous === undefined || alarm.at < (since ?? 0)))
      return fallback.outage
    // The holder may just have connected to another node, so a new alarm always waits for that report.
    const waitedMs = Math.min(
      reconnectMs - presence.lagMs,
      ...holderIds.map((id) => presence.unreachableForMs(id)),
    )
    const unreachableSince = same?.unreachableSince ?? now - waitedMs
    if (now - unreachableSince >= reconnectMs) return fallback.unreachable
    return isSame && same.unreachableSince !== undefined ? same : { ...routing, unreachableSince }
  }

  /** The holders of the role that is furthest from an answer. If each role must answer, that one decides the fallback. */
  #weakest(byRole: readonly number[][], alarm: Alarm): number[] {
    const { directory, presence } = this.#o
    const channel = directory.channelsByNo.get(alarm.channelNo)
    const received = Object.values(presence.receipts.of(receiptKey(alarm), alarm.id))
    const lacks = (has: (id: string) => boolean) => (holders: number[]) =>
      !holders.some((no) => has(directory.peopleByNo.get(no)?.id ?? ''))
    return (
      byRole.find(lacks(() => true)) ??
      byRole.find(lacks((id) => presence.reachOf(id, channel) !== null)) ??
      byRole.find(lacks((id) => received.some((ids) => ids.has(id)))) ??
      byRole.flat()
    )
  }

  /** An alarm that has just arrived shows that the outage is over, although the node may not have noticed yet. */
  #isStranded(alarm: Alarm): boolean {
    const { presence, ages } = this.#o
    return presence.isIsolated && ages.ageMs(revisionId(alarm)) >= outageAfterMs
  }

  /** A delay is a silence of 1 alarm. */
  #silencedUntil({ alarm }: Routed, channelId: string): number | null {
    const { roster, clock } = this.#o
    let end = alarm.fault?.delayedUntil ?? 0
    for (const each of roster.silences(channelId))
      if (each.until > end && matches(each, subjectOf(alarm))) end = each.until
    return end > clock.now() ? end : null
  }

  #rolesOf({ alarm, data }: Routed, channelId: string): DutyRole[] {
    const { roster } = this.#o
    // The holder has already missed the copy that a repeat replaces.
    if (data?.escalates?.replaces) return []
    if (data?.escalates?.roles) return roster.roles(data.escalates.roles)
    const first = roster.ringFirst(channelId).filter(({ id }) => !alarm.fault?.roleAnswers?.[id])
    // An edge node receives an escalation before the message that names its roles.
    if (alarm.escalates !== null && data === undefined)
      return [...first, ...roster.roles().filter(({ channel }) => channel === channelId)]
    return first
  }

  #dutyOf(role: DutyRole): Duty {
    const { roster } = this.#o
    // The end is read first, so that the holders are never older than it.
    const duty = this.#duties.get(role) ?? {
      until: roster.upcoming(role)[0].until,
      holders: roster.holders([role]),
    }
    this.#duties.set(role, duty)
    return duty
  }
}
