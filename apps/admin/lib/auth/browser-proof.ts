import { queryClient, trpc } from '../api.ts'
import { nodeNow } from '../clock.ts'
import { fetchAtNode } from '../failover/current-node.ts'
import { browserKeyOptions, signingKey } from './call-proof.ts'

export const provingKey = () => signingKey({ queryClient, trpc })

/** A proof for the sign-in, if this browser has a key: then the session ends with the device. */
export async function proveLogin(procedure: string): Promise<string | undefined> {
  try {
    const key = await queryClient.ensureQueryData(browserKeyOptions)
    return await key?.proof({
      htm: 'POST',
      htu: `${window.location.origin}/trpc/${procedure}`,
      atMs: nodeNow(),
    })
  } catch {
    // A browser that keeps no key signs in without one.
    return undefined
  }
}

/** Shows the node once that this session is on an approved device. */
export async function showBrowser(): Promise<void> {
  const key = await provingKey()
  if (key !== null) await fetchAtNode('/trpc/auth.me', {}, key).catch(() => {})
}
