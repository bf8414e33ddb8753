import { credentialStore } from './credential-store.ts'
import { Failover } from './failover.ts'

/** The entry point of the lazily loaded failover code. */
export async function startFailover(onMove: (url: string) => void): Promise<Failover> {
  const credential = await credentialStore.load()
  return new Failover({ origin: window.location.origin, store: credentialStore, credential, onMove })
}
