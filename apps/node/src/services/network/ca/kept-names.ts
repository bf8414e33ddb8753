import { isIP } from 'node:net'
import { isPublicName } from '@holdfast/api/contract/domain'
import { type PermittedNames, permits, permittedWith } from '../../../trust/name-constraints.ts'

/**
 * What a new CA permits without being asked, of the names and addresses by which the nodes are reached:
 * - addresses. Clients do not say which one they called (RFC 6066, section 3), so the CA before cannot serve those for a while;
 * - names that nobody can ask for, such as that of a container;
 * - all of them after a CA without limits, as in a set-up: nobody has chosen names for this facility yet.
 * @param present null: the present CA has no limits
 */
export function keptNames(
  present: PermittedNames | null,
  asked: readonly string[],
  used: readonly string[],
): string[] {
  const next = permittedWith(asked)
  return used
    .filter((name) => permits(present, name) && !permits(next, name))
    .filter((name) => present === null || isIP(name) !== 0 || !isPublicName(name))
}
