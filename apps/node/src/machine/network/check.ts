/** Checks of network settings. Each returns a sentence for the operator, or null if it finds no fault. */
import { type CardSettings, type NetworkCard, primaryOf } from '@holdfast/api/contract/machine'
import { addressFault, contains, gatewayFault, hostOf, ipFamily, isAddress } from './addresses.ts'

/** Whether the settings are valid and fit the machine's cards. */
export function settingsFault(
  settings: readonly CardSettings[],
  cards: readonly NetworkCard[],
): string | null {
  const nameOf = ({ mac }: CardSettings) => cards.find((card) => card.mac === mac)?.name
  for (const [index, card] of settings.entries()) {
    if (nameOf(card) === undefined) return `This machine has no card with the MAC address ${card.mac}.`
    const fault = cardFault(card) ?? bondFault(card, settings, cards)
    if (fault !== null) return `${nameOf(card)}: ${fault}`
    for (const other of settings.slice(0, index)) {
      if (other.mac === card.mac) return `${nameOf(card)} is listed twice.`
      const both = `${nameOf(other)} and ${nameOf(card)}`
      if (card.vlan !== null && card.vlan === other.vlan) return `${both} cannot both use VLAN ${card.vlan}.`
      // Replies would leave through one card only, and the reverse path filter drops what arrives on the other.
      if (card.addresses.some((a) => other.addresses.some((b) => overlap(a, b))))
        return `${both} cannot be in the same network. Use one card for each network, or bond them.`
    }
  }
  return null
}

function bondFault(
  { mac: primary, mode, backups = [] }: CardSettings,
  settings: readonly CardSettings[],
  cards: readonly NetworkCard[],
): string | null {
  const allBackups = settings.flatMap((card) => card.backups ?? [])
  return firstFault(backups, (mac) => {
    const name = cards.find((card) => card.mac === mac)?.name
    if (name === undefined) return `This machine has no card with the MAC address ${mac}.`
    if (mode === 'off') return 'A disabled card cannot have backup cards.'
    if (mac === primary) return 'A card cannot be its own backup.'
    if (allBackups.filter((each) => each === mac).length > 1)
      return `${name} is listed as a backup card twice.`
    return settings.some((card) => card.mac === mac && card.mode !== 'off')
      ? `The backup card ${name} cannot have its own settings. Set its mode to off, or remove it from the bond.`
      : null
  })
}

const overlap = (a: string, b: string) => contains(a, hostOf(b)) || contains(b, hostOf(a))

function cardFault({ mode, addresses, gateway, vlan, dns, routes }: CardSettings): string | null {
  if (mode === 'static' && addresses.length === 0) return 'Enter a static address, such as 10.0.0.5/24.'
  if (mode !== 'static' && (addresses.length > 0 || gateway !== null))
    return 'An address or a gateway needs the static mode.'
  if (mode === 'off' && (vlan !== null || dns.length > 0 || routes.length > 0))
    return 'A disabled card cannot have a VLAN, DNS servers or routes.'
  const nextHopFault = (hop: string) => {
    if (!isAddress(hop)) return `The gateway ${hop} is not an IP address.`
    if (addresses.some((address) => hostOf(address) === hop)) return 'The gateway must be another machine.'
    const faults = addresses.map((address) => gatewayFault(hop, address))
    return faults.includes(null) ? null : (faults[0] ?? null)
  }
  // A later check may assume that the earlier ones passed.
  return (
    firstFault(addresses, addressFault) ??
    (gateway === null ? null : nextHopFault(gateway)) ??
    firstFault(dns, (server) =>
      isAddress(server) ? null : `The DNS server ${server} is not an IP address.`,
    ) ??
    firstFault(routes, (route) => nextHopFault(route.gateway) ?? destinationFault(route))
  )
}

function destinationFault({ destination, gateway }: CardSettings['routes'][number]): string | null {
  const family = ipFamily(hostOf(destination))
  const prefix = Number(destination.split('/')[1])
  if (family === 0 || prefix < 1 || prefix > (family === 4 ? 32 : 128))
    return `The route's destination ${destination} is not a network, such as 10.8.0.0/16.`
  return family === ipFamily(gateway) ? null : `The route to ${destination} needs an IPv${family} gateway.`
}

function firstFault<Item>(items: readonly Item[], fault: (item: Item) => string | null): string | null {
  return items.map((item) => fault(item)).find((each) => each !== null) ?? null
}

/**
 * Whether valid settings would obviously lock the operator out. The console skips this check, so that a machine can be
 * prepared for another network.
 * @param client the operator's IP address, if they are connected to this machine
 */
export function lockOutFault(
  settings: readonly CardSettings[],
  cards: readonly NetworkCard[],
  client: string | null,
): string | null {
  const usable = cards
    .filter(({ hasLink }) => hasLink)
    .map(({ mac }) => primaryOf(settings, mac) ?? mac)
    .map((mac) => settings.find((card) => card.mac === mac) ?? dhcpSettings(mac))
    .filter(({ mode }) => mode !== 'off')
  if (usable.length === 0) return 'No enabled card would have a link, so the node would be unreachable.'
  if (client !== null && settings.some(({ addresses }) => addresses.map(hostOf).includes(client)))
    return `${client} is the address of your computer. Choose an unused address.`
  if (usable.some(({ mode }) => mode === 'dhcp')) return null
  const isAlone = ({ addresses, gateway }: CardSettings) =>
    gateway === null && addresses.every((each) => each.endsWith(each.includes(':') ? '/128' : '/32'))
  if (usable.every(isAlone))
    return 'The network would contain only this machine. Use the prefix length of your LAN, such as 24.'
  // IPv6 clients are exempt, because router advertisements may supply their route.
  if (client === null || ipFamily(client) !== 4 || client.startsWith('127.')) return null
  const reaches = ({ addresses, gateway, routes }: CardSettings) =>
    (gateway !== null && ipFamily(gateway) === 4) ||
    [...addresses, ...routes.map(({ destination }) => destination)].some((each) => contains(each, client))
  return usable.some(reaches)
    ? null
    : `The node would have no route to your computer (${client}). Add a gateway or a route, or make the change at the console.`
}

export function dhcpSettings(mac: string): CardSettings {
  return { mac, mode: 'dhcp', addresses: [], gateway: null, vlan: null, dns: [], routes: [] }
}

/** Finds mistyped IP addresses, which would otherwise pass as host names. */
export function timeServersFault(servers: readonly string[]): string | null {
  return firstFault(servers, (server) =>
    /^[\d.]+$|:/.test(server) && !isAddress(server)
      ? `The time server ${server} is not a valid IP address.`
      : null,
  )
}
