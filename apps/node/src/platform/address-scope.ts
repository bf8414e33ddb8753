import { Networks } from './networks.ts'

/** What an address is good for; everything that no listed range covers is `public`. */
export type AddressScope = 'loopback' | 'private' | 'shared' | 'unique-local' | 'link-local' | 'public'

const ranges: [AddressScope, string][] = [
  ['loopback', '127.0.0.0/8'],
  ['private', '10.0.0.0/8'], // RFC 1918
  ['private', '172.16.0.0/12'], // RFC 1918
  ['private', '192.168.0.0/16'], // RFC 1918
  ['shared', '100.64.0.0/10'], // RFC 6598, carrier-grade NAT
  ['link-local', '169.254.0.0/16'], // RFC 3927
  ['loopback', '::1/128'],
  ['unique-local', 'fc00::/7'], // RFC 4193
  ['link-local', 'fe80::/10'], // RFC 4291 section 2.5.6
]

/** Every network whose addresses are no public site anywhere, such as 10.0.0.0/8. */
export const localNetworks: readonly string[] = ranges.map(([, network]) => network)

const scopes = ranges.map(([scope, network]) => ({ scope, networks: new Networks([network]) }))

/** The scope of an address; a zone (`%eth0`) and an IPv4-mapped prefix are looked through. */
export function addressScope(address: string): AddressScope {
  const plain = plainAddress(address)
  return scopes.find(({ networks }) => networks.has(plain))?.scope ?? 'public'
}

/** IPv4 in its own notation, also if a dual-stack socket reports it as IPv4-mapped (RFC 4291 section 2.5.5.2). */
export const unmapped = (address: string): string => address.replace(/^::ffff:(?=\d+\.\d+\.\d+\.\d+$)/i, '')

/** The address without zone and without the IPv4-mapped prefix. */
export const plainAddress = (address: string): string => unmapped(address.split('%', 1)[0] ?? address)
