import { BlockList, isIP } from 'node:net'

/** What is wrong with a typed address, for people; null: nothing. */
export function addressFault(address: string): string | null {
  const [host = '', prefix = '', more] = address.split('/')
  const family = ipFamily(host)
  if (family === 0 || more !== undefined)
    return 'Enter an address with its prefix length, such as 10.0.0.5/24.'
  const bits = family === 4 ? 32 : 128
  if (!/^\d{1,3}$/.test(prefix) || Number(prefix) < 1 || Number(prefix) > bits)
    return `The prefix length must be 1 to ${bits}, such as 24.`
  if (
    noMachines.check(host, family === 4 ? 'ipv4' : 'ipv6') ||
    (family === 4 && isEndOf(host, Number(prefix)))
  )
    return `${host} is not a valid host address in a /${prefix} network.`
  return null
}

/** What is wrong with a gateway for an address that has no fault, for people; null: nothing. */
export function gatewayFault(gateway: string, address: string): string | null {
  const family = ipFamily(gateway)
  if (family === 0) return 'The gateway must be an IP address, such as 10.0.0.1.'
  if (gateway === hostOf(address)) return 'The gateway must be another machine.'
  if (contains(address, gateway)) return null
  if (family === 6 && ipFamily(hostOf(address)) === 6 && linkLocal.check(gateway, 'ipv6')) return null
  return `The gateway ${gateway} is not in the network of ${address}.`
}

/** Loopback, multicast and unspecified addresses (RFC 6890). */
const noMachines = new BlockList()
noMachines.addSubnet('0.0.0.0', 8, 'ipv4')
noMachines.addSubnet('127.0.0.0', 8, 'ipv4')
noMachines.addSubnet('224.0.0.0', 3, 'ipv4')
noMachines.addSubnet('::', 127, 'ipv6')
noMachines.addSubnet('ff00::', 8, 'ipv6')

/** Routers of IPv6 are known by these (RFC 4861, section 4.2). */
const linkLocal = new BlockList()
linkLocal.addSubnet('fe80::', 10, 'ipv6')

/** Whether an IPv4 address is the first or the last of its network, which stand for the network and for all (RFC 3021). */
function isEndOf(host: string, prefix: number): boolean {
  if (prefix > 30) return false
  const bits = 2 ** (32 - prefix)
  const place = host.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) % bits
  return place === 0 || place === bits - 1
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
  const family = ipFamily(address)
  if (family !== ipFamily(hostOf(cidr))) return false
  const type = family === 4 ? 'ipv4' : 'ipv6'
  const network = new BlockList()
  network.addSubnet(hostOf(cidr), Number(cidr.split('/')[1]), type)
  return network.check(address, type)
}

/** The prefix length of an IPv4 netmask; null: it is not a netmask. */
export function prefixOfMask(mask: string): number | null {
  if (ipFamily(mask) !== 4) return null
  const bits = mask.split('.').map((part) => Number(part).toString(2).padStart(8, '0'))
  return /^(1*)0*$/.exec(bits.join(''))?.[1]?.length ?? null
}
