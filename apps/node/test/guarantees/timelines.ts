/** Compares the rings that devices have shown with those that the alarms' timelines state, in both directions. */
import type { Api } from '@holdfast/api/client/api'
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { Entry, Ledger } from './ledger.ts'

type Retry = <T>(request: () => Promise<T>) => Promise<T>

async function* alarmsOf(api: Api, retry: Retry) {
  const channels = new Set<string>()
  for (let offset = 0, isMore = true; isMore;) {
    const { alarms } = await retry(() => api.alarms.list.query({ state: 'all', offset }))
    for (const { channel } of alarms) channels.add(channel)
    offset += alarms.length
    isMore = alarms.length > 0
  }
  for (const channel of channels)
    for (let after = 0; ;) {
      const { entries } = await retry(() => api.messages.page.query({ channel, after, limit: 100 }))
      if (entries.length === 0) break
      const seqs = entries.map(({ seq }) => seq)
      const { alarms } = await retry(() => api.alarms.list.query({ channel, seqs }))
      for (const { forSeq, ...alarm } of alarms)
        yield { alarm, message: entries.find(({ seq }) => seq === forSeq) as (typeof entries)[number] }
      after = Math.max(...seqs)
    }
}

/** Copies the timelines' rings into the ledger. @param readers together, they may see every event */
export async function recordTimelines(
  ledger: Ledger,
  readers: readonly Api[],
  { offsetMs = Date.now() - ledger.now(), retry = ((request) => request()) as Retry } = {},
): Promise<void> {
  const sent = ledger.all('sent')
  const markersOf = new Map<string, string[]>()
  const recorded = new Set<string>()
  for (const api of readers) {
    const read = new Set<string>()
    for await (const { alarm, message } of alarmsOf(api, retry)) {
      if (message.data?.escalates) continue
      const id = alarmId(alarm)
      // An edit has replaced the earlier text of its message.
      const own = sent.filter(
        (each) => message.body.includes(each.marker) || (each.edits ?? each.id) === message.id,
      )
      const markers = markersOf.get(id) ?? []
      markersOf.set(id, markers)
      for (const { marker } of own) if (!markers.includes(marker)) markers.push(marker)
      if (read.has(id)) continue
      read.add(id)
      const { events, people } = await retry(() =>
        api.alarms.timeline.query({ channel: alarm.channel, seq: alarm.seq }),
      )
      for (const { event, at, lastAt = at, times = 1, device, people: indexes, ...details } of events)
        for (const index of event === 'sent' && device !== 'terminal' ? indexes : []) {
          const ring = { alarm: id, person: people[index]!.name, isPager: device === 'pager', times }
          const key = JSON.stringify([ring, at, details])
          if (!recorded.has(key))
            ledger.record('recorded', { ...ring, markers, lengthMs: lastAt - at }, at - offsetMs)
          recorded.add(key)
        }
    }
  }
}

export interface Tolerances {
  /** Between a node's write and the device's display. */
  delayMs: number
  /** A node may write to a connection for this long after it has failed. */
  deadConnectionMs: number
  /** A killed node loses the rings that it has not stored. */
  crashMs: number
  /** When the reading of the timelines began. An open roll call rings on. */
  readAt?: number
}

const within = (at: number, from: number, until: number): boolean => from <= at && at <= until
const isPager = ({ device }: { device: string }): boolean => device.includes('pager')

/** The title of the urgent message that tells a target of a correction or cancellation. It is no alarm, so it has no timeline. */
const updateTitle = /^(Tap to read all: )?Holdfast alarms\b/

type Recorded = Entry<'recorded'>
type Display = Entry<'shown'>

class Comparison {
  matched = 0
  readonly differences: string[] = []
  readonly #ledger: Ledger
  readonly #tolerances: Tolerances
  /** By marker. The alarms of 1 fault show each other's texts, when it returns before its acknowledgement. */
  readonly #faults = new Map<string, string>()
  /** By fault, its first report. A monitor's alert can join an alarm that has rung before. */
  readonly #sentAt = new Map<string, number>()
  /** The markers that were sent while a clock was wrong. A timeline has the time of its node's clock. */
  readonly #untimed: Set<string>

