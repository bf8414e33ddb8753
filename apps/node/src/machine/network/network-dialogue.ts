/** The console's network menu. Changes need no confirmation, because the console cannot be locked out. */
import {
  type CardSettings,
  type ClientId,
  cardSettingsSchema,
  machineLimits,
  type NetworkCard,
  primaryOf,
  searchDomainsSchema,
  timeServersSchema,
  withCard,
} from '@holdfast/api/contract/machine'
import type { TimeView } from '@holdfast/api/contract/time'
import type { Dialogue } from '../console/dialogue.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import { addressFault, gatewayFault, hostOf, ipFamily, isAddress, prefixOfMask } from './addresses.ts'
import { networkCards } from './cards.ts'
import { dhcpSettings, settingsFault, timeServersFault } from './check.ts'
import { defaultClientId } from './client-id.ts'
import { completeSettings } from './complete-settings.ts'
import {
  hasSharedAddress,
  savedSettings,
  savedTimeServers,
  setCards,
  setTimeServers,
} from './saved-network.ts'

interface NetworkDialogueOptions {
  paths: AppliancePaths
  run: RunTool
  dialogue: Dialogue
  timeServer: TimeView['timeServer']
}

class Cancelled extends Error {}

const words = (text: string) => text.split(/[\s,]+/).filter(Boolean)

export async function networkDialogue(options: NetworkDialogueOptions): Promise<void> {
  const { paths, dialogue, timeServer } = options
  const cards = networkCards(paths)
  const settings = savedSettings(paths, cards)
  dialogue.write('')
  for (const [index, card] of cards.entries()) {
    dialogue.write(`[${index + 1}] ${card.name}  ${card.mac}  ${linkState(card)}`)
    const primary = backedUpCard(cards, settings, card)
    dialogue.write(`    ${primary ? `backup for ${primary.name}` : summary(settings[index]!, card)}`)
  }
  if (cards.length > 1 && hasSharedAddress(paths))
    dialogue.write('All cards share the static address until you save the settings of a card.')
  const servers = savedTimeServers(paths).join(' ') || 'from DHCP'
  dialogue.write(
    `[T] Time servers: ${servers} (${timeServer === 'reached' ? 'synchronised' : 'not synchronised'})`,
  )
  const choice = await dialogue.ask('Network: card number, T for time servers, or Enter to go back')
  try {
    if (choice.toUpperCase() === 'T') await editTimeServers(options)
    else if (cards[Number(choice) - 1] !== undefined)
      await editCard(options, cards, settings, Number(choice) - 1)
  } catch (error) {
    if (!(error instanceof Cancelled)) throw error
  }
}

function linkState({ hasLink, isMissing, bond }: NetworkCard): string {
  if (!hasLink) return isMissing ? 'not detected' : 'no link'
  return bond ? `link up, ${bond.isActive ? 'active' : 'standby'} in ${bond.name}` : 'link up'
}

const backedUpCard = (
  cards: readonly NetworkCard[],
  settings: readonly CardSettings[],
  backup: NetworkCard,
) => cards.find(({ mac }) => mac !== backup.mac && mac === primaryOf(settings, backup.mac))

function summary({ mode, addresses, gateway, vlan }: CardSettings, card: NetworkCard): string {
  if (mode === 'off') return 'disabled'
  const parts = [
    mode === 'dhcp' ? `DHCP ${card.addresses.join(' ') || '(no address)'}` : `static ${addresses.join(' ')}`,
    gateway !== null && `gateway ${gateway}`,
    vlan !== null && `VLAN ${vlan}`,
  ]
  return parts.filter(Boolean).join(', ')
}

const keys = 'Enter keeps the value in brackets, - clears it, and Q cancels.'

/** Repeats the question until the answer has no fault. */
async function askValid(
  dialogue: Dialogue,
  question: string,
  current: string,
  faultOf: (answer: string) => string | null,
): Promise<string> {
  for (;;) {
    const typed = await dialogue.ask(`${question} [${current || 'none'}]`)
    if (typed.toUpperCase() === 'Q') throw new Cancelled()
    const answer = typed === '-' ? '' : typed || current
    const fault = faultOf(answer)
    if (fault === null) return answer
    dialogue.write(fault)
  }
}

async function editCard(
  { paths, run, dialogue }: NetworkDialogueOptions,
  cards: readonly NetworkCard[],
  saved: readonly CardSettings[],
  index: number,
): Promise<void> {
  const primary = backedUpCard(cards, saved, cards[index]!)
  if (primary !== undefined)
    return await dialogue.tell(`This is a backup card. Choose ${primary.name} to change the bond.`)
  dialogue.write(keys)
  for (let card = saved[index]!; ;) {
    card = await askCard(dialogue, card, defaultClientId(paths))
    if (card.mode !== 'off') card.backups = await askBackups(dialogue, card, cards, saved)
    // A shared address belongs to no card yet, so it moves to the card that is given a static address.
    const isMoved = card.mode === 'static' && hasSharedAddress(paths)
    const others = saved.map((each) => (isMoved ? dhcpSettings(each.mac) : each))
    const settings = completeSettings(paths, withCard(others, card))
    const fault = settingsFault(settings, cards)
    if (fault === null) {
      await setCards(paths, settings, run)
      return await dialogue.tell("Saved. The node's certificate will include a new address within 1 minute.")
    }
    dialogue.write(fault)
  }
}

const modes = ['dhcp', 'static', 'off'] as const

