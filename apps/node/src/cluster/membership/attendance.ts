import type { EtcdMember } from '../../log/etcd/etcd-client.ts'

/** After so long without a sign of life a member counts as gone, ms. */
const goneMs = 5000

/** By which of the two ways a member is there. */
export interface Contact {
  /** Its etcd takes part in Raft. */
  raft: boolean
  /** The link from this node to it is open. */
  link: boolean
}

export interface AttendanceOptions {
  nodeId: string
  /** etcd's members as last known. */
  members: () => readonly EtcdMember[]
  /** Whether this node's own etcd answers. */
  runs: () => boolean
  /** Whether a member has told of itself through the log lately; of this one too. */
  tells: (nodeId: string) => boolean
  /** Milliseconds since a member's etcd answered on its port for Raft. */
  silentMs: (nodeId: string) => number
  isLinked: (nodeId: string) => boolean
}

/**
 * Who is there: the one judgement for `/readyz`, the state of the cluster, removals and updates. Only what was heard in the last
 * seconds counts. While this node can write into the log, a member is there when it does so too; otherwise perhaps nobody can,
 * and a member is there when its etcd answers.
 */
export class Attendance {
  readonly #o: AttendanceOptions

  constructor(options: AttendanceOptions) {
    this.#o = options
  }

  /** Whether a member's vote can be counted on. */
  isThere(nodeId: string): boolean {
    const { nodeId: own, runs, tells, silentMs } = this.#o
    // One slow status call must not count against this node sooner than silence counts against the others.
    if (nodeId === own) return tells(own) || runs()
    return tells(own) ? tells(nodeId) : silentMs(nodeId) < goneMs
  }

  contact(nodeId: string): Contact {
    const link = nodeId === this.#o.nodeId || this.#o.isLinked(nodeId)
    return { raft: this.isThere(nodeId), link }
  }

  /** Members that vote, and how many of them are there, this one included; null: not known yet. */
  get voters(): { voters: number; healthy: number } | null {
    const count = this.votersAmong(this.#o.members())
    return count.voters === 0 ? null : count
  }

  votersAmong(members: readonly EtcdMember[]): { voters: number; healthy: number } {
    const voters = members.filter((member) => !member.learner)
    return { voters: voters.length, healthy: voters.filter(({ name }) => this.isThere(name)).length }
  }

  /** Whether the others are a majority without this node. */
  get isSpare(): boolean {
    const { voters, healthy } = this.voters ?? { voters: 0, healthy: 0 }
    return healthy - 1 > voters / 2
  }
}
