import { networkInterfaces } from 'node:os'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { NodeValues } from '../../data/node-values.ts'

/** The node_setting key under which this machine's cluster address is recorded, once it has been seen on a local interface. */
const key = 'ownAddress'

const interfaceAddresses = (): string[] =>
  Object.values(networkInterfaces()).flatMap((list) => (list ?? []).map(({ address }) => address))

/**
 * Detects that this machine has lost the address at which the other members reach it. Behind NAT the address was never on a local
 * interface, so nothing is reported.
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

  /** Records the address if it is on a local interface. Called when the cluster is writable, which shows that the address works. */
  confirm(): void {
    if (this.#values.read(key)?.value !== this.#address && this.#present().includes(this.#address))
      this.#values.note(key, this.#address)
  }

  /** A message that reports the loss. Null if the machine has the address, or never had it. */
  get lost(): NodeText | null {
    if (this.#values.read(key)?.value !== this.#address || this.#present().includes(this.#address))
      return null
    return msg`This machine has none of its cluster's addresses (${this.#address}).`
  }
}
