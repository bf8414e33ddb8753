import type { EtcdMember } from '../../log/etcd/etcd-client.ts'

/** A member counts as unavailable after this long without a response. */
const goneMs = 5000

/** Whether a member is reachable over each of the 2 connections. */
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
  /** Whether a member, which may be this node, has recently written a status report to the log. */
  tells: (nodeId: string) => boolean
  /** The time since a member's etcd last responded on its Raft port. */
  silentMs: (nodeId: string) => number
  isLinked: (nodeId: string) => boolean
}

/**
 * The single liveness check for `/readyz`, the cluster status, removals and updates. It uses only the last few seconds. While this
 * node can write to the log, a member is available if it writes its reports too. Otherwise the log may be unwritable for everyone, and
 * a member is available if its etcd responds.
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

  /** The number of voters, and how many of them are available, including this node. Null if not known yet. */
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