  constructor(ledger: Ledger, tolerances: Tolerances) {
    const [sent, clocks] = [ledger.all('sent'), ledger.all('clock')]
    this.#ledger = ledger
    this.#tolerances = tolerances
    for (const { marker, sender, channel, key, edits, at } of sent) {
      const original = sent.find(({ id }) => id === edits)?.marker ?? marker
      const fault = key ? `${sender} ${channel} ${key}` : original
      this.#faults.set(marker, fault)
      this.#sentAt.getOrInsert(fault, at)
    }
    this.#untimed = new Set(
      sent.flatMap(({ at, marker }) => (clocks.findLast((each) => each.at <= at)?.isWrong ? marker : [])),
    )
  }

  compare(device: string, shown: Display[], stated: Recorded[], changes: Entry<'device'>[]): void {
    const { delayMs, deadConnectionMs, readAt = Infinity } = this.#tolerances
    /** A device notices a dead connection only after a time without any data. */
    const wasDead = (from: number) =>
      changes.some(
        ({ isConnected, at }) =>
          !isConnected &&
          within(at, from, from + deadConnectionMs) &&
          !shown.some((each) => within(each.at, from, at)),
      )
    const wasCut = (from: number, until = from) =>
      changes.some(
        ({ isConnected, at }) => !isConnected && at - delayMs <= until && from <= at + deadConnectionMs,
      )
    const displays = new Map<string, Display[]>()
    for (const display of shown)
      for (const fault of this.#faultsIn(display))
        displays.set(fault, [...(displays.get(fault) ?? []), display])
    for (const fault of new Set(this.#faults.values())) {
      const own = displays.get(fault) ?? []
      const sentAt = this.#sentAt.get(fault) ?? 0
      const ownRings = stated.filter(({ markers }) =>
        markers.some((marker) => this.#faults.get(marker) === fault),
      )
      const differ = (text: string) => this.differences.push(`${device}, ${fault}: ${text}`)
      const rung = own.filter(({ rings }) => rings)
      for (const display of rung.filter(({ at }) => at < readAt))
        if (ownRings.some((ring) => this.#covers(ring, display))) this.matched += 1
        // A tab sounds again by itself, so a lost record of its first display is never made up.
        else if (!this.#crashed((isPager(display) ? display : (own[0] ?? display)).at, display.at))
          differ(`it rang at ${display.at}, which no timeline states`)
      for (const ring of ownRings)
        for (const at of new Set([ring.at, ring.at + ring.lengthMs]))
          if (
            at >= sentAt &&
            !own.some((display) => this.#shows(display, ring, at)) &&
            !wasCut(at) &&
            !wasDead(at)
          )
            differ(`a timeline states a ring at ${at}, which it did not show`)
      const [from = 0, until = 0] = [rung[0]?.at, rung.at(-1)?.at]
      // A group may show an alarm together with its escalation, or with another alarm of its fault.
      const isCountable =
        until < readAt &&
        ownRings.every(({ at }) => at >= sentAt) &&
        new Set(ownRings.map(({ alarm }) => alarm)).size === 1 &&
        own.every((each) => isPager(each) && each.kind !== 'escalation')
      const times = ownRings.reduce((sum, ring) => sum + ring.times, 0)
      // A timeline counts the rings of 1 millisecond once, which only a simulated clock produces.
      const count = new Set(rung.map(({ at }) => at)).size
      if (isCountable && times !== count && !wasCut(from, Infinity) && !this.#crashed(from, until))
        differ(`it rang ${count} times, but its timeline states ${times}`)
    }
  }

  #faultsIn({ text }: Display): Set<string> {
    return new Set([...this.#faults].flatMap(([marker, fault]) => (text.includes(marker) ? fault : [])))
  }

  #covers(ring: Recorded, { at }: Display): boolean {
    const { delayMs } = this.#tolerances
    // A tab sounds for all its alarms at once, also without a frame.
    const until = ring.isPager ? ring.at + ring.lengthMs + delayMs : Infinity
    return this.#isUntimed(ring) || within(at, ring.at - delayMs, until)
  }

  /** A tab shows an alarm once, and keeps it. */
  #shows(display: Display, ring: Recorded, at: number): boolean {
    const { delayMs } = this.#tolerances
    if (ring.isPager && !display.rings) return false
    return this.#isUntimed(ring) || within(display.at, ring.isPager ? at - delayMs : -Infinity, at + delayMs)
  }

  #isUntimed({ markers }: Recorded): boolean {
    return markers.some((marker) => this.#untimed.has(marker))
  }

  #crashed(from: number, until: number): boolean {
    const { delayMs, crashMs } = this.#tolerances
    return this.#ledger
      .all('outage')
      .some(({ isDown, isCrash, at }) => isDown && isCrash && within(at, from - delayMs, until + crashMs))
  }
}

/** @returns the differences, and the number of rings that were found in a timeline */
export function compareTimelines(
  ledger: Ledger,
  tolerances: Tolerances,
): Pick<Comparison, 'matched' | 'differences'> {
  const deviceOf = (person: string, pager: boolean) => `${person}'s ${pager ? 'pager' : 'browser'}`
  const byDevice = <T extends { person: string; device: string }>(all: T[]) =>
    Map.groupBy(all, (each) => deviceOf(each.person, isPager(each)))
  const displays = byDevice(
    ledger
      .all('shown')
      .filter(({ text }) => !text.includes('You are on duty as'))
      .filter(({ text }) => !updateTitle.test(text)),
  )
  const rings = Map.groupBy(ledger.all('recorded'), (each) => deviceOf(each.person, each.isPager))
  const comparison = new Comparison(ledger, tolerances)
  for (const [device, changes] of byDevice(ledger.all('device')))
    comparison.compare(device, displays.get(device) ?? [], rings.get(device) ?? [], changes)
  return comparison
}
