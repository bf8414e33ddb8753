import { clientPath, nodeOrigin, trpcPath } from '@holdfast/api/client/urls'
import { UsageError } from '../errors.ts'

/**
 * The origin of a `--url`. A path is refused: dropping it would send the password to whichever application a proxy
 * serves at the root. The node's own endpoints are accepted, because they show that the node is at the root.
 */
export function loginOrigin(address: string): string {
  const origin = nodeOrigin(address)
  const path = new URL(address).pathname.replace(/\/+$/, '')
  if (['', clientPath, trpcPath].includes(path)) return origin
  throw new UsageError(
    `--url has the path ${path}, but Holdfast must be served at the root of a host. Use ${origin}, or give Holdfast its own host name or port at the proxy.`,
  )
}
