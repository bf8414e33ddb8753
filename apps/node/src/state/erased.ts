/** Placeholders for the names of erased people and their files. They are stored, so they never change. */

import type { Directory, PersonRecord } from './directory.ts'

export { erasedPersonName } from '@holdfast/api/contract/node-text'
export const erasedFileName = 'Erased file'

/** Erased people whose names remain, because an older version erased them. */
export function unscrubbedPeople(directory: Pick<Directory, 'people' | 'settings'>): PersonRecord[] {
  const scrubbed = new Set(directory.settings.get('scrubbed-copies'))
  return [...directory.people.values()]
    .filter(({ status, no }) => status === 'erased' && !scrubbed.has(no))
    .sort((a, b) => a.no - b.no)
}
