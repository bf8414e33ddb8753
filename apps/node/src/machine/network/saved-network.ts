/**
 * The network settings on the data partition. `cards.json` holds them per card. Without it, `10-fixed.network` gives one static
 * address to every card: the format of set-up files that name no card. Without either, all cards use DHCP.
 */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type CardSettings, type NetworkCard, networkSettingsSchema } from '@holdfast/api/contract/machine'
import { atomicWriteFile, ensureDir, syncFolder } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import { dhcpSettings } from './check.ts'
import { applyNetwork } from './networkd.ts'

const cardsFile = (paths: AppliancePaths) => join(paths.network, 'cards.json')
/** networkd reads it through a link in /etc. */
const sharedFile = (paths: AppliancePaths) => join(paths.network, '10-fixed.network')
/** timesyncd reads it through a link in /etc. */
const timeFile = (paths: AppliancePaths) => join(paths.network, 'timesyncd.conf')

const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : '')

/** The values of a key in a systemd configuration file. */
function valuesIn(file: string, key: string): string[] {
  const lines = [...textOf(file).matchAll(new RegExp(`^${key}=(.*)$`, 'gm'))]
  return lines.flatMap(([, values = '']) => values.split(/\s+/).filter(Boolean))
}

async function save(paths: AppliancePaths, file: string, text: string): Promise<void> {
  await ensureDir(paths.network, 0o755)
  await atomicWriteFile(file, text, 0o644)
}

export const versionOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16)

export const networkVersion = (paths: AppliancePaths): string =>
  versionOf([textOf(cardsFile(paths)), valuesIn(sharedFile(paths), '(?:Address|Gateway)')])

/** null: there are no per-card settings. A damaged file counts as none, so that the console can still replace it. */
export function savedCards(paths: AppliancePaths): CardSettings[] | null {
  try {
    return networkSettingsSchema.parse(JSON.parse(textOf(cardsFile(paths))))
  } catch {
    return null
  }
}

export const hasSharedAddress = (paths: AppliancePaths): boolean =>
  savedCards(paths) === null && existsSync(sharedFile(paths))

/** The saved settings of each card. A shared address is assigned to the first card that has a link. */
export function savedSettings(paths: AppliancePaths, cards: readonly NetworkCard[]): CardSettings[] {
  const saved = savedCards(paths) ?? []
  const first = cards.find(({ hasLink }) => hasLink) ?? cards[0]
  if (first !== undefined && hasSharedAddress(paths))
    saved.push({
      ...dhcpSettings(first.mac),
      mode: 'static',
      addresses: valuesIn(sharedFile(paths), 'Address'),
      gateway: valuesIn(sharedFile(paths), 'Gateway')[0] ?? null,
    })
  return cards.map(({ mac }) => saved.find((card) => card.mac === mac) ?? dhcpSettings(mac))
}

/** Saves per-card settings. Replacing `cards.json` is the commit point. */
export async function saveCards(
  paths: AppliancePaths,
  settings: readonly CardSettings[],
  run: RunTool,
): Promise<void> {
  if (valuesIn(sharedFile(paths), 'NTP').length > 0) await setTimeServers(paths, savedTimeServers(paths), run)
  await save(paths, cardsFile(paths), `${JSON.stringify(settings, null, 2)}\n`)
  rmSync(sharedFile(paths), { force: true })
}

/** Saves and applies settings without a confirmation, for the console and set-up files. */
export async function setCards(
  paths: AppliancePaths,
  settings: readonly CardSettings[],
  run: RunTool,
): Promise<void> {
  await saveCards(paths, settings, run)
  await applyNetwork(paths, settings, run)
}

/** Gives every card the same static address, so that it works whichever single card has the cable. */
export async function setSharedAddress(
  paths: AppliancePaths,
  { address, gateway, ntp }: { address: string; gateway?: string | undefined; ntp: readonly string[] },
  run: RunTool,
): Promise<void> {
  const lines = ['[Match]', 'Type=ether', '', '[Network]', `Address=${address}`, 'LinkLocalAddressing=ipv6']
  if (gateway) lines.push(`Gateway=${gateway}`)
  for (const server of ntp) lines.push(`NTP=${server}`)
  await save(paths, sharedFile(paths), `${lines.join('\n')}\n`)
  rmSync(cardsFile(paths), { force: true })
  await syncFolder(paths.network)
  await applyNetwork(paths, null, run)
}

export function savedTimeServers(paths: AppliancePaths): string[] {
  return [...new Set([...valuesIn(timeFile(paths), 'NTP'), ...valuesIn(sharedFile(paths), 'NTP')])]
}

/** timesyncd tries these servers first, then those from DHCP. */
export async function setTimeServers(
  paths: AppliancePaths,
  servers: readonly string[],
  run: RunTool,
): Promise<void> {
  await save(paths, timeFile(paths), `[Time]\nNTP=${servers.join(' ')}\n`)
  if (valuesIn(sharedFile(paths), 'NTP').length > 0) {
    await save(paths, sharedFile(paths), textOf(sharedFile(paths)).replaceAll(/^NTP=.*\n/gm, ''))
    await run('networkctl', ['reload'])
  }
  await run('systemctl', ['--no-block', 'restart', 'systemd-timesyncd.service'])
}
