/** Checks a ledger against guarantees 1 to 6. It imports nothing from the product, so it cannot share a mistake with the rules. */
import { checkAudiences } from './audiences.ts'
import { contains, type Fault, History, showsWhole } from './history.ts'
import type { Entry, Ledger } from './ledger.ts'
import { needlessRings } from './needless.ts'
import { intersect, lastedAt, overlaps, type Period, subtract } from './periods.ts'
import { rank } from './states.ts'
import { couldRing, isEscalated, outcomeOf, type Tally, tallyOf } from './tally.ts'

/** Guarantee 5 states this limit. */
const alertWithinMs = 120_000

export interface CheckOptions {
  /** The allowed delay of a ring or an escalation, once nothing prevents it. */
  graceMs: number
  /** Presses that are closer than this may be stored in either order. */
  skewMs: number
}

/** Each rule and its guarantee. */
const guarantees = {
  'text-altered': 1,
  'priority-lowered': 1,
  missed: 2,
  'text-hidden': 2,
  'closed-without-cause': 2,
  'acknowledged-unseen': 3,
  'wrong-taker': 3,
  'recipient-not-rung': 4,
  'audience-not-rung': 4,
  'silent-without-quorum': 4,
  'rung-on-standby': 4,
  'needless-ring': 4,
  'button-refused': 4,
  'not-escalated': 4,
  'help-ignored': 4,
  'nobody-told': 4,
  'alarm-lost': 5,
  'acknowledgement-lost': 5,
  'silent-outage': 5,
  'falsely-reachable': 5,
  'no-failover': 6,
} as const
export type Rule = keyof typeof guarantees

export interface Breach {
  guarantee: (typeof guarantees)[Rule]
  rule: Rule
  /** The `id` of the message, or the name of the outage or person. */
  subject: string
  detail: string
}

type Findings = Generator<[Rule, detail: string]>

/** Reports each needless ring, and each other rule at most once per fault. The history ends at the ledger's current time. */
export function check(
  ledger: Ledger,
  { graceMs = 30_000, skewMs = 2000 }: Partial<CheckOptions> = {},
): { tally: Tally; breaches: Breach[] } {
  const history = new History(ledger, skewMs)
  const breaches: Breach[] = []
  const report = (rule: Rule, subject: string, detail: string) =>
    breaches.push({ guarantee: guarantees[rule], rule, subject, detail })
  for (const fault of history.faults) {
    const findings = [content, delivery, withoutQuorum, deadline, help, finalState].flatMap((rules) => [
      ...rules(fault, history, { graceMs, skewMs }),
    ])
    for (const [rule, detail] of new Map(findings.reverse()))
      report(rule, fault.sent.id, `${fault.sent.marker}: ${detail}`)
  }
  for (const { rule, marker, detail } of checkAudiences(history, { graceMs, skewMs }))
    report(rule, marker, detail)
  for (const { ring, fault, cause } of needlessRings(history, graceMs))
    report(
      'needless-ring',
      fault.sent.id,
      `${fault.sent.marker}: ${ring.device} rang at ${ring.at}, although ${cause}`,
    )
  for (const { name, alert, periods } of history.outages) {
    if (alert === undefined) continue
    const raised = history.alerts.filter(({ code }) => code.startsWith(alert)).flatMap((each) => each.periods)
    for (const { start, end } of periods)
      if (
        Math.min(end, history.end) - start > alertWithinMs &&
        !overlaps(raised, start, start + alertWithinMs)
      )
        report('silent-outage', name, `no alert ${alert} for the outage at ${start}`)
  }
  for (const { person, at } of ledger.all('reachable'))
    if (
      !history.devices.some(
        (each) => each.person === person && overlaps(each.periods, at - alertWithinMs, at),
      )
    )
      report('falsely-reachable', person, `no device was connected in the 2 minutes before ${at}`)
  for (const pause of ledger.all('pause'))
    if (!hasFailedOver(pause, history, graceMs))
      report(
        'no-failover',
        pause.device,
        `showed no new alarm in time after the ${pause.name} at ${pause.at}`,
      )
  return { tally: tallyOf(history, graceMs), breaches }
}

/**
 * A device that owes an answer to an alarm sent during its pause must show a new alarm in time. A ring alone proves nothing,
 * because a disconnected screen still sounds its old alarms.
 */
function hasFailedOver({ device, at, lengthMs }: Entry<'pause'>, history: History, graceMs: number): boolean {
  const due = at + lengthMs + graceMs
  const newer = history.faults.filter(({ sent }) => sent.at >= at)
  const isOwed = newer.some(
    (fault) =>
      fault.sent.at <= at + lengthMs &&
      (fault.sent.from === 'all' || !fault.presses.some((press) => press.at <= due)) &&
      history
        .opportunities(fault, endOf(fault, history))
        .some((each) => each.device === device && overlaps(each.periods, due, due)),
  )
  return (
    !isOwed || newer.some(({ displays }) => displays.some((each) => each.device === device && each.at <= due))
  )
}

