import type { AppliancePaths } from '../paths.ts'
import type { SetupFile } from '../setup/setup-file.ts'
import type { RunTool } from '../tools.ts'
import { networkCards } from './cards.ts'
import { dhcpSettings, settingsFault } from './check.ts'
import { completeSettings } from './complete-settings.ts'
import { setCards, setSharedAddress, setTimeServers } from './saved-network.ts'

/** Applies the `network` of a set-up file. @throws Error if the machine has no such card */
export async function setUpNetwork(
  paths: AppliancePaths,
  network: NonNullable<SetupFile['network']>,
  run: RunTool,
): Promise<void> {
  const {
    card,
    address,
    gateway = null,
    vlan = null,
    dns = [],
    backups = [],
    searchDomains = [],
    ntp,
  } = network
  if (card === undefined) {
    if (address !== undefined) await setSharedAddress(paths, { ...network, address }, run)
    return
  }
  // This early in the boot, udev may still be detecting and renaming the cards.
  await run('udevadm', ['settle', '--timeout=30']).catch(() => '')
  const cards = networkCards(paths)
  const macOf = (wanted: string) => {
    const found = cards.find(({ name, mac }) => name === wanted || mac === wanted.toLowerCase())
    if (found !== undefined) return found.mac
    const known = cards.map(({ name, mac }) => `${name} (${mac})`).join(', ') || 'none'
    throw new Error(`This machine has no network card ${wanted}. Its cards: ${known}.`)
  }
  const settings = completeSettings(paths, [
    {
      ...dhcpSettings(macOf(card)),
      ...(address !== undefined && { mode: 'static', addresses: [address] }),
      gateway,
      vlan,
      dns,
      searchDomains,
      backups: backups.map(macOf),
    },
  ])
  const fault = settingsFault(settings, cards)
  if (fault !== null) throw new Error(fault)
  await setCards(paths, settings, run)
  if (ntp.length > 0) await setTimeServers(paths, ntp, run)
}
