import type { AppliancePaths } from '../paths.ts'
import type { SetupFile } from '../setup/setup-file.ts'
import type { RunTool } from '../tools.ts'
import { networkCards } from './cards.ts'
import { settingsFault } from './check.ts'
import { setCards, setSharedAddress, setTimeServers } from './saved-network.ts'

/** Applies the `network` of a set-up file. @throws Error if the machine has no such card */
export async function setUpNetwork(
  paths: AppliancePaths,
  network: NonNullable<SetupFile['network']>,
  run: RunTool,
): Promise<void> {
  const { card: wanted, address, gateway = null, vlan = null, dns = [], ntp } = network
  if (wanted === undefined) return await setSharedAddress(paths, network, run)
  // This early in the boot, udev may still be detecting and renaming the cards.
  await run('udevadm', ['settle', '--timeout=30']).catch(() => '')
  const cards = networkCards(paths)
  const card = cards.find(({ name, mac }) => name === wanted || mac === wanted.toLowerCase())
  if (card === undefined) {
    const known = cards.map(({ name, mac }) => `${name} (${mac})`).join(', ') || 'none'
    throw new Error(`This machine has no network card ${wanted}. Its cards: ${known}.`)
  }
  const settings = [
    { mac: card.mac, mode: 'static' as const, addresses: [address], gateway, vlan, dns, routes: [] },
  ]
  const fault = settingsFault(settings, cards)
  if (fault !== null) throw new Error(fault)
  await setCards(paths, settings, run)
  if (ntp.length > 0) await setTimeServers(paths, ntp, run)
}
