/** The recipients of open alarms. Those that follow their channel's members share 1 set for each channel and sender. */
import type { Alarm, AlarmSource } from '../../../state/alarms/alarm.ts'
import { followsMembers, recipientsOf } from '../../../state/alarms/alarm-access.ts'
import type { Directory } from '../../../state/directory.ts'

export class Audiences {
  readonly #directory: Directory
  readonly #source: () => AlarmSource
  #shared = new Map<string, ReadonlySet<number>>()
  #isStale = false

  constructor(directory: Directory, source: () => AlarmSource) {
    this.#directory = directory
    this.#source = source
  }

  membersChanged(): void {
    this.#isStale = true
  }

  /** @returns the IDs of the alarms whose recipients have changed since the last call */
  update(alarms: Iterable<{ alarm: Alarm; recipients: ReadonlySet<number> }>): string[] {
    if (!this.#isStale) return []
    this.#isStale = false
    const previous = this.#shared
    this.#shared = new Map()
    return [...alarms]
      .filter(({ alarm }) => followsMembers(alarm))
      .filter(({ alarm, recipients }) => this.of(alarm, previous) !== recipients)
      .map(({ alarm }) => alarm.id)
  }

  /** @param previous an unchanged audience keeps its identity */
  of(alarm: Alarm, previous?: ReadonlyMap<string, ReadonlySet<number>>): ReadonlySet<number> {
    const key = `${alarm.channelNo} ${alarm.senderNo}`
    const isShared = followsMembers(alarm) && !this.#isStale
    const known = isShared ? this.#shared.get(key) : undefined
    if (known !== undefined) return known
    const people = recipientsOf(this.#source(), this.#directory, alarm)
    const before = previous?.get(key)
    const recipients =
      before?.size === people.length && people.every((no) => before.has(no)) ? before : new Set(people)
    if (isShared) this.#shared.set(key, recipients)
    return recipients
  }
}
