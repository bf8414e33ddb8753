/** Finds the rings that the table of alarm states forbids. */
import type { Fault, History } from './history.ts'
import type { Entry } from './ledger.ts'
import { lastedAt, overlaps, subtract } from './periods.ts'

type Ring = Entry<'shown'>

export interface NeedlessRing {
  ring: Ring
  fault: Fault
  cause: string
}

/** A notification may show several texts. It is needless only if none of them is due. */
export function needlessRings(history: History, graceMs: number): NeedlessRing[] {
  /** For each ring, the latest fault with each of its texts. */
  const shownBy = new Map<Ring, Map<string, Fault>>()
  for (const fault of history.faults)
    for (const ring of fault.displays)
      if (ring.rings) shownBy.set(ring, (shownBy.get(ring) ?? new Map()).set(fault.sent.marker, fault))
  return [...shownBy].flatMap(([ring, byMarker]) => {
    const found = [...byMarker.values()].map((fault) => ({
      ring,
      fault,
      cause: causeOf(ring, fault, history, graceMs),
    }))
    return found.every((each): each is NeedlessRing => each.cause !== undefined) ? found.slice(0, 1) : []
  })
}

/** Undefined: the text may ring. */
function causeOf(ring: Ring, fault: Fault, history: History, graceMs: number): string | undefined {
  const { sent, presses, withdrawn, displays, isInDoubt } = fault
  // Audiences state their own rings, such as those of a fault that is not cleared in time.
  if (isInDoubt || sent.from === 'all' || history.audiences.has(sent.marker)) return undefined
  const place = history.placeOf(ring)
  /** Whether the ring's node has had the time to learn of an event. */
  const isAfter = (start: number, origin: string | undefined) => {
    const outages = [origin, sent.place].flatMap((each) => history.separated(each, place))
    return lastedAt(subtract([{ start, end: Infinity }], outages), graceMs) < ring.at
  }
  const isInTime = (at: number) => withdrawn?.by !== 'superseded' || at < withdrawn.at
  const taker = presses
    .filter((press) => ring.at < history.ownedUntil(press, sent))
    .find(
      ({ told, at, display }) => told === 'accepted' && isInTime(at) && isAfter(at, history.placeOf(display)),
    )
  // An answer at a site may not have reached the report that replaced the text.
  if (taker && (withdrawn?.by !== 'superseded' || ring.at < withdrawn.at))
    return `${taker.display.person} had taken it`
  if (withdrawn?.by === 'cancelled' && isAfter(withdrawn.at, sent.place)) return 'it was cancelled'
  const earlier = displays.filter((each) => each.rings && each.at < ring.at)
  const heard = earlier.find((each) => each.device === ring.device)
  if (withdrawn?.by === 'cleared' && heard && isAfter(Math.max(withdrawn.at, heard.at), sent.place))
    return 'it was cleared, and had rung'
  const first = earlier.findLast(({ device, kind }) => device === ring.device && kind === 'alarm')
  const isRepeat =
    first && ring.kind === 'alarm' && fault.repeats.some(({ at }) => first.at < at && at <= ring.at)
  return isRepeat && !wasInterrupted(first, ring, history)
    ? 'a repeat that is only counted rang as a new alarm'
    : undefined
}

/** A device receives an alarm again after a reconnection, a membership change, or an outage that delayed storing it. */
function wasInterrupted(first: Ring, { at, device, person }: Ring, history: History): boolean {
  const changes = [
    ...history.ledger.all('device').filter((each) => each.device === device),
    ...history.ledger.all('member').filter((each) => each.person === person),
  ]
  return (
    changes.some((each) => first.at <= each.at && each.at <= at) ||
    history.outages.some(({ periods }) => overlaps(periods, first.at, at))
  )
}
