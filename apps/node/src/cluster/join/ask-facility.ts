import { type Api, createApi } from '@holdfast/api/client/api'
import { createNodeFetch, fetchUntrustedCa } from '@holdfast/api/client/node'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { httpsUrl } from '../../platform/addresses.ts'
import { version } from '../../platform/version.ts'
import { whyTooOld } from '../../platform/version-window.ts'
import { fingerprint } from '../../trust/certificates.ts'
import { refuseEdge } from '../../trust/edge-mark.ts'
import type { FacilityCode } from './join-code.ts'

/**
 * Sends a request to the facility that issued the code, using the first reachable node that the code lists.
 * @throws HoldfastError `wrong-code` or another refusal by the node; UnreachableError if no node is reachable
 */
export async function askFacility<T>(
  { members, caFingerprint }: FacilityCode,
  ask: (api: Api) => Promise<T>,
  { connectMs }: { connectMs?: number } = {},
): Promise<T> {
  let failure: unknown = null
  for (const [index, { address, httpsPort }] of members.entries()) {
    const origin = httpsUrl(address, httpsPort)
    const hasNext = index < members.length - 1
    const ca = await fetchUntrustedCa(origin, { connectMs, hasNext }).catch((error: unknown) => {
      failure ??= error
      return null
    })
    if (ca === null) continue
    if (fingerprint(ca).hex !== caFingerprint) {
      failure = stranger(ca, origin)
      continue
    }
    using fetch = createNodeFetch({ ca, checkNode: refuseEdge, ...(connectMs && { connectMs }) })
    return await ask(createApi({ urls: [origin], fetch }))
  }
  throw failure
}

/**
 * `askFacility` for a node that wants to join. It does not use the code with a node that is too old.
 * @throws HoldfastError `conflict` for such a node, and as `askFacility`
 */
export const askToJoin: typeof askFacility = (code, ask, options) =>
  askFacility(
    code,
    async (api) => {
      const other = await api.setup.state.query()
      const tooOld = whyTooOld({ name: other.nodeName, version: other.version }, version)
      if (tooOld !== null) throw new HoldfastError('conflict', tooOld)
      return await ask(api)
    },
    options,
  )

/** The error for a node of another facility, which may have taken over a member's address. The code is never sent to it. */
function stranger(ca: string, origin: string): HoldfastError {
  return new HoldfastError(
    'wrong-code',
    `The node at ${origin} does not belong to the facility that created the code: its CA fingerprint is ${fingerprint(ca).colons}. Nothing was sent to it. If the CA has since been replaced, create a new code.`,
  )
}
