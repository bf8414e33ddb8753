import { readdirSync } from 'node:fs'
import type { NetworkInterfaceInfo } from 'node:os'
import ipaddr from 'ipaddr.js'
import { type AddressScope, addressScope, plainAddress } from '../../../platform/address-scope.ts'
import { ownInterfaces } from '../../../platform/addresses.ts'
import { Networks } from '../../../platform/networks.ts'

export type InterfaceAddress = { address: string; cidr: string; family: 'IPv4' | 'IPv6'; scope: AddressScope }

/** Why an interface is or is not announced on; stable, for programs. `reason` says the same for people. */
export type InterfaceCode =
  'lan' | 'named' | 'not-named' | 'not-host' | 'loopback' | 'virtual' | 'public' | 'no-address' | 'missing'

/** One row of the table that Settings and `doctor` show. */
export type InterfaceDecision = {
  name: string
  mac: string
  addresses: InterfaceAddress[]
  announced: boolean
  code: InterfaceCode
  reason: string
}

export type InterfaceTable = Record<string, NetworkInterfaceInfo[] | undefined>

/**
 * Interfaces that containers, virtual machines and tunnels make. Their addresses look like a LAN's, but what hears
 * an announcement there is not the facility's network, or is the far end of a tunnel.
 */
const virtualName =
  /^(docker|br-|veth|virbr|vnet|cni|flannel|cali|cilium|kube-|nerdctl|podman|lxc|lxd|vmnet|vboxnet|tun|tap|utun|wg|zt|tailscale|ppp)/

/**
 * Decides for each interface whether the node is announced on it, and says why.
 * @param table as `os.networkInterfaces()` gives it: only interfaces that are up and have an address
 * @param setting `lan`, or the names that the operator listed
 * @param otherNames further interfaces that exist, to be shown although they have no address
 */
export function decideInterfaces(
  table: InterfaceTable,
  setting: 'lan' | readonly string[],
  otherNames: readonly string[] = [],
): InterfaceDecision[] {
  const named = setting === 'lan' ? [] : setting
  const names = [...new Set([...Object.keys(table), ...otherNames, ...named])].sort()
  return names.map((name) => {
    const infos = table[name] ?? []
    const addresses = infos.map(toAddress).sort(byFamily)
    const exists = infos.length > 0 || otherNames.includes(name)
    const verdict =
      setting === 'lan'
        ? decideByKind(name, infos, addresses)
        : decideByName(name, setting, addresses, exists)
    return { name, mac: infos[0]?.mac ?? '', addresses, ...verdict }
  })
}

type Verdict = Pick<InterfaceDecision, 'announced' | 'code' | 'reason'>

const no = (code: InterfaceCode, reason: string): Verdict => ({ announced: false, code, reason })
const yes = (code: InterfaceCode, reason: string): Verdict => ({ announced: true, code, reason })

function decideByName(
  name: string,
  setting: readonly string[],
  addresses: InterfaceAddress[],
  exists: boolean,
): Verdict {
  if (!setting.includes(name)) return no('not-named', 'Not listed in the settings.')
  if (!exists)
    return no(
      'missing',
      'Listed in the settings, but not found on this machine. Correct the name or connect the interface.',
    )
  if (addresses.length === 0)
    return no(
      'no-address',
      'Listed in the settings, but down or without an address. Connect it and assign an address.',
    )
  return yes('named', 'Listed in the settings.')
}

function decideByKind(name: string, infos: NetworkInterfaceInfo[], addresses: InterfaceAddress[]): Verdict {
  if (addresses.length === 0) return no('no-address', 'The interface is down or has no address.')
  if (infos.every((info) => info.internal))
    return no('loopback', 'Loopback: not reachable from other machines.')
  if (virtualName.test(name))
    return no(
      'virtual',
      'Virtual interface of a container, virtual machine or tunnel. If it is your LAN, add it in the settings.',
    )
  // With IPv4 present it decides: a LAN that also has global IPv6 addresses is still the facility's LAN.
  const ipv4 = addresses.filter((entry) => entry.family === 'IPv4')
  const decisive = ipv4.length > 0 ? ipv4 : addresses
  const open = decisive.find((entry) => entry.scope === 'public')
  if (open)
    return no(
      'public',
      `${open.address} is a public address. If it is your LAN, add the interface in the settings.`,
    )
  const local = decisive.find((entry) => entry.scope !== 'loopback')
  if (!local) return no('loopback', 'Loopback: not reachable from other machines.')
  return yes('lan', `${local.address} is a ${scopeText[local.scope]} LAN address.`)
}

