/** Rings pagers for the equipment alarms that wait in a spool, and removes these notifications once the alarms are stored. */
import type { UnstoredAlarm } from '@holdfast/api/contract/alarm-state'
import type { Clock } from '../../../../platform/clock.ts'
import type { UnstoredAlarms } from '../../runtime/unstored-alarms.ts'
import type { Pager, PagerAnswer } from '../pager-registry.ts'
import { encodeClaim } from './ack-token.ts'
import { sentAt } from './event-ids.ts'
import type { EventWriter } from './event-writer.ts'
import type { Items } from './items.ts'
import { alarmNotification, groupAlarms, type Notification } from './notifications.ts'
import { overflowNotification } from './overflow.ts'

const unstoredTrayLimits = {
  visible: 3,
  /** The least time between 2 rings. */
  ringMs: 5000,
  reminderMs: 60_000,
  /** The app handles events concurrently, so a sequence ID is not reused directly after its clear. */
  clearPauseMs: 250,
} as const

/** The app is silent when a visible notification is updated, so rings alternate between 2 sets of sequence IDs. */
const slotOf = (set: number, n: number) => `unstored-${set}-${n}`
/** If the alarms do not fit, the last place lists the rest. */
const overflowPlace = unstoredTrayLimits.visible - 1

type Writer = Pick<EventWriter, 'say' | 'show' | 'clear'>
interface Stream {
  pager: Pick<Pager, 'deviceId' | 'personNo'>
  writer: Writer
}

/** Times are monotonic. */
interface Tray {
  set: number
  /** The alarms of each visible notification. */
  groups: UnstoredAlarm[][]
  /** The alarms in the overflow notification. */
  overflow: UnstoredAlarm[]
  /** By alarm ID. */
  rungAt: Map<string, number>
  ringFrom: number
  remindAt: number
}

export interface UnstoredTraysOptions {
  unstored: Pick<UnstoredAlarms, 'isEmpty' | 'forPagersOf' | 'omittedForPagersOf' | 'listedAt'>
  items: Pick<Items, 'unstored'>
  clock: Pick<Clock, 'now' | 'monotonic'>
  /** No cluster member is unreachable. */
  hearsAll: () => boolean
}

/** The claim of a Silence button has no channel. */
export const isSilenceRequest = ({ channel }: PagerAnswer): boolean => channel === ''

export class UnstoredTrays {
  readonly #o: UnstoredTraysOptions
  #trays = new WeakMap<Writer, Tray>()
  /** Alarm IDs by device. */
  readonly #silenced = new Map<string, Set<string>>()
  #isIdle = true
  /** Phones that may show the alarms of an unreachable member; null: there are none. */
  #uncleared: WeakSet<Writer> | null = null

  constructor(options: UnstoredTraysOptions) {
    this.#o = options
  }

