import { networkInterfaces } from 'node:os'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { NodeValues } from '../../data/node-values.ts'

/** Row of node_setting: the cluster's address of this machine, once one of its interfaces has had it. */
const key = 'ownAddress'

const interfaceAddresses = (): string[] =>
  Object.values(networkInterfaces()).flatMap((list) => (list ?? []).map(({ address }) => address))

/**
 * Notices that this machine has lost the address by which the others know it. Behind a translation of addresses it never had it,
 * and nothing is said.
 */
export class OwnAddress {
  readonly #values: Pick<NodeValues, 'read' | 'note'>
  readonly #address: string
  readonly #present: () => readonly string[]

  constructor(
    values: Pick<NodeValues, 'read' | 'note'>,
    address: string,
    present: () => readonly string[] = interfaceAddresses,
  ) {
    this.#values = values
    this.#address = address
    this.#present = present
  }

  /** The cluster takes changes: what holds now is right. */
  confirm(): void {
    if (this.#values.read(key)?.value !== this.#address && this.#present().includes(this.#address))
      this.#values.note(key, this.#address)
  }

  /** A sentence; null: it has the address, or never had it. */
  get lost(): NodeText | null {
    if (this.#values.read(key)?.value !== this.#address || this.#present().includes(this.#address))
      return null
    return msg`This machine has none of its cluster's addresses (${this.#address}).`
  }
}
