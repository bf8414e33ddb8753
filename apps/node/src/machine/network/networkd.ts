/** Network settings as files of systemd-networkd (systemd.network(5), systemd.netdev(5)). */
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type CardSettings, type ClientId, primaryOf } from '@holdfast/api/contract/machine'
import { atomicWriteFile } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import { dhcpSettings } from './check.ts'
import { defaultClientId, retainIaid } from './client-id.ts'

/** The first matching file applies, so these take precedence over 10-fixed.network and 80-dhcp.network. */
const prefix = '05-holdfast-'
/** Lower than DHCP's 1024, so a static gateway is preferred. */
const firstGatewayMetric = 100
const noAddresses = ['LinkLocalAddressing=no', 'IPv6AcceptRA=no']
/** A recovered primary card stays on standby, because its switch may have a link long before it forwards traffic. */
const bondOptions = ['Mode=active-backup', 'MIIMonitorSec=100ms', 'PrimaryReselectPolicy=failure']

const section = (name: string, lines: readonly string[]) =>
  lines.length > 0 ? `[${name}]\n${lines.join('\n')}\n\n` : ''
const idOf = (mac: string) => mac.replaceAll(':', '')

interface AddressingOptions {
  metric: number
  clientId: ClientId
  /** null: networkd's default. */
  iaid: number | null
}

function addressing(card: CardSettings, { metric, clientId, iaid }: AddressingOptions): string {
  const { mode, addresses, gateway, dns, routes, searchDomains = [] } = card
  if (mode === 'off') return section('Network', noAddresses)
  const isDhcp = mode === 'dhcp'
  const own = isDhcp
    ? ['DHCP=yes', 'LinkLocalAddressing=yes']
    : [...addresses.map((each) => `Address=${each}`), 'LinkLocalAddressing=ipv6']
  const offers = [
    ...(dns.length > 0 ? ['UseDNS=no'] : []),
    ...(isDhcp && searchDomains.length === 0 ? ['UseDomains=yes'] : []),
  ]
  // A released address could go to another client while it moves between a card and its bond.
  const lease = [`ClientIdentifier=${clientId}`, 'SendRelease=no', ...(iaid === null ? [] : [`IAID=${iaid}`])]
  return [
    section('Network', [
      ...own,
      ...dns.map((server) => `DNS=${server}`),
      ...searchDomains.map((domain) => `Domains=${domain}`),
    ]),
    section('DHCPv4', [...offers, ...(isDhcp ? lease : [])]),
    section('DHCPv6', offers),
    section('IPv6AcceptRA', offers),
    gateway === null ? '' : section('Route', [`Gateway=${gateway}`, `Metric=${metric}`]),
    ...routes.map((route) =>
      section('Route', [`Destination=${route.destination}`, `Gateway=${route.gateway}`]),
    ),
  ].join('')
}

/** A file's name without the prefix, and its text. The name of a .netdev file ends with the name of its interface. */
type NetworkdFile = [name: string, text: string]

/** Puts the addresses on the matching card or bond, or on its VLAN. */
function interfaceFiles(
  stem: string,
  match: string[],
  vlan: number | null,
  addresses: string,
): NetworkdFile[] {
  if (vlan === null) return [[`${stem}.network`, section('Match', match) + addresses]]
  const name = `vlan${vlan}`
  return [
    [`${stem}.network`, section('Match', match) + section('Network', [...noAddresses, `VLAN=${name}`])],
    [
      `${stem}-${name}.netdev`,
      section('NetDev', [`Name=${name}`, 'Kind=vlan']) + section('VLAN', [`Id=${vlan}`]),
    ],
    [`${name}.network`, section('Match', [`Name=${name}`]) + addresses],
  ]
}

/** The file names include all members, so a change of members deletes the bond and reconfigures each card. */
function bondFiles(
  name: string,
  { mac, backups = [], vlan }: CardSettings,
  addresses: string,
): NetworkdFile[] {
  const members = [mac, ...backups]
  const stem = `bond-${members.map(idOf).join('-')}-${name}`
  return [
    [
      `${stem}.netdev`,
      section('NetDev', [`Name=${name}`, 'Kind=bond', `MACAddress=${mac}`]) + section('Bond', bondOptions),
    ],
    ...members.map(
      (member, index): NetworkdFile => [
        // Sorts after the file of the bond, which therefore never matches as its own member.
        `${stem}_member${index}.network`,
        // A member's current MAC address is the bond's.
        section('Match', [`PermanentMACAddress=${member}`, 'Type=ether']) +
          section('Network', [`Bond=${name}`, ...(member === mac ? ['PrimarySlave=yes'] : [])]),
      ],
    ),
    ...interfaceFiles(stem, [`Name=${name}`], vlan, addresses),
  ]
}

async function networkdFiles(
  paths: AppliancePaths,
  settings: readonly CardSettings[],
): Promise<Map<string, string>> {
  const defaults = { metric: firstGatewayMetric, clientId: defaultClientId(paths), iaid: null }
  const files: NetworkdFile[] = []
  let bonds = 0
  for (const [index, card] of settings.entries()) {
    const { mac, vlan, clientId = defaults.clientId } = card
    const primary = primaryOf(settings, mac)
    // A VLAN's IAID derives from its MAC address, which the bond keeps.
    const iaid = primary === mac && vlan === null ? await retainIaid(paths, mac) : null
    const addresses = addressing(card, { metric: firstGatewayMetric + index, clientId, iaid })
    // A VLAN interface has its card's MAC address, but the type `vlan`.
    const match = [`MACAddress=${mac}`, 'Type=ether']
    if (primary === undefined) files.push(...interfaceFiles(`card-${idOf(mac)}`, match, vlan, addresses))
    else if (primary === mac) files.push(...bondFiles(`bond${bonds++}`, card, addresses))
  }
  files.push(...interfaceFiles('other', ['Type=ether'], null, addressing(dhcpSettings(''), defaults)))
  return new Map(files.map(([name, text]) => [prefix + name, text]))
}

/**
 * Writes the files to /run, so they are gone after a reboot or power cut.
 * @param settings null: only the image's files and 10-fixed.network apply
 * @returns the VLAN interfaces and bonds that are no longer configured
 */
export async function writeNetworkd(
  paths: AppliancePaths,
  settings: readonly CardSettings[] | null,
): Promise<string[]> {
  const files = settings === null ? new Map<string, string>() : await networkdFiles(paths, settings)
  mkdirSync(paths.networkd, { recursive: true })
  // networkd is not root, and the caller's umask may be 077.
  chmodSync(paths.networkd, 0o755)
  const present = readdirSync(paths.networkd).filter((name) => name.startsWith(prefix))
  for (const [name, text] of files) {
    const file = join(paths.networkd, name)
    // Rewriting an unchanged file would make networkd reconfigure its card.
    if (!present.includes(name) || readFileSync(file, 'utf8') !== text)
      await atomicWriteFile(file, text, 0o644)
  }
  const stale = present.filter((name) => !files.has(name))
  for (const name of stale) rmSync(join(paths.networkd, name))
  return stale.flatMap((name) => /-((?:vlan|bond)\d+)\.netdev$/.exec(name)?.[1] ?? [])
}

/** Puts settings into effect without saving them. */
export async function applyNetwork(
  paths: AppliancePaths,
  settings: readonly CardSettings[] | null,
  run: RunTool,
): Promise<void> {
  // networkd never deletes an interface. A VLAN interface does not exist if its card or bond is missing.
  for (const name of await writeNetworkd(paths, settings))
    await run('ip', ['link', 'delete', name]).catch(() => '')
  await run('networkctl', ['reload'])
}
