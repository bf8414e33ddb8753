import { type CardSettings, disabledCard } from '@holdfast/api/contract/machine'
import type { AppliancePaths } from '../paths.ts'
import { defaultClientId } from './client-id.ts'
import { savedCards } from './saved-network.ts'

/**
 * Turns a change into the settings to apply and save.
 *
 * - An omitted optional field keeps its saved value, so a program that does not know bonds leaves them intact. Such a program
 *   takes a backup card out of its bond by enabling it.
 * - Default values are left out, so that a rollback to a version without these fields can still read `cards.json`.
 * - Unlisted backup cards are added.
 */
export function completeSettings(paths: AppliancePaths, change: readonly CardSettings[]): CardSettings[] {
  const saved = savedCards(paths) ?? []
  const listed = (mac: string) => change.find((card) => card.mac === mac)
  const settings = change.map((card): CardSettings => {
    const previous = card.mode === 'off' ? undefined : saved.find(({ mac }) => mac === card.mac)
    const {
      backups = previous?.backups?.filter((mac) => (listed(mac)?.mode ?? 'off') === 'off') ?? [],
      searchDomains = previous?.searchDomains ?? [],
      clientId = previous?.clientId ?? defaultClientId(paths),
      ...required
    } = card
    return {
      ...required,
      ...(backups.length > 0 && { backups }),
      ...(searchDomains.length > 0 && { searchDomains }),
      ...(clientId !== defaultClientId(paths) && { clientId }),
    }
  })
  const unlisted = settings.flatMap(({ backups = [] }) => backups).filter((mac) => listed(mac) === undefined)
  return [...settings, ...unlisted.map(disabledCard)]
}