async function askCard(
  dialogue: Dialogue,
  current: CardSettings,
  defaultId: ClientId,
): Promise<CardSettings> {
  const number = await askValid(
    dialogue,
    'Mode: 1 DHCP, 2 static address, 3 disabled',
    String(modes.indexOf(current.mode) + 1),
    (answer) => (/^[123]$/.test(answer) ? null : 'Enter 1, 2 or 3.'),
  )
  const card = { ...dhcpSettings(current.mac), mode: modes[Number(number) - 1]! }
  if (card.mode === 'off') return card
  if (card.mode === 'static') {
    const address = await askAddress(dialogue, current.addresses[0] ?? '')
    card.addresses = [...new Set([address, ...current.addresses.slice(1)])]
    const gateway = await askValid(dialogue, 'Gateway', current.gateway ?? '', (answer) =>
      answer === '' ? null : gatewayFault(answer, address),
    )
    card.gateway = gateway || null
  } else card.clientId = await askClientId(dialogue, current.clientId ?? defaultId)
  const dns = await askValid(dialogue, 'DNS servers', current.dns.join(' '), (answer) =>
    words(answer).length <= machineLimits.dnsServers && words(answer).every(isAddress)
      ? null
      : `Enter at most ${machineLimits.dnsServers} IP addresses, separated by spaces.`,
  )
  const domains = await askValid(
    dialogue,
    'Search domains',
    current.searchDomains?.join(' ') ?? '',
    (answer) =>
      searchDomainsSchema.safeParse(words(answer)).success
        ? null
        : `Enter at most ${machineLimits.searchDomains} domains, separated by spaces.`,
  )
  const vlan = await askValid(dialogue, 'VLAN ID', String(current.vlan ?? ''), (answer) =>
    answer === '' || cardSettingsSchema.shape.vlan.safeParse(Number(answer)).success
      ? null
      : 'The VLAN ID must be 1 to 4094.',
  )
  // The console cannot edit routes, so it drops those that the new address cannot reach.
  const routes = current.routes.filter(
    ({ gateway }) =>
      card.mode === 'dhcp' || card.addresses.some((each) => gatewayFault(gateway, each) === null),
  )
  return {
    ...card,
    dns: words(dns),
    vlan: vlan === '' ? null : Number(vlan),
    routes,
    searchDomains: words(domains),
    backups: current.backups ?? [],
  }
}

async function askClientId(dialogue: Dialogue, current: ClientId): Promise<ClientId> {
  const question = 'DHCP client identifier: 1 MAC address, 2 DUID'
  const number = await askValid(dialogue, question, current === 'mac' ? '1' : '2', (answer) =>
    /^[12]$/.test(answer) ? null : 'Enter 1 or 2.',
  )
  return number === '1' ? 'mac' : 'duid'
}

async function askBackups(
  dialogue: Dialogue,
  { mac: primary, backups = [] }: CardSettings,
  cards: readonly NetworkCard[],
  saved: readonly CardSettings[],
): Promise<string[]> {
  const numberOf = (mac: string) => String(cards.findIndex((card) => card.mac === mac) + 1)
  const free = cards.filter(({ mac }) => mac !== primary && (primaryOf(saved, mac) ?? primary) === primary)
  if (free.length === 0) return []
  const numbers = free.map(({ mac }) => numberOf(mac))
  const question = `Bond with backup cards: ${free.map(({ mac, name }) => `${numberOf(mac)} ${name}`).join(', ')}`
  const chosen = await askValid(dialogue, question, backups.map(numberOf).join(' '), (answer) =>
    words(answer).length <= machineLimits.backupCards && words(answer).every((each) => numbers.includes(each))
      ? null
      : `Enter at most ${machineLimits.backupCards} of the listed numbers, separated by spaces.`,
  )
  return words(chosen).map((number) => cards[Number(number) - 1]!.mac)
}

/** The prefix length has its own question, because the console's US keyboard layout hides the slash on other keyboards. */
async function askAddress(dialogue: Dialogue, current: string): Promise<string> {
  for (let host = hostOf(current); ;) {
    host = await askValid(dialogue, 'IP address', host, (answer) => {
      if (answer.includes('/')) return addressFault(answer)
      return isAddress(answer) ? null : 'Enter an IP address, such as 10.0.0.5.'
    })
    if (host.includes('/')) return host
    const family = ipFamily(host)
    const usual = family === ipFamily(hostOf(current)) ? current.split('/')[1]! : family === 4 ? '24' : '64'
    const bits = family === 4 ? 32 : 128
    const lengthOf = (answer: string) => prefixOfMask(answer) ?? Number(answer)
    const prefix = await askValid(dialogue, 'Prefix length or netmask', usual, (answer) =>
      Number.isInteger(lengthOf(answer)) && lengthOf(answer) >= 1 && lengthOf(answer) <= bits
        ? null
        : `Enter a prefix length from 1 to ${bits}, or a netmask such as 255.255.255.0.`,
    )
    const address = `${host}/${lengthOf(prefix)}`
    const fault = addressFault(address)
    if (fault === null) return address
    dialogue.write(fault)
  }
}

async function editTimeServers({ paths, run, dialogue }: NetworkDialogueOptions): Promise<void> {
  dialogue.write(keys)
  const servers = await askValid(dialogue, 'Time servers', savedTimeServers(paths).join(' '), (answer) =>
    timeServersSchema.safeParse(words(answer)).success
      ? timeServersFault(words(answer))
      : `Enter at most ${machineLimits.timeServers} IP addresses or host names, separated by spaces.`,
  )
  await setTimeServers(paths, words(servers), run)
  await dialogue.tell('Saved. Open this menu again to see whether the clock is synchronised.')
}
