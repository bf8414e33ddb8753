import { HoldfastError, TextError, textOfError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import type { Authority } from '../../../data/authority.ts'
import { nodeCall, noResult } from '../../../data/calls/definition.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreScope, installationId } from '../../../state/site-certificate.ts'
import { siteCertificateOf } from '../../../state/site-names.ts'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { refuseDefects } from './client-rules.ts'
import type { ServedCertificate } from './served.ts'
import type { CertificateStore } from './store.ts'
import { type Validated, validatedSchema } from './validate.ts'

export const deliverCall = nodeCall(
  'certificate.deliver',
  z.object({ certificate: validatedSchema.nullable() }),
  noResult,
)

/**
 * On an edge node or gateway. The core's stored certificate may fail today's checks, and then must not replace a working one.
 * A refusal fails the core's delivery job, which raises the alert.
 */
export function receive(
  served: Pick<ServedCertificate, 'local' | 'setLocal'>,
  certificate: Validated | null,
): void {
  const previous = served.local('core')
  if (certificate && previous) refuseDefects(caCertificates(certificate.chain), previous.chain)
  served.setLocal('core', certificate)
}

/** Edge nodes and gateways, each with the scope of its certificate. Relays do not terminate TLS. */
export const servingEdges = ({ edges }: Pick<Directory, 'edges'>) =>
  [...edges.values()]
    .filter(({ key, isRelay }) => key !== null && !isRelay)
    .map((edge) => ({ ...edge, scope: edge.isGateway ? coreScope : edge.id }))

/** On the leader, sends each connected edge node its own certificate, and each gateway the core's. */
export function edgeDeliveryPart(
  { directory, nodeCalls, proposer }: Pick<Authority, 'directory' | 'nodeCalls' | 'proposer'>,
  store: CertificateStore,
): Part {
  /** The delivered version of the setting, by edge node. */
  const delivered = new Map<string, number>()

  async function deliver({ id, name, scope }: { id: string; name: string; scope: string }): Promise<void> {
    const version = directory.settings.version(`certificate:${scope}`)
    const stored = siteCertificateOf(directory, scope)
    const current = installationId(stored)
    const isRecorded = scope === coreScope || stored.delivered === current
    if (isRecorded && version === (delivered.get(id) ?? 0)) return
    await nodeCalls.call(deliverCall, id, { certificate: store.installed(scope) }).catch((cause: Error) => {
      if (!(cause instanceof HoldfastError) || cause.code !== 'bad-request') throw cause
      throw new TextError(msg`${name} keeps its previous site certificate. ${textOfError(cause)}`, { cause })
    })
    if (!isRecorded) await proposer.propose('certificate.delivered', systemActor, { scope, id: current })
    // Recording the delivery changes the setting, which must not cause another delivery.
    delivered.set(id, isRecorded ? version : directory.settings.version(`certificate:${scope}`))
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
