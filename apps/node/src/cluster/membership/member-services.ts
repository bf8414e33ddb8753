import { HoldfastError } from '@holdfast/api/contract/errors'
import { type Service, services } from '../../config/config.ts'

/** A member has no worker processes, so it can leave out only the services without which the node still works. */
const optional: readonly Service[] = ['discovery', 'ui']

/** The services that a member needs and that the list lacks. */
export const missingServices = (listed: readonly Service[]): Service[] =>
  services.filter((service) => !optional.includes(service) && !listed.includes(service))

/** @throws HoldfastError `conflict` if a node with these services cannot become a member */
export function assertMemberServices(listed: readonly Service[]): void {
  const missing = missingServices(listed)
  if (missing.length > 0)
    throw new HoldfastError(
      'conflict',
      `A cluster member cannot use worker processes. Add ${missing.join(', ')} to the setting services, and restart the node.`,
    )
}
