import { isIP } from 'node:net'
import { hostOf } from '@holdfast/api/contract/domain'
import type { EdgeCertificates, EdgeCertify } from '@holdfast/api/contract/edges'
import type { Config } from '../../../../config/config.ts'
import type { DataFolder } from '../../../../data/data-folder.ts'
import { domainNames } from '../../../../data/own-names.ts'
import { knownNames } from '../../../../state/ca-change.ts'
import type { Directory } from '../../../../state/directory.ts'
import {
  comparableName,
  isHostname,
  issueNodeCertificate,
  type KeyedCertificate,
} from '../../../../trust/ca.ts'
import { publicKeyPem } from '../../../../trust/certificates.ts'
import { edgeUnit } from '../../../../trust/edge-mark.ts'
import { issuerOf, keptAuthorities } from '../../../../trust/files.ts'
import { permittedOf } from '../../../../trust/name-constraints.ts'

/** Everybody calls their own machine so. */
const loopback = { hostnames: ['localhost'], ipAddresses: ['127.0.0.1', '::1'] }

/**
 * Issues the certificates with which an edge node serves its clients: for its own name, and for the addresses that it says it has,
 * but none of a core node, nor the name of another edge node, which it could pretend to be. A gateway stands in for the nodes, and may have
 * their public names.
 * @throws HoldfastError `busy` on a node that does not vote yet
 */
export async function edgeCertificates({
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
}): Promise<EdgeCertificates> {
  const issuer = issuerOf(folder.trust.authority)
  const { domain, ca, isOverlap } = knownNames(directory, nowMs)
  const before = isOverlap ? ca : null
  const domains = [domain, before?.formerDomain].filter((each) => each != null)
  const own = folder.names()
  // Whose address is whose elsewhere, nobody here can know.
  const others = [...directory.edges.values()]
    .filter(({ id }) => id !== edge)
    .map(({ name }) => ({ name, address: null }))
  const shared = directory.edges.get(edge)?.isGateway
    ? config.publicNames.filter((name) => name !== config.clusterAddress)
    : []
  const taken = new Set(
    [
      ...[...own.hostnames, ...own.ipAddresses].filter((name) => !shared.includes(name)),
      ...[...directory.nodes.values(), ...others].flatMap(({ name, address }) => [
        ...domains.flatMap((each) => domainNames(each, name)),
        name,
        `${name}.local`,
        ...(address === null ? [] : [address]),
      ]),
    ].map(comparableName),
  )
  const free = [nodeName, `${nodeName}.local`, ...domains.map((each) => hostOf(nodeName, each)), ...addresses]
    .filter((name) => isIP(name) !== 0 || isHostname(name))
    .map(comparableName)
    .filter((name) => !taken.has(name))
  const names = {
    hostnames: [...loopback.hostnames, ...free.filter((name) => isIP(name) === 0)],
    ipAddresses: [...loopback.ipAddresses, ...free.filter((name) => isIP(name) !== 0)],
  }
  const ownName = directory.edges.get(edge)?.name ?? nodeName
  const subject = taken.has(comparableName(nodeName)) ? ownName : nodeName
  const request = { nodeName: subject, publicKey: publicKeyPem(webKey), unit: edgeUnit, nowMs }
  // Clients refuse a certificate with a single name that their CA does not permit.
  const forAll = permittedOf(issuer.certificate, before === null ? names : permittedOf(before.former, names))
  const { certificate } = await issueNodeCertificate(issuer, { ...request, ...forAll })
  const restBy = async (authority: KeyedCertificate | undefined) => {
    if (before === null || authority === undefined) return null
    const permitted = permittedOf(authority.certificate, names).hostnames
    const hostnames = permitted.filter((name) => !forAll.hostnames.includes(name))
    if (hostnames.length === 0) return null
    return (await issueNodeCertificate(authority, { ...request, hostnames, ipAddresses: [] })).certificate
  }
  return { certificate, domain: await restBy(issuer), former: await restBy(keptAuthorities(folder.path)[1]) }
}
