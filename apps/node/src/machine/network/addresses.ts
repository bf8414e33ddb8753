import { isIP } from 'node:net'
import ipaddr from 'ipaddr.js'
import { Networks } from '../../platform/networks.ts'

/** What is wrong with a typed address, for people; null: nothing. */
export function addressFault(address: string): string | null {
  const [host = '', prefix = '', more] = address.split('/')
  const family = ipFamily(host)
  if (family === 0 || more !== undefined)
    return 'Enter an address with its prefix length, such as 10.0.0.5/24.'
  const bits = family === 4 ? 32 : 128
  if (!/^\d{1,3}$/.test(prefix) || Number(prefix) < 1 || Number(prefix) > bits)
    return `The prefix length must be 1 to ${bits}, such as 24.`
  if (noMachines.has(host) || (family === 4 && isEndOf(host, Number(prefix))))
    return `${host} is not a valid host address in a /${prefix} network.`
  return null
}

/** What is wrong with a gateway for an address that has no fault, for people; null: nothing. */
export function gatewayFault(gateway: string, address: string): string | null {
  const family = ipFamily(gateway)
  if (family === 0) return 'The gateway must be an IP address, such as 10.0.0.1.'
  if (gateway === hostOf(address)) return 'The gateway must be another machine.'
  if (contains(address, gateway)) return null
  if (family === 6 && ipFamily(hostOf(address)) === 6 && linkLocal.has(gateway)) return null
  return `The gateway ${gateway} is not in the network of ${address}.`
}

/** Loopback, multicast and unspecified addresses (RFC 6890). */
const noMachines = new Networks(['0.0.0.0/8', '127.0.0.0/8', '224.0.0.0/3', '::/127', 'ff00::/8'])

/** Routers of IPv6 are known by these (RFC 4861, section 4.2). */
const linkLocal = new Networks(['fe80::/10'])

/** Whether an IPv4 address is the first or the last of its network, which stand for the network and for all (RFC 3021). */
function isEndOf(host: string, prefix: number): boolean {
  if (prefix > 30) return false
  const cidr = `${host}/${prefix}`
  const ends = [ipaddr.IPv4.networkAddressFromCIDR(cidr), ipaddr.IPv4.broadcastAddressFromCIDR(cidr)]
  return ends.map(String).includes(host)
}

export const isAddress = (text: string): boolean => ipFamily(text) !== 0

/** 4, 6 or 0. An address with a zone belongs to one machine's interface and is none to set. */
export function ipFamily(text: string): number {
  return text.includes('%') ? 0 : isIP(text)
}

/** The address without its prefix length. */
export const hostOf = (cidr: string): string => cidr.split('/')[0] ?? ''

/** Whether a valid network, such as 10.0.0.5/24, contains an address. */
export function contains(cidr: string, address: string): boolean {
  return ipFamily(address) === ipFamily(hostOf(cidr)) && new Networks([cidr]).has(address)
}

/** The prefix length of an IPv4 netmask; null: it is not a netmask. */
export function prefixOfMask(mask: string): number | null {
  return ipFamily(mask) === 4 ? ipaddr.IPv4.parse(mask).prefixLengthFromSubnetMask() : null
}
