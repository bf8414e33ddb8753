/** Releases before 0.5.0 left the names of erased people in notices, file names, escalations and alerts. */
import { scrubNames } from '../../state/apply/erased-names.ts'
import type { Handler } from '../../state/applying.ts'
import type { Directory, PersonRecord } from '../../state/directory.ts'

export function unscrubbedPeople({
  people,
  settings,
}: Pick<Directory, 'people' | 'settings'>): PersonRecord[] {
  const scrubbed = new Set(settings.get('scrubbed-copies'))
  return [...people.values()]
    .filter(({ status, no }) => status === 'erased' && !scrubbed.has(no))
    .sort((a, b) => a.no - b.no)
}

export const scrubErased: Handler<Record<string, never>> = (applying) => {
  const people = unscrubbedPeople(applying.directory)
  if (people.length > 0) scrubNames(applying, people)
}
