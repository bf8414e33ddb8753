/** The common interface of a pager and a screen. */
import type { Entry, Ledger } from '../ledger.ts'
import type { Account } from './facility.ts'

/** The buttons of one display. They stay usable after it has gone, like a press that was delayed. */
export interface Buttons {
  /** The display's ID in the ledger. */
  shown: string
  isRollCall: boolean
  press(answer?: 'safe' | 'help'): Promise<Entry<'pressed'>['told']>
}

export interface Device {
  readonly account: Account
  readonly isConnected: boolean
  connect(): Promise<void>
  disconnect(): void
  /** The person looks at the device. */
  look(): Promise<Buttons[]>
}

export function recordConnection(
  ledger: Ledger,
  device: string,
  { name, node }: Account,
  isConnected: boolean,
): void {
  ledger.record('device', { device, person: name, place: node.place, isConnected })
}
