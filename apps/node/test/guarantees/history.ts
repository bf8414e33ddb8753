/** Indexes a ledger by fault, person and time. */
import type { Entry, Ledger } from './ledger.ts'
import { intersect, overlaps, type Period, periodsOf, subtract } from './periods.ts'
import { ringsAgain } from './states.ts'

export type Press = Entry<'pressed'> & { display: Entry<'shown'> }

/** A text that needs its own acknowledgement, with the reports that are only counted. */
export interface Fault {
  sent: Entry<'sent'>
  repeats: Entry<'sent'>[]
  /** The preceding fault with the same key, or the text before the edit. */
  previous: Fault | undefined
  /** The end of its ringing and escalation. Unless it is retracted, its text must still ring once. */
  withdrawn: { at: number; by: 'superseded' | 'cleared' | 'cancelled' } | undefined
  /** The time of its all-clear; Infinity: it had none. */
  clearedAt: number
  /** A person has edited or cancelled the text, or it came and went during maintenance. */
  isRetracted: boolean
  /** A repeat crossed an acknowledgement, so it may or may not ring. */
  isInDoubt: boolean
  /** Displays of the whole text since it was sent. */
  displays: Entry<'shown'>[]
  /** Presses on those displays that were not refused. */
  presses: Press[]
}

const squeeze = (text: string): string => text.replace(/\s+/g, ' ').trim()

/** Only white space may differ. */
export const contains = (shown: string, text: string): boolean =>
  shown.includes(text) || squeeze(shown).includes(squeeze(text))

export const showsWhole = ({ text, expanded }: Entry<'shown'>, sent: Entry<'sent'>): boolean =>
  contains(text, sent.text) || (text.includes('…') && contains(expanded ?? '', sent.text))

export class History {
  readonly ledger: Ledger
  readonly end: number
  readonly faults: Fault[] = []
  readonly shown: Entry<'shown'>[]
  readonly presses: Press[]
  readonly devices
  readonly outages
  readonly alerts
  readonly members
  readonly finals
  /** By marker. */
  readonly audiences: Map<string, Entry<'audience'>[]>
  readonly wrongClock: Period[]
  readonly escalations: Entry<'escalated'>[]
  /** By channel; absent for a channel without escalation. */
  readonly targets: Map<string, readonly string[]>
  readonly #byMarker = new Map<string, Entry<'shown'>[]>()
  readonly #skewMs: number

  /** @param skewMs closer events may be stored in either order */
  constructor(ledger: Ledger, skewMs: number) {
    this.ledger = ledger
    this.#skewMs = skewMs
    this.end = ledger.now()
    this.shown = ledger.all('shown')
    const displays = new Map(this.shown.map((each) => [each.id, each]))
    this.presses = ledger.all('pressed').map((press) => {
      const display = displays.get(press.shown)
      if (!display?.hasButton) throw new Error(`The ledger has no display ${press.shown} with a button.`)
      return { ...press, display }
    })
    this.devices = timelines(
      ledger.all('device'),
      (each) => [each.device, each.place],
      (each) => each.isConnected,
    ).map((each) => ({ ...each, expected: expectedPeriods(each, ledger.all('pause')) }))
    this.outages = timelines(
      ledger.all('outage'),
      (each) => [each.name],
      (each) => each.isDown,
    )
    this.alerts = timelines(
      ledger.all('alert'),
      (each) => [each.code],
      (each) => each.isActive,
    )
    this.members = timelines(
      ledger.all('member'),
      (each) => [each.person, each.channel],
      (each) => each.isActive,
    )
    this.audiences = Map.groupBy(ledger.all('audience'), ({ marker }) => marker)
    this.wrongClock = periodsOf(ledger.all('clock'), ({ isWrong }) => isWrong)
    this.finals = Map.groupBy(ledger.all('final'), ({ message }) => message)
    this.escalations = [...ledger.all('escalated'), ...this.shown.filter(({ kind }) => kind === 'escalation')]
    this.targets = new Map(ledger.all('policy').map(({ channel, targets = [] }) => [channel, targets]))
    for (const press of this.presses)
      if (press.told === 'accepted' && this.#hasLostAccess(press)) press.told = 'unknown'
    this.#findFaults()
  }

  /** Access that ends while an answer is queued at a site ends for that answer too, so the alarm may ring again. */
  #hasLostAccess({ at, display }: Press): boolean {
    const place = this.placeOf(display)
    const outage =
      place && this.separated(undefined, place).find(({ start, end }) => start <= at && at <= end)
    if (!outage) return false
    return this.members.some(
      ({ person, periods }) =>
        person === display.person && periods.some(({ end }) => outage.start <= end && end < outage.end),
    )
  }

