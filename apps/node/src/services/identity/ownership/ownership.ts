import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type {
  OwnershipApi,
  OwnershipQuery,
  ResourceKind,
  ResourceView,
  TakeOverInput,
} from '@holdfast/api/contract/ownership'
import { type Action, allowed } from '@holdfast/api/contract/policy'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import { callerActor } from '../../../state/commands.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { ownedView, ownerOf, resourcesOf, takeOverRefusal } from '../../../state/ownership.ts'

/** The query that shows each kind's destination. */
const readActions: Record<ResourceKind, Action> = {
  program: 'tokens.list',
  webhook: 'tokens.list',
  'delivery-rule': 'alerts.config',
  'mail-relay': 'alerts.config',
  'audit-forwarding': 'auditForwarding.status',
  'backup-target': 'backupTarget.status',
}

/** Lists the resources with their owners, and lets staff take them over. */
export class OwnershipService implements Part, OwnershipApi {
  readonly name = 'ownership'
  readonly api = { ownership: this }
  readonly #o: Pick<Authority, 'directory' | 'proposer'>

  constructor(options: Pick<Authority, 'directory' | 'proposer'>) {
    this.#o = options
  }

  list({ owner }: OwnershipQuery, caller: Caller): ResourceView[] {
    const { directory } = this.#o
    const me = directory.people.get(caller.personId)
    const rank = (view: ResourceView) => (view.isPaused ? 0 : view.owner?.hasLapsed ? 1 : 2)
    return resourcesOf(directory)
      .filter(({ id }) => owner === undefined || ownerOf(directory, id)?.id === owner)
      .map((resource): ResourceView => {
        const { id, kind, name, destination, sendsData } = resource
        const owned = ownedView(directory, resource)
        return {
          ...{ id, kind, name, sendsData, ...owned },
          destination: allowed(readActions[kind], caller.role) ? destination : null,
          mayTakeOver:
            me !== undefined &&
            (owned.owner?.id !== me.id || owned.owner.hasLapsed === true) &&
            takeOverRefusal(directory, me, resource) === null,
        }
      })
      .sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name))
  }

  async takeOver(value: TakeOverInput, caller: Caller): Promise<void> {
    if (!coreSupports(this.#o.directory, 'ownership'))
      throw new HoldfastError(
        'conflict',
        msg`Taking over is available when every node of the cluster has been updated.`,
      )
    await this.#o.proposer.propose('ownership.takeOver', callerActor(caller), value)
  }
}
