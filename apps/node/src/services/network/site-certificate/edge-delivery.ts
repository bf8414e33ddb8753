import * as z from 'zod'
import type { Authority } from '../../../data/authority.ts'
import { nodeCall, noResult } from '../../../data/calls/definition.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreScope } from '../../../state/site-certificate.ts'
import type { CertificateStore } from './store.ts'
import { validatedSchema } from './validate.ts'

export const deliverCall = nodeCall(
  'certificate.deliver',
  z.object({ certificate: validatedSchema.nullable() }),
  noResult,
  { feature: 'siteCertificates' },
)

/** Edge nodes and gateways, each with the scope of its certificate. Relays do not terminate TLS. */
export const servingEdges = ({ edges }: Pick<Directory, 'edges'>) =>
  [...edges.values()]
    .filter(({ key, isRelay }) => key !== null && !isRelay)
    .map((edge) => ({ ...edge, scope: edge.isGateway ? coreScope : edge.id }))

/** On the leader, sends each connected edge node its own certificate, and each gateway the core's. */
export function edgeDeliveryPart(
  { directory, nodeCalls }: Pick<Authority, 'directory' | 'nodeCalls'>,
  store: CertificateStore,
): Part {
  /** The delivered version of the setting, by edge node. */
  const delivered = new Map<string, number>()

  async function deliver({ id, scope }: { id: string; scope: string }): Promise<void> {
    const version = directory.settings.version(`certificate:${scope}`)
    if (version === (delivered.get(id) ?? 0)) return
    await nodeCalls.call(deliverCall, id, { certificate: store.installed(scope) })
    delivered.set(id, version)
  }

  async function run(): Promise<void> {
    for (const id of delivered.keys()) if (!directory.edges.has(id)) delivered.delete(id)
    const connected = servingEdges(directory).filter(({ node }) => node !== null)
    for (const result of await Promise.allSettled(connected.map(deliver)))
      if (result.status === 'rejected') throw result.reason
  }

  const job = new Job({
    name: 'site-certificate-delivery',
    everyMs: 10_000,
    leaderOnly: true,
    backoff: { firstMs: 1000, maxMs: 60_000 },
    run,
  })
  const committed: Listeners = {
    edge: () => job.wake(),
    setting: (keys) => {
      if (keys.some((key) => key.startsWith('certificate:'))) job.retry()
    },
  }
  return { name: 'site-certificate-delivery', jobs: [job], committed }
}
