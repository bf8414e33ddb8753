import { credentialStore } from './credential-store.ts'
import { Failover } from './failover.ts'
import { allowNodes } from './policy-frame.ts'

/** All requests wait for the stored credential, so a stalled IndexedDB must not hold them for long. */
const loadTimeoutMs = 3_000

/** The entry point of the lazily loaded failover code. */
export async function startFailover(onMove: (url: string) => void): Promise<Failover> {
  const timeout = new Promise<null>((resolve) => setTimeout(resolve, loadTimeoutMs, null))
  const credential = await Promise.race([credentialStore.load(), timeout])
  return new Failover({
    origin: window.location.origin,
    store: credentialStore,
    credential,
    allowNodes,
    onMove,
  })
}
