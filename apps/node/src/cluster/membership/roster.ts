import { msg } from '@holdfast/api/contract/node-text'
import type { KnownPeer, MembershipFile } from '../../data/membership.ts'
import type { KnownMember } from '../../peer/peer-server.ts'
import type { Directory } from '../../state/directory.ts'

/** The reason that a removed node gives for not serving clients. */
export const removedText = msg`This node was removed from the cluster; to use it again, stop it and run holdfast cluster join.`

export interface RosterOptions {
  nodeId: string
  /** Null until this node has opened its state. */
  directory: () => Directory | null
  /** Whether this node has installed the cluster's state. */
  hasState: () => boolean
  membership: MembershipFile
}

/** The list of cluster members that all parts of this process use. */
export class Roster {
  readonly #o: RosterOptions
  /** The stored peer list, from the last time that this node had the state. A new node gets it with its admission. */
  #remembered: readonly KnownPeer[]

  constructor(options: RosterOptions) {
    this.#o = options
    this.#remembered = options.membership.read()?.peers ?? []
  }

  /** The other current members whose addresses are known. */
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

  /** Looks up a member and its pinned key. Returns null if the node is not a member. */
  member(nodeId: string): KnownMember | null {
    const node = this.#o.directory()?.nodes.get(nodeId)
    if (node !== undefined) return { nodeId, name: node.name, peerKey: node.peerKey }
    // Before it has its own state, a new node knows the others from its admission.
    const known = this.#o.hasState() ? undefined : this.#remembered.find((peer) => peer.nodeId === nodeId)
    return known ?? null
  }

  /** Stores the peer list for a start without the state. */
  remember(): void {
    this.#o.membership.update({ peers: [...this.peers()] })
  }
}
