import type { RowReader } from '../../state/authors.ts'
import { mostStale, type Place, type WirePast } from '../link/protocol.ts'

/** Settings of the edge's own, in the database of what it follows. */
export interface OwnSettings {
  get(key: string): string | null
  set(key: string, value: string | null): void
}

/** What an edge node tells home on its next line beside its heads: messages that it needs again, and pasts that it waits for. */
export class WantedEntries {
  readonly #settings: OwnSettings
  readonly #state: RowReader

  constructor(settings: OwnSettings, state: RowReader) {
    this.#settings = settings
    this.#state = state
  }

  get place(): Pick<Place, 'stale' | 'pasts'> {
    const [stale, pasts] = [this.#stale().slice(-mostStale), this.#pasts()]
    return { ...(stale.length > 0 && { stale }), ...(pasts.length > 0 && { pasts }) }
  }

  /** Messages with these keys may say something else at home. */
  areStale(keys: readonly number[]): void {
    if (keys.length > 0) this.#keep('stale', [...new Set([...this.#stale(), ...keys])])
  }

  /** Messages from one key up to another have come as they are at home. */
  areFresh(from: number, to = from): void {
    const stale = this.#list<number>('stale')
    const others = stale.filter((key) => key < from || key > to)
    if (others.length < stale.length) this.#keep('stale', others)
  }

  waitFor(pasts: readonly WirePast[]): void {
    this.#keep('pasts', [...new Map([...this.#pasts(), ...pasts].map((past) => [past[0], past])).values()])
  }

  forgetPasts(): void {
    this.#keep('pasts', [])
  }

  /** Those that are here: home says nothing of one that has expired. */
  #stale(): number[] {
    const sql = 'SELECT key FROM message WHERE key IN (SELECT value FROM json_each(?))'
    return this.#state.all<{ key: number }>(sql, this.#settings.get('stale') ?? '[]').map(({ key }) => key)
  }

  /** Those that are not here yet. */
  #pasts(): WirePast[] {
    return this.#list<WirePast>('pasts').filter(
      ([no, until]) =>
        this.#state.all('SELECT 1 FROM channel WHERE no = ? AND head < ?', no, until).length > 0,
    )
  }

  #list<T>(key: 'stale' | 'pasts'): T[] {
    return JSON.parse(this.#settings.get(key) ?? '[]') as T[]
  }

  #keep(key: 'stale' | 'pasts', list: readonly unknown[]): void {
    this.#settings.set(key, JSON.stringify(list))
  }
}