  /** A fault with a key rings again when its taker leaves its channel, or that of an escalation. Infinity: they never do. */
  ownedUntil({ at, display }: Press, { key, channel: own }: Entry<'sent'>): number {
    if (key === undefined) return Infinity
    const channels = [own, ...(this.targets.get(own) ?? [])]
    const ends = this.members
      .filter(({ person, channel }) => person === display.person && channels.includes(channel))
      .flatMap(({ periods }) => periods.map(({ end }) => end))
    return Math.min(...ends.filter((end) => end >= at))
  }

  placeOf(display: Entry<'shown'>): string | undefined {
    return this.devices.find(({ device }) => device === display.device)?.place
  }

  /** Displays with the message's marker, whole or not. */
  mentioning({ marker }: Entry<'sent'>): Entry<'shown'>[] {
    const found = this.#byMarker.get(marker) ?? this.shown.filter(({ text }) => text.includes(marker))
    this.#byMarker.set(marker, found)
    return found
  }

  /** The periods in which a message could not travel between 2 places. */
  separated(a: string | undefined, b: string | undefined): Period[] {
    return this.outages
      .filter(({ place }) => place === undefined || (a !== b && (place === a || place === b)))
      .flatMap(({ periods }) => periods)
  }

  /** An "anyone" alarm follows the channel's members. An "everyone" alarm has those of its first message. */
  recipients(fault: Fault): { person: string; periods: Period[] }[] {
    const { sent } = fault
    let first = fault
    while (first.previous?.withdrawn?.by === 'superseded') first = first.previous
    return this.members
      .filter(({ person, channel }) => channel === sent.channel && person !== sent.sender)
      .map(({ person, periods }) => ({
        person,
        periods: sent.from === 'any' ? periods : periods.filter(({ start }) => start <= first.sent.at),
      }))
  }

  /** For each device of a recipient, the periods before `end` in which the fault could have rung it. */
  opportunities(fault: Fault, end: number): { device: string; person: string; periods: Period[] }[] {
    const { at: start, place: origin } = fault.sent
    return this.recipients(fault).flatMap((recipient) =>
      this.devices
        .filter(({ person }) => person === recipient.person)
        .map(({ device, person, place, expected }) => ({
          device,
          person,
          periods: subtract(
            intersect(intersect(expected, this.#knownAt(place, recipient.periods)), [{ start, end }]),
            this.separated(origin, place),
          ),
        })),
    )
  }

  /** A site learns of a new member only when its link is up. */
  #knownAt(place: string | undefined, memberships: readonly Period[]): Period[] {
    return memberships.flatMap((period) =>
      subtract([period], this.separated(undefined, place))
        .slice(0, 1)
        .map(({ start }) => ({ start, end: period.end })),
    )
  }

  #findFaults(): void {
    const { ledger } = this
    const conditions = new Map<string, string>()
    const current = new Map<string | undefined, Fault>()
    const keyOf = (each: Entry<'sent' | 'cleared'>) => JSON.stringify([each.sender, each.channel, each.key])
    const events = [...ledger.all('sent'), ...ledger.all('cleared'), ...ledger.all('cancelled')]
    for (const event of events.sort((a, b) => a.at - b.at)) {
      if (!('text' in event)) {
        const fault = current.get('message' in event ? conditions.get(event.message) : keyOf(event))
        if (fault && 'message' in event) withdraw(fault, event.at, 'cancelled')
        else if (fault) this.#clear(fault, event.at)
        continue
      }
      const condition =
        conditions.get(event.edits ?? '') ?? (event.key === undefined ? event.id : keyOf(event))
      conditions.set(event.id, condition)
      const previous = current.get(condition)
      if (previous && event.edits === undefined && this.#isCounted(event, previous)) {
        previous.repeats.push(event)
        continue
      }
      if (previous) withdraw(previous, event.at, 'superseded')
      if (previous && event.edits !== undefined) previous.isRetracted = true
      const fault = this.#newFault(event, previous)
      current.set(condition, fault)
      this.faults.push(fault)
    }
  }

