/**
 * The names that an authority may issue for (RFC 5280, section 4.2.1.10). A node reads them at every start,
 * so this file uses asn1js and not the X.509 library, which takes a tenth of a second to load.
 */

import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { Constructed, Primitive, Sequence } from 'asn1js'
import ipaddr from 'ipaddr.js'
import { localNetworks } from '../platform/address-scope.ts'
import { Networks } from '../platform/networks.ts'
import { childAt, childrenOf, contextClass, extensionOf, isTagged } from './der.ts'

export interface PermittedNames {
  /** Each name includes its subdomains. */
  hostnames: readonly string[]
  /** Single addresses, or networks such as 10.0.0.0/8. */
  addresses: readonly string[]
}

/** The names and addresses that no public site can have. Every facility CA permits them. */
const notPublic: PermittedNames = {
  // mDNS (RFC 6762), and this machine itself (RFC 6761).
  hostnames: ['local', 'localhost'],
  addresses: localNetworks,
}

/** The private names and addresses, plus the given names, addresses and networks. */
export function permittedWith(names: readonly string[]): PermittedNames {
  const isAddress = (name: string) => isIP(name.split('/')[0] ?? '') !== 0
  const more = (known: PermittedNames[keyof PermittedNames], added: string[]) => [
    ...new Set([...known, ...added]),
  ]
  const others = names.filter((name) => !permits(notPublic, name))
  return {
    hostnames: more(
      notPublic.hostnames,
      others.filter((name) => !isAddress(name)).map((name) => domainToASCII(name)),
    ),
    addresses: more(notPublic.addresses, others.filter(isAddress)),
  }
}

/** The public names and addresses among the permitted ones. A single address is written without a prefix length. */
export const publicOf = ({ hostnames, addresses }: PermittedNames): string[] => [
  ...hostnames.filter((name) => !notPublic.hostnames.includes(name)),
  ...addresses
    .filter((address) => !notPublic.addresses.includes(address))
    .map((address) => address.replace(/(?<=\..*)\/32$|(?<=:.*)\/128$/, '')),
]

/** Whether a CA with these constraints may issue for a host name or an address. Null stands for an unconstrained CA. */
export function permits(permitted: PermittedNames | null, name: string): boolean {
  if (permitted === null) return true
  if (isIP(name) !== 0) return new Networks(permitted.addresses).has(name)
  const wanted = domainToASCII(name).replace(/\.$/, '')
  return permitted.hostnames.some((each) => wanted === each || wanted.endsWith(`.${each}`))
}

/** Filters the names to those that the CA permits, because clients reject a whole certificate if one of its names is not permitted. */
export function permittedOf(
  authority: string,
  { hostnames, ipAddresses }: { hostnames: readonly string[]; ipAddresses: readonly string[] },
): { hostnames: string[]; ipAddresses: string[] } {
  const permitted = permittedNames(authority)
  const within = (names: readonly string[]) => names.filter((name) => permits(permitted, name))
  return { hostnames: within(hostnames), ipAddresses: within(ipAddresses) }
}

/** The context-specific tags of `permittedSubtrees`, `dNSName` and `iPAddress`. */
const tags = { permitted: 0, hostname: 2, address: 7 } as const
const tagged = (tagNumber: number) => ({ idBlock: { tagClass: contextClass, tagNumber } })
export const nameConstraintsId = '2.5.29.30'

/** The extension's value, DER. */
export function nameConstraints({ hostnames, addresses }: PermittedNames): Buffer {
  const subtrees = [
    ...hostnames.map(
      (name) => new Primitive({ ...tagged(tags.hostname), valueHex: Buffer.from(name, 'ascii') }),
    ),
    ...addresses.map((address) => new Primitive({ ...tagged(tags.address), valueHex: maskedBytes(address) })),
  ].map((name) => new Sequence({ value: [name] }))
  const permitted = new Constructed({ ...tagged(tags.permitted), value: subtrees })
  return Buffer.from(new Sequence({ value: [permitted] }).toBER())
}

/** The name constraints of a CA certificate, or null if it has none. */
export function permittedNames(certificate: string): PermittedNames | null {
  const constraints = extensionOf(new X509Certificate(certificate), nameConstraintsId)
  if (constraints === undefined) return null
  const subtrees = childrenOf(constraints).find((each) => isTagged(each, tags.permitted))
  const names = childrenOf(subtrees).map((subtree) => childAt(subtree, 0))
  const of = (tag: number) =>
    names.flatMap((name) =>
      name instanceof Primitive && isTagged(name, tag) ? [Buffer.from(name.valueBlock.valueHexView)] : [],
    )
  return {
    hostnames: of(tags.hostname).map((name) => name.toString('ascii')),
    addresses: of(tags.address).map(addressText),
  }
}

/** A network's first address followed by its mask. */
function maskedBytes(address: string): Buffer {
  const [family, width] = address.includes(':') ? [ipaddr.IPv6, 128] : [ipaddr.IPv4, 32]
  const [base, bits = width] = address.split('/')
  const network = family.networkAddressFromCIDR(`${base}/${bits}`)
  return Buffer.from([
    ...network.toByteArray(),
    ...family.subnetMaskFromPrefixLength(Number(bits)).toByteArray(),
  ])
}

function addressText(bytes: Buffer): string {
  const network = ipaddr.fromByteArray([...bytes.subarray(0, bytes.length / 2)])
  const mask = ipaddr.fromByteArray([...bytes.subarray(bytes.length / 2)])
  return `${network}/${mask.prefixLengthFromSubnetMask()}`
}
