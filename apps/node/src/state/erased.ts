/** Placeholders for the names of erased people and their files. They are stored, so they never change. */

import type { Directory, PersonRecord } from './directory.ts'
import { coreSupports } from './feature-gates.ts'

export { erasedPersonName } from '@holdfast/api/contract/node-text'
export const erasedFileName = 'Erased file'

/** Releases before 0.5.0 left names in escalations and alerts, so their erasures are completed once more. */
export const scrubbedPeopleKey = (directory: Pick<Directory, 'nodes' | 'settings'>) =>
  coreSupports(directory, 'linkedCopies') ? 'scrubbed-copies' : 'scrubbed-people'

/** Erased people whose names remain, because an older version erased them. */
export function unscrubbedPeople(
  directory: Pick<Directory, 'nodes' | 'people' | 'settings'>,
): PersonRecord[] {
  const scrubbed = new Set(directory.settings.get(scrubbedPeopleKey(directory)))
  return [...directory.people.values()]
    .filter(({ status, no }) => status === 'erased' && !scrubbed.has(no))
    .sort((a, b) => a.no - b.no)
}
