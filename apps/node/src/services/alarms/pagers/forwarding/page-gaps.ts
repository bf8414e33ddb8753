import type { NodeValues } from '../../../../data/node-values.ts'

const key = 'pagers.gaps'

/**
 * By device, the time from which a pager may lack forwarded pages. The phone's cursor cannot tell, because the site's own pages
 * move it during an outage.
 */
export class PageGaps {
  readonly #values: Pick<NodeValues, 'read' | 'note'>
  readonly #from: Map<string, number>
  #isChanged = false

  constructor(values: Pick<NodeValues, 'read' | 'note'>) {
    this.#values = values
    this.#from = new Map(values.read(key)?.value as [string, number][] | undefined)
  }

  /** Infinity: there is no gap. */
  of(deviceId: string): number {
    return this.#from.get(deviceId) ?? Infinity
  }

  open(deviceId: string, from: number): void {
    if (from >= this.of(deviceId)) return
    this.#from.set(deviceId, from)
    this.#isChanged = true
  }

  /** The pages since `from` have arrived. */
  close(deviceId: string, from: number): void {
    if (from <= this.of(deviceId) && this.#from.delete(deviceId)) this.#isChanged = true
  }

  save(exists: (deviceId: string) => boolean): void {
    if (!this.#isChanged) return
    for (const id of this.#from.keys()) if (!exists(id)) this.#from.delete(id)
    this.#values.note(key, [...this.#from])
    this.#isChanged = false
  }
}
