/** Network settings as files of systemd-networkd (systemd.network(5), systemd.netdev(5)). */
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { CardSettings } from '@holdfast/api/contract/machine'
import { atomicWriteFile } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'

/** The first matching file applies, so these take precedence over 10-fixed.network and 80-dhcp.network. */
const prefix = '05-holdfast-'
/** Lower than DHCP's 1024, so a static gateway is preferred. */
const firstGatewayMetric = 100
const noAddresses = ['LinkLocalAddressing=no', 'IPv6AcceptRA=no']
const dhcp = ['DHCP=yes', 'LinkLocalAddressing=yes']

const section = (name: string, lines: readonly string[]) => `[${name}]\n${lines.join('\n')}\n\n`

function addressing({ mode, addresses, gateway, dns, routes }: CardSettings, metric: number): string {
  if (mode === 'off') return section('Network', noAddresses)
  const own =
    mode === 'dhcp' ? dhcp : [...addresses.map((each) => `Address=${each}`), 'LinkLocalAddressing=ipv6']
  return [
    section('Network', [...own, ...dns.map((server) => `DNS=${server}`)]),
    ...(dns.length > 0
      ? ['DHCPv4', 'DHCPv6', 'IPv6AcceptRA'].map((name) => section(name, ['UseDNS=no']))
      : []),
    gateway === null ? '' : section('Route', [`Gateway=${gateway}`, `Metric=${metric}`]),
    ...routes.map((route) =>
      section('Route', [`Destination=${route.destination}`, `Gateway=${route.gateway}`]),
    ),
  ].join('')
}

function networkdFiles(settings: readonly CardSettings[]): Map<string, string> {
  const files = new Map<string, string>()
  for (const [index, card] of settings.entries()) {
    const id = card.mac.replaceAll(':', '')
    // A VLAN interface has its card's MAC address, but the type `vlan`.
    const match = section('Match', [`MACAddress=${card.mac}`, 'Type=ether'])
    const addresses = addressing(card, firstGatewayMetric + index)
    if (card.vlan === null) {
      files.set(`${prefix}card-${id}.network`, match + addresses)
      continue
    }
    const name = `vlan${card.vlan}`
    files.set(`${prefix}card-${id}.network`, match + section('Network', [...noAddresses, `VLAN=${name}`]))
    files.set(
      `${prefix}card-${id}-${name}.netdev`,
      section('NetDev', [`Name=${name}`, 'Kind=vlan']) + section('VLAN', [`Id=${card.vlan}`]),
    )
    files.set(`${prefix}${name}.network`, section('Match', [`Name=${name}`]) + addresses)
  }
  files.set(`${prefix}other.network`, section('Match', ['Type=ether']) + section('Network', dhcp))
  return files
}

/**
 * Writes the files to /run, so they are gone after a reboot or power cut.
 * @param settings null: only the image's files and 10-fixed.network apply
 * @returns the VLAN interfaces that are no longer configured
 */
export async function writeNetworkd(
  paths: AppliancePaths,
  settings: readonly CardSettings[] | null,
): Promise<string[]> {
  const files = settings === null ? new Map<string, string>() : networkdFiles(settings)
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
  return stale.flatMap((name) => /-(vlan\d+)\.netdev$/.exec(name)?.[1] ?? [])
}

/** Puts settings into effect without saving them. */
export async function applyNetwork(
  paths: AppliancePaths,
  settings: readonly CardSettings[] | null,
  run: RunTool,
): Promise<void> {
  // networkd never deletes an interface. This one does not exist if its card is missing.
  for (const vlan of await writeNetworkd(paths, settings))
    await run('ip', ['link', 'delete', vlan]).catch(() => '')
  await run('networkctl', ['reload'])
}