const endOf = ({ withdrawn }: Fault, history: History): number => withdrawn?.at ?? history.end

function* content(fault: Fault, history: History): Findings {
  const { sent } = fault
  for (const display of history.mentioning(sent))
    if (!showsWhole(display, sent) && (display.hasButton || !display.text.includes('…')))
      yield ['text-altered', `${display.device} showed "${display.text}"`]
  const rings = fault.displays.filter(({ rings, at }) => rings && at < endOf(fault, history))
  // A device may still show the same text with the terms of the previous message.
  const candidates = fault.previous?.sent.text === sent.text ? [] : rings
  for (const { priority, device, at } of candidates)
    if (priority !== undefined && rank[priority] < rank[sent.priority])
      yield ['priority-lowered', `${device} rang as ${priority} at ${at}`]
}

function* delivery(fault: Fault, history: History, { graceMs }: CheckOptions): Findings {
  const { sent, presses } = fault
  const opportunities = history.opportunities(fault, endOf(fault, history))
  const owedUntil = fault.isRetracted ? endOf(fault, history) : history.end
  if (couldRing(fault, history, owedUntil, graceMs) && outcomeOf(fault, history, graceMs) === 'missed')
    yield ['missed', 'its whole text rang nobody']
  for (const { device, person, periods } of opportunities) {
    const due = lastedAt(periods, graceMs)
    const isAnswered = presses.some(
      ({ at, display }) =>
        at <= due && (sent.from === 'any' || display.person === person || display.kind === 'escalation'),
    )
    if (due === Infinity || isAnswered) continue
    // Any ring will do here, because a storm's rings are grouped.
    if (
      !history.shown.some(
        (each) => each.device === device && each.rings && each.at >= sent.at && each.at <= due,
      )
    )
      yield ['recipient-not-rung', `${device} was silent from ${sent.at} to ${due}`]
  }
  const outages = history.outages.flatMap(({ periods }) => periods)
  for (const { told, display, at } of history.presses) {
    if (told !== 'refused' || !fault.displays.includes(display) || presses.some((each) => each.at <= at))
      continue
    const isEntitled = opportunities.some(
      ({ person, periods }) =>
        person === display.person &&
        periods.some(({ start, end }) => start <= display.at && at + graceMs < end),
    )
    const isAlone = history.faults.every((other) => other === fault || !other.displays.includes(display))
    if (isEntitled && isAlone && !overlaps(outages, display.at - graceMs, at))
      yield ['button-refused', `${display.person} could not acknowledge the current text at ${at}`]
  }
}

/** A node without a quorum must ring a person's alarm. Its pagers reconnect now and then, so their connected times add up. */
function* withoutQuorum(fault: Fault, history: History, { graceMs }: CheckOptions): Findings {
  const { sent, displays } = fault
  const outage = history.ledger.all('outage').findLast(({ at, survivor }) => survivor && at <= sent.at)
  if (!outage?.isDown || outage.survivor !== sent.node) return
  const periods = history.outages.find(({ name }) => name === outage.name)?.periods ?? []
  const end = Math.min(periods.find(({ end }) => end > sent.at)?.end ?? 0, endOf(fault, history))
  const isOwed = history.recipients(fault).some((recipient) =>
    history.devices.some(({ person, periods }) => {
      const connected = intersect(intersect(periods, recipient.periods), [{ start: sent.at, end }])
      return (
        person === recipient.person &&
        connected.reduce((sum, each) => sum + each.end - each.start, 0) > graceMs
      )
    }),
  )
  // A screen sounds once for all its alarms, and lists their texts.
  const hasRung = displays.some(
    (display) =>
      display.at <= end &&
      history.shown.some(
        ({ device, rings, at }) => device === display.device && rings && at >= display.at && at <= end,
      ),
  )
  if (isOwed && !hasRung)
    yield ['silent-without-quorum', `it rang nobody before the quorum returned at ${end}`]
}

/** An update or a return of an unanswered fault cannot postpone its deadline. */
function dueAt({ sent, previous }: Fault, history: History): number {
  const own = sent.at + sent.withinMs
  if (!previous?.withdrawn || previous.withdrawn.by === 'cancelled' || previous.presses.length > 0) return own
  if (overlaps(history.separated(sent.place, previous.sent.place), previous.sent.at, own)) return own
  return Math.max(sent.at, Math.min(own, dueAt(previous, history)))
}

/** Whether an escalation was posted in time, or an alert said truthfully that its steps reach nobody. */
function isEscalatedOrEmpty(fault: Fault, history: History, period: Period): boolean {
  const { channel } = fault.sent
  const hasTarget = history.members.some(
    (member) =>
      history.targets.get(channel)?.includes(member.channel) &&
      member.periods.some(({ start, end }) => start <= period.start && end >= period.end),
  )
  const isReported = history.alerts.some(
    (alert) =>
      alert.code.startsWith('escalation-empty') &&
      alert.channel === channel &&
      overlaps(alert.periods, period.start, period.end + alertWithinMs),
  )
  return isEscalated(fault, history, period) || (isReported && !hasTarget)
}

