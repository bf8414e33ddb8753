import * as z from 'zod'
import type { NodeValues } from '../../../../data/node-values.ts'

const key = 'edges.closedAt'
const schema = z.record(z.string(), z.number())

type Values = Pick<NodeValues, 'read' | 'note'>

/** When each edge node's link closed, until the state has recorded that. Without a quorum, the node may restart before then. */
export class ClosedLinks {
  readonly #values: Values
  readonly #closedAt: Map<string, number>
  #isStopped = false

  constructor(values: Values) {
    this.#values = values
    this.#closedAt = new Map(Object.entries(schema.safeParse(values.read(key)?.value).data ?? {}))
  }

  get(edgeId: string): number | undefined {
    return this.#closedAt.get(edgeId)
  }

  set(edgeId: string, at: number): void {
    this.#closedAt.set(edgeId, at)
    this.#store()
  }

  forget(isSettled: (edgeId: string) => boolean): void {
    const settled = [...this.#closedAt.keys()].filter(isSettled)
    for (const edgeId of settled) this.#closedAt.delete(edgeId)
    if (settled.length > 0) this.#store()
  }

  /** Links report their closing after the node has stopped, when node.db may be closed. */
  stop(): void {
    this.#isStopped = true
  }

  #store(): void {
    if (!this.#isStopped) this.#values.note(key, Object.fromEntries(this.#closedAt))
  }
}
