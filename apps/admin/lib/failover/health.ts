import { paths } from '../paths.ts'
import { realmFor } from './realms.ts'

const timeoutMs = 2_000

/**
 * Whether a node is ready and can write. A timeout also closes the check's connection, and browsers use idle connections
 * before they open one, so no half-open connection is left once a check has passed.
 * @param name the node that must be the one responding
 */
export async function isHealthy(url: string, name?: string): Promise<boolean> {
  const signal = AbortSignal.timeout(timeoutMs)
  const read = async (path: string) =>
    (await realmFor(url).fetch(url + path, { signal, cache: 'no-store' })).json()
  try {
    const { ready, readOnly } = await read('/readyz')
    if (ready !== true || readOnly !== undefined) return false
    return name === undefined || (await read(paths.wellKnown())).node.name === name
  } catch {
    return false
  }
}
