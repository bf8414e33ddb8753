import { primaryOf } from '@holdfast/api/contract/machine'
import { networkCards } from '../../../machine/network/cards.ts'
import { savedCards } from '../../../machine/network/saved-network.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import type { Finding } from '../../../platform/alerts.ts'

/** A bond hides its first failure, so nobody would repair it before the second. */
export function bondFindings(paths: AppliancePaths): Finding[] {
  const settings = savedCards(paths)
  if (settings === null) return []
  return networkCards(paths)
    .filter(({ mac, hasLink }) => !hasLink && primaryOf(settings, mac) !== undefined)
    .map(({ name }) => ({
      level: 'warning',
      code: `bond-link:${name}`,
      message: `The bonded network card ${name} has no link. Check the card, its cable and its switch.`,
    }))
}
