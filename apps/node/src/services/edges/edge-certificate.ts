import { isIP } from 'node:net'
import { hostOf } from '@holdfast/api/contract/domain'
import type { EdgeCertify } from '@holdfast/api/contract/edges'
import type { Config } from '../../config/config.ts'
import type { DataFolder } from '../../data/data-folder.ts'
import { domainNames } from '../../data/own-names.ts'
import { knownNames } from '../../state/ca-change.ts'
import type { Directory } from '../../state/directory.ts'
import { facilityDomain } from '../../state/facility-settings.ts'
import { issueNodeCertificate } from '../../trust/ca.ts'
import { publicKeyPem } from '../../trust/certificates.ts'
import { edgeUnit } from '../../trust/edge-mark.ts'
import { issuerOf } from '../../trust/files.ts'
import { permittedOf } from '../../trust/name-constraints.ts'

/** Everybody calls their own machine so. */
const loopback = { hostnames: ['localhost'], ipAddresses: ['127.0.0.1', '::1'] }

/**
 * Issues the certificate with which an edge node serves its clients: for its own name, and for the addresses that it says it has,
 * but none of a node at home, nor the name of another edge node, which it could pretend to be. A gateway stands in for the nodes, and may have
 * their public names.
 * @throws HoldfastError `busy` on a node that does not vote yet
 */
export async function edgeCertificate({
  folder,
  directory,
  config,
  edge,
  value: { nodeName, webKey, addresses },
  nowMs,
}: {
  folder: DataFolder
  directory: Directory
  config: Pick<Config, 'publicNames' | 'clusterAddress'>
  /** Its id. */
  edge: string
  value: EdgeCertify
  nowMs: number
}): Promise<string> {
  const issuer = issuerOf(folder.trust.authority)
  const domain = facilityDomain(directory)
  const own = folder.names()
  // Whose address is whose elsewhere, nobody here can know.
  const others = [...directory.edges.values()]
    .filter(({ id }) => id !== edge)
    .map(({ name }) => ({ name, address: null }))
  const shared = directory.edges.get(edge)?.isGateway
    ? config.publicNames.filter((name) => name !== config.clusterAddress)
    : []
  const taken = new Set([
    ...[...own.hostnames, ...own.ipAddresses].filter((name) => !shared.includes(name)),
    ...[...directory.nodes.values(), ...others].flatMap(({ name, address }) => [
      ...domainNames(domain, name),
      name,
      `${name}.local`,
      ...(address === null ? [] : [address]),
    ]),
  ])
  const free = [
    nodeName,
    `${nodeName}.local`,
    ...(domain === null ? [] : [hostOf(nodeName, domain)]),
    ...addresses,
  ].filter((name, i, all) => !taken.has(name) && all.indexOf(name) === i)
  const names = {
    hostnames: [...loopback.hostnames, ...free.filter((name) => isIP(name) === 0)],
    ipAddresses: [...loopback.ipAddresses, ...free.filter((name) => isIP(name) !== 0)],
  }
  const { ca, isOverlap } = knownNames(directory, nowMs)
  const ownName = directory.edges.get(edge)?.name ?? nodeName
  const { certificate } = await issueNodeCertificate(issuer, {
    nodeName: taken.has(nodeName) ? ownName : nodeName,
    // Systems that know only the CA before refuse a certificate with a name that it does not permit.
    ...permittedOf(issuer.certificate, ca !== null && isOverlap ? permittedOf(ca.former, names) : names),
    publicKey: publicKeyPem(webKey),
    unit: edgeUnit,
    nowMs,
  })
  return certificate
}
