import type { RowReader } from '../../state/authors.ts'
import { mostStale, type ReplicaPosition } from '../link/protocol.ts'

/** A setting of the edge node itself, stored in its replica. */
export interface OwnSetting {
  get(): string | null
  set(value: string): void
}

/** Keys of the messages whose text may differ at the core. The edge node requests them again on its next link. */
export class StaleEntries {
  readonly #setting: OwnSetting
  readonly #state: RowReader

  constructor(setting: OwnSetting, state: RowReader) {
    this.#setting = setting
    this.#state = state
  }

  get place(): Pick<ReplicaPosition, 'stale'> {
    const stale = this.#unexpired().slice(-mostStale)
    return stale.length > 0 ? { stale } : {}
  }

  add(keys: readonly number[]): void {
    if (keys.length > 0) this.#setting.set(JSON.stringify([...new Set([...this.#unexpired(), ...keys])]))
  }

  /** The messages in this range of keys have arrived as the core has them. */
  remove(from: number, to = from): void {
    const stale = JSON.parse(this.#setting.get() ?? '[]') as number[]
    const others = stale.filter((key) => key < from || key > to)
    if (others.length < stale.length) this.#setting.set(JSON.stringify(others))
  }

  /** The core never resends an expired message. */
  #unexpired(): number[] {
    const sql = 'SELECT key FROM message WHERE key IN (SELECT value FROM json_each(?))'
    return this.#state.all<{ key: number }>(sql, this.#setting.get() ?? '[]').map(({ key }) => key)
  }
}