function* deadline(fault: Fault, history: History, { graceMs }: CheckOptions): Findings {
  const { sent, displays } = fault
  // Its audiences state the deadline, which maintenance postpones.
  if (history.audiences.has(sent.marker)) return
  const escalates = history.targets.has(sent.channel)
  // A node counts the deadline from the alarm's arrival, and not during its own downtime.
  const outages = history.separated(sent.place, undefined)
  const isDelayed = overlaps(outages, sent.at, sent.at + sent.withinMs)
  const deadlineMs = isDelayed ? sent.withinMs : dueAt(fault, history) - sent.at
  const due = lastedAt(
    subtract([{ start: sent.at, end: Infinity }], outages),
    deadlineMs + (escalates ? graceMs : alertWithinMs),
  )
  const isTaken = fault.presses.some(({ at, display }) => at <= due && display.kind === 'escalation')
  if (due >= endOf(fault, history) || isTaken || isAnswered(fault, history, due)) return
  if (escalates) {
    if (!isEscalatedOrEmpty(fault, history, { start: sent.at, end: due }))
      yield ['not-escalated', `unanswered, and its whole text was not escalated by ${due}`]
  } else if (
    !displays.some(({ at }) => at <= due) &&
    !history.alerts.some(
      ({ channel, periods }) => channel === sent.channel && overlaps(periods, sent.at, due),
    )
  )
    yield ['nobody-told', `no display, escalation or alert by ${due}`]
}

function* help(fault: Fault, history: History, { graceMs }: CheckOptions): Findings {
  const { sent, presses, previous } = fault
  // A request for help outlives a revision, so repeating it need not escalate again.
  if (!history.targets.has(sent.channel) || previous?.presses.some(({ answer }) => answer === 'help')) return
  const outages = history.outages.flatMap(({ periods }) => periods)
  for (const [person, own] of Map.groupBy(presses, ({ display }) => display.person)) {
    const start = own.find(({ answer, told }) => answer === 'help' && told === 'accepted')?.at ?? Infinity
    const end = lastedAt(subtract([{ start, end: Infinity }], outages), graceMs)
    const isWithdrawn = own.some(({ answer, at }) => answer === 'safe' && at > start && at <= end)
    if (end < endOf(fault, history) && !isWithdrawn && !isEscalatedOrEmpty(fault, history, { start, end }))
      yield ['help-ignored', `the request of ${person} at ${start} was not escalated`]
  }
}

/** Whether the people who were shown the text had given all the required answers by `time`. */
function isAnswered(fault: Fault, history: History, time: number): boolean {
  const presses = fault.presses.filter(({ at }) => at <= time)
  if (fault.sent.from === 'any') return presses.length > 0
  return history
    .recipients(fault)
    .filter(({ periods }) => periods.some(({ end }) => end > time))
    .every(({ person }) =>
      presses.some(({ display, answer }) => display.person === person && answer !== 'help'),
    )
}

function* finalState(fault: Fault, history: History, { skewMs }: CheckOptions): Findings {
  const { sent, repeats, withdrawn, presses } = fault
  for (const { id } of [sent, ...repeats])
    if (history.finals.get(id)?.some(({ state }) => state === 'absent'))
      yield ['alarm-lost', `${id} has no alarm`]
  if (withdrawn) return
  for (const { state, text, priority, takenBy, at, place = 'the core' } of history.finals.get(sent.id) ??
    []) {
    if (text !== undefined && ![sent, ...repeats].some((each) => contains(text, each.text)))
      yield ['text-hidden', `its alarm at ${place} reads "${text}"`]
    if (priority !== undefined && rank[priority] < rank[sent.priority])
      yield ['priority-lowered', `its alarm at ${place} is ${priority}`]
    if (state === 'cleared' || state === 'cancelled') yield ['closed-without-cause', `${state} at ${place}`]
    if (state === 'acknowledged' && !isAnswered(fault, history, at))
      yield ['acknowledged-unseen', `closed at ${place} without the required answers to this text`]
    if (sent.from === 'all') continue
    // The button may belong to another fault: in the same display, or with the same text.
    const first = presses.find(
      ({ told, display }) =>
        told === 'accepted' &&
        history.faults.every(
          (other) =>
            other === fault ||
            !other.displays.includes(display) ||
            (display.coversAll && other.sent.marker !== sent.marker),
        ),
    )
    if (first === undefined || history.ownedUntil(first, sent) < at) continue
    if (state === 'open')
      yield ['acknowledgement-lost', `open at ${place}, although ${first.display.person} took it`]
    else if (
      takenBy !== undefined &&
      !presses.some((each) => each.display.person === takenBy && each.at <= first.at + skewMs)
    )
      yield ['wrong-taker', `${place} names ${takenBy} instead of ${first.display.person}`]
  }
}
