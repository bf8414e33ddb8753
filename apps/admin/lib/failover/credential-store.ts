/** The failover token with its non-extractable key. IndexedDB keeps them for a reload while the page's node is down. */

import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import type { FailoverCredential } from '@holdfast/api/contract/failover'
import { nodeNow } from '../clock.ts'
import { transact } from '../storage/databases.ts'

const row = 'current'

type Stored = FailoverCredential & { pair: CryptoKeyPair }
export type Credential = FailoverCredential & { key: DeviceKey }
export type Issue = (thumbprint: string) => Promise<FailoverCredential | null>

async function usable({ pair, ...credential }: Stored): Promise<Credential> {
  const key = await deviceKeyOf(pair)
  return { ...credential, key: { ...key, proof: (claims) => key.proof({ atMs: nodeNow(), ...claims }) } }
}

export const credentialStore = {
  async load(): Promise<Credential | null> {
    const stored: Stored | undefined = await transact('failover', 'readonly', (rows) => rows.get(row)).catch(
      () => undefined,
    )
    return stored === undefined ? null : usable(stored)
  },

  /** A browser without storage keeps the result in the page only. */
  async renew(issue: Issue): Promise<Credential | null> {
    const pair = await generateKeyPair({ extractable: false })
    const issued = await issue((await deviceKeyOf(pair)).thumbprint)
    if (issued === null) return null
    const stored: Stored = { ...issued, pair }
    await transact('failover', 'readwrite', (rows) => rows.put(stored, row)).catch(() => {})
    return usable(stored)
  },

  async remove(): Promise<void> {
    await transact('failover', 'readwrite', (rows) => rows.delete(row)).catch(() => {})
  },
}
