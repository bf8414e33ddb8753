/** Compares the rings of a text with its expected audiences, in both directions. */
import { contains, type History } from './history.ts'
import type { Entry } from './ledger.ts'
import { intersect, lastedAt, overlaps, type Period, subtract } from './periods.ts'

export interface AudienceFinding {
  rule: 'audience-not-rung' | 'rung-on-standby'
  marker: string
  detail: string
}

/** A ring may be in flight when its audience changes. */
const inFlightMs = 10_000

/** A node may ring the whole channel once it could doubt its clock, or that the audience can be rung. */
function mayFallBack(audience: Entry<'audience'>, history: History, period: Period): boolean {
  const doubts = history.devices
    .filter(({ person }) => audience.people.includes(person))
    .flatMap(({ place, periods }) => [
      ...subtract([period], periods),
      ...history.separated(audience.place, place),
    ])
  return overlaps([...doubts, ...history.wrongClock], period.start, period.end)
}

/** `phases` are the audiences of 1 text, in order. */
function* findingsOf(
  phases: Entry<'audience'>[],
  history: History,
  { graceMs, skewMs }: { graceMs: number; skewMs: number },
): Generator<AudienceFinding> {
  const [first] = phases
  if (first === undefined) return
  const { marker, text, place: origin, isMention } = first
  const rings = history.shown.filter((each) => (each.rings || isMention) && contains(each.text, text))
  const startOf = (index: number) => (phases[index]?.at ?? history.end) + (phases[index]?.afterMs ?? 0)

  for (const [index, { people, cause, at, afterMs = 0, isSilence, place: changedAt }] of phases.entries()) {
    const [start, end] = [startOf(index), startOf(index + 1)]
    const previous = phases[index - 1]?.people ?? []
    for (const { device, person, place, expected } of history.devices) {
      // The notice of a new duty lists the taken faults, but is none of their rings. A mention may be grouped with such a notice.
      const own = rings.filter(
        (each) => each.device === device && (isMention || !each.text.includes('You are on duty as')),
      )
      const outages = [origin, changedAt, undefined].flatMap((from) => history.separated(from, place))
      if (people.includes(person)) {
        const due = lastedAt(subtract(intersect(expected, [{ start: at, end }]), outages), afterMs + graceMs)
        // A device that is already ringing need not start again. A wrong ring is reported in its own phase.
        const since = index > 0 && previous.length === 0 ? start - skewMs : first.at
        if (due < Infinity && !own.some((each) => each.at >= since && each.at <= due))
          yield { rule: 'audience-not-rung', marker, detail: `${cause}: ${device} was silent until ${due}` }
        continue
      }
      const quietFrom = start + (previous.includes(person) ? inFlightMs : 0)
      const ring = own.find((each) => each.at >= quietFrom && each.at < end - skewMs)
      if (ring === undefined) continue
      const period = { start: first.at - inFlightMs, end: ring.at }
      // A node without a quorum rings for every alarm that it cannot store.
      const isExcused = isSilence
        ? overlaps(history.separated(origin, origin), first.at, first.at + skewMs)
        : overlaps(history.separated(origin, place), period.start, period.end) ||
          phases.slice(0, index + 1).some((each) => mayFallBack(each, history, period))
      if (!isExcused)
        yield { rule: 'rung-on-standby', marker, detail: `${cause}: ${device} rang at ${ring.at}` }
    }
  }
}

export const checkAudiences = (
  history: History,
  options: { graceMs: number; skewMs: number },
): AudienceFinding[] =>
  [...history.audiences.values()].flatMap((phases) => [...findingsOf(phases, history, options)])
