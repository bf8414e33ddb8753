import { isIP, isIPv6 } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { addressScope } from './address-scope.ts'

/** Host part of a URL. */
export const urlHost = (address: string): string => (isIPv6(address) ? `[${address}]` : address)

export const raftUrl = (address: string, raftPort: number): string =>
  `https://${urlHost(address)}:${raftPort}`
export const httpsUrl = (address: string, httpsPort: number): string =>
  `https://${urlHost(address)}:${httpsPort}`

/** An address that a machine gives to itself until somebody else does (RFC 3927). */
export const isProvisional = (address: string): boolean => address.startsWith('169.254.')

/** keepalived adds the cluster's shared address under this label, so it is listed like a separate interface. */
export const sharedAddressLabel = 'hf-shared'

/** The machine's interfaces without the shared address, which is never a node's own. */
export function ownInterfaces(): ReturnType<typeof networkInterfaces> {
  const { [sharedAddressLabel]: _, ...own } = networkInterfaces()
  return own
}

/** Every IP address of this machine, including loopback. */
export const machineAddresses = (): string[] =>
  Object.values(ownInterfaces()).flatMap((list) => (list ?? []).map(({ address }) => address))

/** Whether the setting `host` stands for all addresses of a family. */
export const isWildcard = (host: string): boolean => host === '::' || host === '0.0.0.0'

/** Whether the setting `host` includes an address of this machine. */
export const listensOn = (host: string, address: string): boolean =>
  host === '::' || host === address || (host === '0.0.0.0' && !isIPv6(address))

export const isLoopbackHost = (host: string): boolean =>
  host === 'localhost' || (isIP(host) !== 0 && addressScope(host) === 'loopback')

/** The kernel's index of an interface, which changes if a bond or VLAN is recreated; undefined: it has no IPv6 link-local address. */
export const interfaceIndex = (addresses: readonly NetworkInterfaceInfo[] = []): number | undefined =>
  addresses.find(({ scopeid }) => scopeid)?.scopeid

export const heldSharedAddress = (): string | undefined =>
  networkInterfaces()[sharedAddressLabel]?.[0]?.address

/** Addresses of this machine that others on its networks may reach, IPv4 first, provisional ones last. */
export function lanAddresses(interfaces = ownInterfaces()): string[] {
  const all = Object.values(interfaces)
    .flatMap((list) => list ?? [])
    .filter(({ internal, address }) => !internal && !/^fe[89ab]/i.test(address))
  const rank = ({ family, address }: { family: string; address: string }) =>
    isProvisional(address) ? 2 : family === 'IPv4' ? 0 : 1
  return all.toSorted((a, b) => rank(a) - rank(b)).map(({ address }) => address)
}

/**
 * Where the other nodes are to reach this one: as given, as configured, its `host`, or the first address on the LAN.
 * @throws HoldfastError `bad-request` when there is none, or when `host` excludes the given one
 */
export function ownAddress(
  given: string | null | undefined,
  { clusterAddress, host }: { clusterAddress: string | null; host: string },
): string {
  const isOneAddress = !isWildcard(host) && isIP(host) !== 0
  if (
    isOneAddress &&
    given &&
    given !== host &&
    given !== clusterAddress &&
    machineAddresses().includes(given)
  )
    throw new HoldfastError(
      'bad-request',
      `This node listens only on ${host}. Use that address, or set clusterAddress to ${given} and restart the node.`,
    )
  const address = given ?? clusterAddress ?? (isWildcard(host) ? lanAddresses()[0] : host)
  if (address === undefined)
    throw new HoldfastError(
      'bad-request',
      'This machine has no network address. Specify the address at which other nodes can reach it.',
    )
  return address
}