/** Leaves an announced interface only the addresses on which the node listens. @param host an IP address or a wildcard */
export function limitToHost(decision: InterfaceDecision, host: string): InterfaceDecision {
  if (host === '::' || !decision.announced) return decision
  const listened = decision.addresses.filter(({ address, family }) =>
    host === '0.0.0.0' ? family === 'IPv4' : address === host,
  )
  if (listened.length === 0)
    return { ...decision, ...no('not-host', `The node listens only on ${host} (setting host).`) }
  // IPv6 multicast needs the link-local address, which is not announced beside another one.
  const linkLocal = decision.addresses.filter(
    ({ address, family, scope }) =>
      host.includes(':') && address !== host && family === 'IPv6' && scope === 'link-local',
  )
  return { ...decision, addresses: [...listened, ...linkLocal] }
}

const scopeText: Record<AddressScope, string> = {
  loopback: 'loopback',
  private: 'private (RFC 1918)',
  shared: 'shared (RFC 6598)',
  'unique-local': 'unique local (RFC 4193)',
  'link-local': 'link-local',
  public: 'public',
}

/**
 * The addresses that may be told to others on this interface: never another interface's, never a public one unless
 * the operator named the interface, and a link-local IPv6 address only when there is no better one.
 */
export function announcedAddresses(decision: InterfaceDecision): string[] {
  const allowed = decision.addresses.filter((entry) => decision.code === 'named' || entry.scope !== 'public')
  const routable = allowed.filter((entry) => !(entry.family === 'IPv6' && entry.scope === 'link-local'))
  return (routable.length > 0 ? routable : allowed).map((entry) => entry.address)
}

/** Directed broadcast address of an IPv4 interface address; undefined for /31 and /32 (RFC 3021) and IPv6. */
export function broadcastAddress(entry: InterfaceAddress): string | undefined {
  const prefix = Number(entry.cidr.split('/')[1])
  if (entry.family !== 'IPv4' || !(prefix < 31)) return undefined
  return ipaddr.IPv4.broadcastAddressFromCIDR(entry.cidr).toString()
}

/** A test whether a sender is on the link of this interface (RFC 6762 section 11). */
export function onLinkOf(decision: InterfaceDecision): (address: string) => boolean {
  const networks = new Networks(decision.addresses.map(({ cidr }) => cidr))
  return (address) => {
    // Link-local IPv6 networks are the same on all interfaces; the zone tells them apart (Linux: the name).
    const zone = address.split('%')[1]
    const elsewhere = zone !== undefined && !/^\d+$/.test(zone) && zone !== decision.name
    return !elsewhere && networks.has(plainAddress(address))
  }
}

/** What this machine has now. On Linux also the names of interfaces that are down. */
export function readInterfaces(): { table: InterfaceTable; otherNames: string[] } {
  let otherNames: string[] = []
  try {
    otherNames = readdirSync('/sys/class/net').filter((name) => name !== 'bonding_masters')
  } catch {
    // Not Linux, or hidden by a sandbox: the table then shows only what has an address.
  }
  return { table: ownInterfaces(), otherNames }
}

function toAddress(info: NetworkInterfaceInfo): InterfaceAddress {
  const prefix = info.family === 'IPv4' ? 32 : 128
  const cidr = info.cidr ?? `${info.address}/${prefix}`
  return { address: info.address, cidr, family: info.family, scope: addressScope(info.address) }
}

/** IPv4 first, otherwise as the system lists them: the first is the interface's primary address. */
/** IPv4 first. */
const byFamily = (a: InterfaceAddress, b: InterfaceAddress) =>
  Number(a.family === 'IPv6') - Number(b.family === 'IPv6')
