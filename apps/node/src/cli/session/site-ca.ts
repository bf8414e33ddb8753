/** A node does not offer the CA of a site certificate, so a login takes it from the profile or the system's trust store. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { connect, getCACertificates } from 'node:tls'
import { createApi } from '@holdfast/api/client/api'
import { createNodeFetch } from '@holdfast/api/client/node'
import { chainOf } from '../../trust/certificate-problem.ts'

const connectMs = 10_000

/** @returns PEM; null if the origin has no site certificate that this machine trusts */
export async function trustedSiteCa(origin: string, saved: string | undefined): Promise<string | null> {
  if (saved !== undefined && (await isSiteName(origin, saved))) return saved
  const root = await systemRoot(origin).catch(() => null)
  return root !== null && (await isSiteName(origin, root)) ? root : null
}

async function isSiteName(origin: string, ca: string): Promise<boolean> {
  using fetch = createNodeFetch({ ca })
  const state = await createApi({ urls: [origin], fetch, quorumWaitMs: 0 })
    .setup.state.query()
    .catch(() => null)
  return state?.isSiteName === true
}

async function systemRoot(origin: string): Promise<string | null> {
  const { hostname: host, port } = new URL(origin)
  const ca = [...getCACertificates('system'), ...getCACertificates('extra')]
  const socket = connect({ host, port: Number(port || 443), servername: host, ca })
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(connectMs) })
    const root = [...chainOf(socket.getPeerCertificate(true))].at(-1)
    return root ? new X509Certificate(root.raw).toString() : null
  } finally {
    socket.destroy()
  }
}
