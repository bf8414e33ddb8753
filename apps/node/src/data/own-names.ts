import { existsSync } from 'node:fs'
import { isIP, isIPv4 } from 'node:net'
import { hostname, type NetworkInterfaceInfo } from 'node:os'
import { checkHost, hostOf } from '@holdfast/api/contract/domain'
import { httpsUrl, isProvisional, isWildcard, listensOn, ownInterfaces } from '../platform/addresses.ts'
import { certificateLimits, isHostname } from '../trust/ca.ts'

export interface OwnNames {
  hostnames: string[]
  ipAddresses: string[]
}

/**
 * Names and addresses by which this machine is reached; they go into its certificate.
 * @param publicNames those that the settings and the cluster name; they come first when not all fit
 */
export function ownNames(
  publicNames: readonly string[],
  { interfaces = ownInterfaces(), isHardware = hasDevice } = {},
): OwnNames {
  const host = safeHostname()
  const isAddress = (name: string) => isIP(name) !== 0
  const found = Object.entries(interfaces).flatMap(([name, infos = []]) =>
    infos.flatMap((info) => (isLinkLocal(info) && !isHardware(name) ? [] : [plain(info)])),
  )
  const hostnames = [
    ...new Set(['localhost', host, `${host}.local`, ...publicNames.filter((name) => !isAddress(name))]),
  ]
  const ipAddresses = [...new Set(['127.0.0.1', '::1', ...publicNames.filter(isAddress), ...found])]
  return {
    hostnames,
    ipAddresses: ipAddresses.slice(0, certificateLimits.alternativeNames - hostnames.length),
  }
}

/**
 * The same, and those of relays, which hand on connections to this machine; as many as a certificate has room for. What a relay says
 * that is no name must not keep the node from one.
 */
export function withRelays(own: OwnNames, relays: readonly { names: readonly string[] }[]): OwnNames {
  const known = new Set([...own.hostnames, ...own.ipAddresses])
  const more = [...new Set(relays.flatMap(({ names }) => names))]
    .filter((name) => !known.has(name) && (isIP(name) !== 0 || isHostname(name)))
    .slice(0, Math.max(0, certificateLimits.alternativeNames - known.size))
  return {
    hostnames: [...own.hostnames, ...more.filter((name) => isIP(name) === 0)],
    ipAddresses: [...own.ipAddresses, ...more.filter((name) => isIP(name) !== 0)],
  }
}

/**
 * What the authority of a new facility permits on account of its first node: the names of the settings, and the IPv4 addresses
 * that the machine has. Those of IPv6 that are public change with time.
 */
export const ownPublicNames = (publicNames: readonly string[]): string[] => [
  ...publicNames,
  ...ownNames([]).ipAddresses.filter(isIPv4),
]

/**
 * Where browsers reach this node, by number: the addresses on which it listens, and those in `publicNames`, which may be a proxy's.
 * Link-local addresses are listed only if there is no other.
 */
export function ownUrls(
  { host, publicNames, publicPort }: { host: string; publicNames: readonly string[]; publicPort: number },
  listeningPort: number,
  interfaces = ownInterfaces(),
): string[] {
  const port = publicPort || listeningPort
  if (!isWildcard(host)) {
    const named = publicNames.filter((name) => isIP(name) !== 0).map((name) => httpsUrl(name, port))
    return [...new Set([...named, httpsUrl(host, listeningPort)])]
  }
  const all = ownNames(publicNames, { interfaces })
    .ipAddresses.filter((a) => a !== '127.0.0.1' && !a.startsWith('::1') && !a.startsWith('fe80'))
    .filter((a) => listensOn(host, a) || publicNames.includes(a))
  const lasting = all.filter((a) => !isProvisional(a))
  return (lasting.length > 0 ? lasting : all).map((a) => httpsUrl(a, port))
}

/** The names of a node in the domain of its facility, which any node answers for. */
export const domainNames = (domain: string | null, nodeName: string): string[] =>
  domain === null ? [] : [domain, checkHost(domain), hostOf(nodeName, domain)]

/** A machine's name as a DNS label (RFC 1035 section 2.3.1). */
export function safeHostname(machine = hostname()): string {
  const name =
    machine
      .split('.')[0]
      ?.toLowerCase()
      .replaceAll(/[^a-z0-9-]/g, '-')
      .slice(0, 63) ?? ''
  const label = name.replaceAll(/^-+|-+$/g, '') || 'node'
  // A number would be read as an address (URL Standard, "ends in a number"); a container's made-up name may be one.
  return /^(\d+|0x[0-9a-f]*)$/.test(label) ? `node-${label}` : label
}

const plain = ({ address }: NetworkInterfaceInfo): string => address.split('%')[0] ?? address

/** RFC 3927, RFC 4291 section 2.5.6. */
const isLinkLocal = ({ address }: NetworkInterfaceInfo): boolean => /^(169\.254\.|fe[89ab])/i.test(address)

/** Each container brings an interface with such an address, which nobody on the LAN reaches. */
const hasDevice = (name: string): boolean => existsSync(`/sys/class/net/${name}/device`)
