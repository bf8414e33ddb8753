import { isIPv4 } from 'node:net'
import ipaddr from 'ipaddr.js'
import { decideInterfaces, readInterfaces } from '../discovery/interfaces.ts'

const mostNetworks = 16

/** Networks of this machine in which others can be, such as `10.2.0.0/24`. */
export function ownNetworks(): string[] {
  const { table } = readInterfaces()
  const cidrs = decideInterfaces(table, 'lan')
    .filter(({ announced }) => announced)
    .flatMap(({ addresses }) => addresses.map(({ cidr }) => cidr))
  return [...new Set(cidrs.flatMap(networkOf))].slice(0, mostNetworks)
}

/** The network of an address with its prefix; none for IPv6, whose addresses stand beside those of IPv4. */
export function networkOf(cidr: string): string[] {
  const [address = '', bits = '32'] = cidr.split('/')
  return isIPv4(address) ? [`${ipaddr.IPv4.networkAddressFromCIDR(`${address}/${bits}`)}/${bits}`] : []
}
