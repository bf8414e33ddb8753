import { networkInterfaces } from 'node:os'
import { machineLimits, type NetworkCard } from '@holdfast/api/contract/machine'
import type { AppliancePaths } from '../paths.ts'
import { savedCards } from './saved-network.ts'
import { hasEntry, interfaceNames, readAttribute } from './sysfs.ts'

/** ARPHRD_ETHER of if_arp.h. */
const ethernet = '1'

/**
 * The machine's Ethernet cards, by name, each with its own addresses and those of its bond and VLAN. Missing members of a bond
 * follow, so that the bond keeps its settings and stays editable after a card fails.
 * @param withVirtual also lists interfaces without hardware that have an address, such as a bridge or a container's veth
 */
export function networkCards(
  paths: AppliancePaths,
  { withVirtual = false, interfaces = networkInterfaces() } = {},
): NetworkCard[] {
  const read = (name: string, attribute: string) => readAttribute(paths, name, attribute)
  const has = (name: string, entry: string) => hasEntry(paths, name, entry)
  const names = interfaceNames(paths)
  const bonds = names.filter((name) => has(name, 'bonding'))
  const above = (name: string) => names.filter((other) => has(name, `upper_${other}`))
  const addressesOf = (name: string) =>
    [name, ...(withVirtual ? [] : above(name))]
      .flatMap((each) => interfaces[each] ?? [])
      .flatMap(({ cidr }) => (cidr === null || /^fe[89ab]/i.test(cidr) ? [] : [cidr]))
  const bondAddresses = (mac: string) =>
    bonds.filter((bond) => read(bond, 'address') === mac).flatMap(addressesOf)

  const present = names
    .filter((name) => read(name, 'type') === ethernet)
    .filter((name) => has(name, 'device') || (withVirtual && name in interfaces))
    .map((name): NetworkCard => {
      const speed = Number(read(name, 'speed'))
      const bond = above(name).find((each) => bonds.includes(each))
      // Every member uses the bond's MAC address.
      const mac = read(name, 'bonding_slave/perm_hwaddr') || read(name, 'address')
      return {
        name,
        mac,
        hasLink: read(name, 'carrier') === '1',
        speed: speed > 0 ? speed : null,
        addresses: bond === undefined || withVirtual ? addressesOf(name) : bondAddresses(mac),
        ...(bond !== undefined && {
          bond: { name: bond, isActive: read(name, 'bonding_slave/state') === 'active' },
        }),
      }
    })
  const isPresent = (mac: string) => present.some((card) => card.mac === mac)
  const missing = (savedCards(paths) ?? [])
    .map(({ mac, backups = [] }) => [mac, ...backups])
    .flatMap((members) => (members.some(isPresent) ? members.filter((mac) => !isPresent(mac)) : []))
    .map((mac) => ({
      name: mac,
      mac,
      hasLink: false,
      speed: null,
      addresses: bondAddresses(mac),
      isMissing: true,
    }))
  return [...present, ...missing].slice(0, machineLimits.cards)
}
