/** Placeholders for the names of erased people and their files. They are stored, so they never change. */
import type { Directory, PersonRecord } from './directory.ts'

export const erasedPersonName = 'Erased person'
export const erasedFileName = 'Erased file'

/** Setting: the numbers of the erased people whose names have been removed. */
export const scrubbedSetting = 'scrubbed-people'

/** Erased people whose names remain, because an older version erased them. */
export function unscrubbedPeople(directory: Pick<Directory, 'people' | 'setting'>): PersonRecord[] {
  const scrubbed = new Set(directory.setting<number[]>(scrubbedSetting, []))
  return [...directory.people.values()]
    .filter(({ status, no }) => status === 'erased' && !scrubbed.has(no))
    .sort((a, b) => a.no - b.no)
}
