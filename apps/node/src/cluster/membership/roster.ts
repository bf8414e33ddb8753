import { msg } from '@holdfast/api/contract/node-text'
import type { KnownPeer, MembershipFile } from '../../data/membership.ts'
import type { KnownMember } from '../../peer/peer-server.ts'
import type { Directory } from '../../state/directory.ts'

/** Why a node that is a member no more serves nobody. */
export const removedText = msg`This node was removed from the cluster; to use it again, stop it and run holdfast cluster join.`

export interface RosterOptions {
  nodeId: string
  /** Null until this node has opened its state. */
  directory: () => Directory | null
  /** Whether the state of this node is the cluster's. */
  hasState: () => boolean
  membership: MembershipFile
}

/** Who belongs to the cluster, for everybody who asks in this process. */
export class Roster {
  readonly #o: RosterOptions
  /** The others as this node knew them when it last had the state; a new one has them from its admission. */
  #remembered: readonly KnownPeer[]

  constructor(options: RosterOptions) {
    this.#o = options
    this.#remembered = options.membership.read()?.peers ?? []
  }

  /** The other members of today, as far as their addresses are known. */
  peers(): readonly KnownPeer[] {
    const { directory, nodeId } = this.#o
    const known = [...(directory()?.nodes.values() ?? [])].flatMap(
      ({ id, name, address, httpsPort, peerPort, peerKey }) =>
        id !== nodeId && address !== null && peerPort !== null
          ? [{ nodeId: id, name, address, httpsPort: httpsPort ?? 0, peerPort, peerKey }]
          : [],
    )
    return known.length > 0 ? known : this.#remembered
  }

  /** A member by its id, with the key by which it is known; null: it is none. */
  member(nodeId: string): KnownMember | null {
    const node = this.#o.directory()?.nodes.get(nodeId)
    if (node !== undefined) return { nodeId, name: node.name, peerKey: node.peerKey }
    // Before it has its own state, a new node knows the others from its admission.
    const known = this.#o.hasState() ? undefined : this.#remembered.find((peer) => peer.nodeId === nodeId)
    return known ?? null
  }

  /** Keeps the others for a start without the state. */
  remember(): void {
    this.#o.membership.update({ peers: [...this.peers()] })
  }
}
