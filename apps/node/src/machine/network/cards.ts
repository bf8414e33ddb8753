import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { machineLimits, type NetworkCard } from '@holdfast/api/contract/machine'
import type { AppliancePaths } from '../paths.ts'

/** ARPHRD_ETHER of if_arp.h. */
const ethernet = '1'

/**
 * The machine's Ethernet cards, by name, each with its own addresses and those of its VLAN.
 * @param withVirtual also lists interfaces without hardware that have an address, such as a bridge or a container's veth
 */
export function networkCards(
  paths: AppliancePaths,
  { withVirtual = false, interfaces = networkInterfaces() } = {},
): NetworkCard[] {
  const read = (name: string, attribute: string) => {
    try {
      return readFileSync(join(paths.cards, name, attribute), 'utf8').trim()
    } catch {
      // `carrier` and `speed` cannot be read while the interface is down.
      return ''
    }
  }
  const has = (name: string, entry: string) => existsSync(join(paths.cards, name, entry))
  const names = existsSync(paths.cards) ? readdirSync(paths.cards).sort() : []
  return names
    .filter((name) => read(name, 'type') === ethernet)
    .filter((name) => has(name, 'device') || (withVirtual && name in interfaces))
    .slice(0, machineLimits.cards)
    .map((name) => {
      const speed = Number(read(name, 'speed'))
      const vlans = withVirtual ? [] : names.filter((other) => has(name, `upper_${other}`))
      return {
        name,
        mac: read(name, 'address'),
        hasLink: read(name, 'carrier') === '1',
        speed: speed > 0 ? speed : null,
        addresses: [name, ...vlans]
          .flatMap((each) => interfaces[each] ?? [])
          .flatMap(({ cidr }) => (cidr === null || /^fe[89ab]/i.test(cidr) ? [] : [cidr])),
      }
    })
}