  /**
   * Clears the notifications that any node may have left. `update` sends the current ones again. While a member is unreachable,
   * they stay, because they may be the only trace of the alarms in its spool.
   */
  resumed(writer: Writer): void {
    if (this.#isIdle && !this.#o.hearsAll()) this.#uncleared = (this.#uncleared ?? new WeakSet()).add(writer)
    else this.#clear(writer)
  }

  #clear(writer: Writer): void {
    for (const set of [0, 1])
      for (let n = 0; n < unstoredTrayLimits.visible; n++) writer.clear(slotOf(set, n))
    if (!this.#isIdle)
      this.#trayOf(writer).ringFrom = this.#o.clock.monotonic() + unstoredTrayLimits.clearPauseMs
  }

  /** A poll gets the alarms if 1 of them is newer than its cursor, or a reminder is due. */
  polled(stream: Stream, cursor: string | null): void {
    const { unstored, clock } = this.#o
    const alarms = this.#ringing(stream)
    const lastAt = cursor === null ? 0 : sentAt(cursor)
    const isDue = clock.now() - lastAt >= unstoredTrayLimits.reminderMs
    const newestFirst = alarms.toSorted((a, b) => b.at - a.at)
    if (isDue || alarms.some(({ id }) => (unstored.listedAt(id) ?? 0) > lastAt))
      this.#show(stream, 0, this.#group(stream.writer, newestFirst), alarms)
  }

  silence({ deviceId }: Stream['pager'], id: string): void {
    if (this.#o.unstored.listedAt(id) === undefined) return
    this.#silenced.set(deviceId, (this.#silenced.get(deviceId) ?? new Set<string>()).add(id))
  }

  update(streams: () => readonly Stream[]): void {
    const { isEmpty } = this.#o.unstored
    const wasIdle = this.#isIdle
    this.#isIdle = isEmpty
    if (this.#uncleared !== null && (!isEmpty || this.#o.hearsAll())) {
      for (const { writer } of streams()) if (this.#uncleared.has(writer)) this.#clear(writer)
      this.#uncleared = null
    }
    if (isEmpty && wasIdle) return
    for (const stream of streams()) this.#updateTray(stream)
    if (!isEmpty) return
    this.#silenced.clear()
    this.#trays = new WeakMap()
  }

  #updateTray(stream: Stream): void {
    const tray = this.#trayOf(stream.writer)
    const alarms = this.#ringing(stream)
    const now = this.#o.clock.monotonic()
    const isDue = alarms.some(({ id }) => now >= tray.remindAt || !tray.rungAt.has(id))
    if (isDue && now >= tray.ringFrom) this.#ring(stream, tray, alarms)
    else this.#prune(stream, tray, alarms)
  }

  /** Removes the alarms that were stored, cleared or silenced, without a sound. */
  #prune(stream: Stream, tray: Tray, alarms: readonly UnstoredAlarm[]): void {
    const { writer } = stream
    const ids = new Set(alarms.map(({ id }) => id))
    tray.groups = tray.groups.map((group, n) => {
      const rest = group.filter(({ id }) => ids.has(id))
      if (rest.length === group.length) return group
      if (rest.length === 0) writer.clear(slotOf(tray.set, n))
      else writer.show(slotOf(tray.set, n), { ...this.#notification(writer, rest, 0), priority: 2 })
      return rest
    })
    const overflow = tray.overflow.filter(({ id }) => ids.has(id))
    if (overflow.length < tray.overflow.length) this.#showOverflow(stream, tray.set, overflow)
    tray.overflow = overflow
  }

  /** Alarms that do not fit take turns, the unseen ones first. */
  #ring(stream: Stream, tray: Tray, alarms: readonly UnstoredAlarm[]): void {
    const { writer } = stream
    const now = this.#o.clock.monotonic()
    const rungAt = ({ id }: UnstoredAlarm) => tray.rungAt.get(id) ?? Number.MIN_SAFE_INTEGER
    for (const [n, group] of tray.groups.entries()) if (group.length > 0) writer.clear(slotOf(tray.set, n))
    if (tray.overflow.length > 0) writer.clear(slotOf(tray.set, overflowPlace))
    tray.set = 1 - tray.set
    tray.groups = this.#group(
      writer,
      alarms.toSorted((a, b) => rungAt(a) - rungAt(b)),
    )
    tray.overflow = this.#show(stream, tray.set, tray.groups, alarms)
    for (const id of tray.rungAt.keys())
      if (this.#o.unstored.listedAt(id) === undefined) tray.rungAt.delete(id)
    for (const { id } of tray.groups.flat()) tray.rungAt.set(id, now)
    tray.ringFrom = now + unstoredTrayLimits.ringMs
    tray.remindAt = now + unstoredTrayLimits.reminderMs
  }

  #group({ say }: Writer, alarms: readonly UnstoredAlarm[]): UnstoredAlarm[][] {
    const withItems = alarms.map((alarm) => ({ alarm, item: this.#o.items.unstored(alarm, say) }))
    const groups = groupAlarms(withItems, unstoredTrayLimits.visible).map((group) =>
      group.map(({ alarm }) => alarm),
    )
    return groups.flat().length < alarms.length ? groups.slice(0, overflowPlace) : groups
  }

  /** @returns the alarms that are in no group */
  #show(
    stream: Stream,
    set: number,
    groups: readonly UnstoredAlarm[][],
    all: readonly UnstoredAlarm[],
  ): UnstoredAlarm[] {
    const { writer, pager } = stream
    const omitted = this.#o.unstored.omittedForPagersOf(pager.personNo)
    const grouped = new Set(groups.flat())
    const overflow = all.filter((alarm) => !grouped.has(alarm))
    for (const [n, group] of groups.entries())
      writer.show(slotOf(set, n), this.#notification(writer, group, overflow.length + omitted))
    if (overflow.length > 0) this.#showOverflow(stream, set, overflow)
    return overflow
  }

  #showOverflow({ writer, pager }: Stream, set: number, alarms: readonly UnstoredAlarm[]): void {
    const { say } = writer
    const slot = slotOf(set, overflowPlace)
    if (alarms.length === 0) return void writer.clear(slot)
    const list = overflowNotification(
      say,
      alarms.map((alarm) => this.#o.items.unstored(alarm, say)),
      this.#o.unstored.omittedForPagersOf(pager.personNo),
    )
    writer.show(slot, { ...list, title: say`Not yet stored: ${list.title}` })
  }

  #notification({ say }: Writer, alarms: readonly UnstoredAlarm[], more: number): Notification {
    const items = alarms.map((alarm) => this.#o.items.unstored(alarm, say))
    const notification = alarmNotification(say, items, 'unstored', more)
    const claim = encodeClaim(alarms.map(({ id }) => ({ channel: '', from: '', id, shown: '' })))
    return {
      ...notification,
      message: `${notification.message}\n[${say`Cannot be acknowledged until it is stored.`}]`,
      buttons: [{ id: 'silence', label: say`Silence on this phone`, claim }],
    }
  }

  #ringing({ pager }: Stream): UnstoredAlarm[] {
    const silenced = this.#silenced.get(pager.deviceId)
    return this.#o.unstored.forPagersOf(pager.personNo).filter(({ id, rings }) => rings && !silenced?.has(id))
  }

  #trayOf(writer: Writer): Tray {
    const tray = this.#trays.get(writer) ?? {
      ...{ set: 0, groups: [], overflow: [], rungAt: new Map() },
      ...{ ringFrom: Number.NEGATIVE_INFINITY, remindAt: Number.POSITIVE_INFINITY },
    }
    this.#trays.set(writer, tray)
    return tray
  }
}
