import type { PersonName } from '@holdfast/api/contract/people'
import { isBuiltInSender } from '../../../state/built-in-programs.ts'
import type { Directory } from '../../../state/directory.ts'

/** The names of these people, by default of everybody. Erased people have none. */
export function personNames(directory: Directory, ids?: readonly string[]): PersonName[] {
  const { people } = directory
  return (ids?.flatMap((id) => people.get(id) ?? []) ?? [...people.values()])
    .filter(({ status }) => status !== 'erased')
    .map(({ id, name, displayName, kind, role, status, can }) => ({
      id,
      name,
      displayName,
      kind,
      role,
      status,
      isProgram: can !== null,
      ...(can !== null && isBuiltInSender(directory, id) && { isBuiltIn: true }),
    }))
}
