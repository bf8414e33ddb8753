/** The failover token with its non-extractable key. IndexedDB keeps them for a reload while the page's node is down. */
import { withStore } from '@holdfast/api/client/browser-store'
import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import type { FailoverCredential } from '@holdfast/api/contract/failover'
import { nodeNow } from '../clock.ts'

const place = { database: 'holdfast-failover', store: 'credential' }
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
    const stored: Stored | undefined = await withStore(place, 'readonly', (rows) => rows.get(row)).catch(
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
    await withStore(place, 'readwrite', (rows) => rows.put(stored, row)).catch(() => {})
    return usable(stored)
  },

  async remove(): Promise<void> {
    await withStore(place, 'readwrite', (rows) => rows.delete(row)).catch(() => {})
  },
}