  #newFault(sent: Entry<'sent'>, previous: Fault | undefined): Fault {
    const displays = this.mentioning(sent).filter((each) => each.at >= sent.at && showsWhole(each, sent))
    const own = new Set(displays)
    // A fault that returns before anybody has acknowledged it is the same alarm, so its earlier buttons may still count.
    const isReturn = previous?.withdrawn?.by === 'cleared' && previous.sent.text === sent.text
    const late =
      isReturn && previous.presses.every(({ at }) => at >= sent.at - this.#skewMs) ? previous.presses : []
    const presses = this.presses.flatMap((press): Press[] => {
      if (press.told === 'refused') return []
      if (own.has(press.display)) return [press]
      return late.some(({ shown }) => shown === press.shown) ? [{ ...press, told: 'unknown' }] : []
    })
    const state = { withdrawn: undefined, clearedAt: Infinity, isRetracted: false, isInDoubt: false }
    return { sent, repeats: [], previous, displays, presses, ...state }
  }

  #clear(fault: Fault, at: number): void {
    const audience = this.audiences
      .get(fault.sent.marker)
      ?.findLast((each) => each.at + (each.afterMs ?? 0) <= at)
    fault.clearedAt = Math.min(fault.clearedAt, at)
    fault.isRetracted ||= audience?.isSilence === true
    if (!fault.sent.isLatching || fault.isRetracted) withdraw(fault, at, 'cleared')
  }

  /** Applies the table twice: with the earliest acknowledgement that the report's node may know, and with the one that it must know. */
  #isCounted(next: Entry<'sent'>, fault: Fault): boolean {
    const { sent, withdrawn, clearedAt, presses, repeats, isInDoubt } = fault
    const isKnown = ({ at, told, display }: Press) =>
      told === 'accepted' &&
      at + this.#skewMs <= next.at &&
      // An older button may belong to the alarm that a repeat has replaced.
      (!isInDoubt || display.at > (repeats.at(-1)?.at ?? 0)) &&
      !overlaps(this.separated(this.placeOf(display), next.place), at - this.#skewMs, next.at)
    // An outage delays the report, or the acknowledgement that is pressed after it.
    const outages = this.outages.flatMap(({ periods }) => periods)
    const storedAt =
      outages.find(({ start, end }) => start <= next.at + this.#skewMs && next.at <= end)?.end ?? next.at
    const mayPrecede = presses.some(({ at }) => at <= storedAt + this.#skewMs)
    const cancelledAt = withdrawn?.by === 'cancelled' ? withdrawn.at : Infinity
    const rings = (takenAt = Infinity) => ringsAgain(next, sent, { takenAt, clearedAt, cancelledAt })
    if (rings(presses.find(isKnown)?.at)) return false
    fault.isInDoubt ||= mayPrecede && rings(Math.min(presses[0]?.at ?? Infinity, next.at))
    return true
  }
}

/** A cancellation also retracts the earlier texts that the alarm shows. */
function withdraw(fault: Fault, at: number, by: NonNullable<Fault['withdrawn']>['by']): void {
  fault.withdrawn ??= { at, by }
  if (by !== 'cancelled') return
  for (let each: Fault | undefined = fault; each; each = each.previous) each.isRetracted = true
}

/** The periods in which a device has to ring: while it is connected, or always but in its pauses if it must fail over. */
function expectedPeriods(
  { device, periods }: { device: string; periods: Period[] },
  pauses: Entry<'pause'>[],
): Period[] {
  const own = pauses.filter((each) => each.device === device)
  if (own.length === 0) return periods
  return subtract(
    periods.slice(0, 1).map(({ start }) => ({ start, end: Infinity })),
    own.map(({ at, lengthMs }) => ({ start: at, end: at + lengthMs })),
  )
}

/** For each subject, its first record and the periods in which it was on. */
function timelines<T extends { at: number }>(
  changes: T[],
  subject: (change: T) => unknown[],
  isOn: (change: T) => boolean,
): (T & { periods: Period[] })[] {
  return [...Map.groupBy(changes, (each) => JSON.stringify(subject(each))).values()].flatMap((all) =>
    all.slice(0, 1).map((first) => ({ ...first, periods: periodsOf(all, isOn) })),
  )
}
