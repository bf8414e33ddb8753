import { type CardSettings, type NetworkCard, primaryOf } from '@holdfast/api/contract/machine'
import { msg } from '@holdfast/api/contract/node-text'
import { networkCards } from '../../../machine/network/cards.ts'
import { savedCards } from '../../../machine/network/saved-network.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import type { Finding } from '../../../platform/alerts.ts'

export function cardFindings(paths: AppliancePaths): Finding[] {
  const settings = savedCards(paths)
  if (settings === null) return []
  const cards = networkCards(paths)
  return [...bondFindings(settings, cards), ...replacementFindings(settings, cards)]
}

/** Settings are bound to MAC addresses, so a new card or machine loses the address that equipment sends to. */
function replacementFindings(settings: CardSettings[], cards: NetworkCard[]): Finding[] {
  const lost = settings.filter(
    ({ mode, mac }) => mode === 'static' && !cards.some((card) => card.mac === mac),
  )
  const known = settings.flatMap(({ mac, backups = [] }) => [mac, ...backups])
  if (lost.length === 0 || cards.every(({ mac }) => known.includes(mac))) return []
  const addresses = lost.flatMap((card) => card.addresses).join(', ')
  const message = msg`The network card with the static address ${addresses} is gone, and a new card uses DHCP. Save the network settings of the new card.`
  return [{ level: 'warning', code: 'card-replaced', message }]
}

/** A bond hides its first failure, so nobody would repair it before the second. */
function bondFindings(settings: CardSettings[], cards: NetworkCard[]): Finding[] {
  return cards
    .filter(({ mac, hasLink }) => !hasLink && primaryOf(settings, mac) !== undefined)
    .map(({ name }) => ({
      level: 'warning',
      code: `bond-link:${name}`,
      message: msg`The bonded network card ${name} has no link. Check the card, its cable and its switch.`,
    }))
}
