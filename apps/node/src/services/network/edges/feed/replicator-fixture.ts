import { lineClasses } from '@holdfast/api/contract/edges'
import type { ReplicaPosition, StateFrame } from '../../../../edge/link/protocol.ts'
import { Replica } from '../../../../edge/replica/replica.ts'
import type { Effect } from '../../../../state/effects.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { Feed } from './feed.ts'
import { Replicator } from './replicator.ts'

export const edgeId = idOf('e', 1)

/** Invites an edge node that replicates all channels with their whole history. */
export function inviteEdge(core: TestMachine): void {
  core.control('edge.invite', {
    id: edgeId,
    name: 'far',
    hash: 'far',
    lifeMs: 9e9,
    channels: null,
    days: null,
  })
}

/** An edge whose line can be cut between any two frames. */
export class TestEdge implements Disposable {
  readonly machine: TestMachine
  readonly state: Replica
  core: TestMachine
  /** Bytes that a frame may take on the line. */
  room = 100_000
  /** Commits that the core's database has and its main thread has not heard of yet. */
  unheard = 0
  /** The effects of the stored frames. */
  readonly effects: Effect[] = []
  #follower: Replicator | null = null
  #parts: StateFrame[] = []

  /** @param machine an empty one */
  constructor(coreNode: TestMachine, machine = new TestMachine()) {
    this.machine = machine
    this.state = new Replica(machine.db)
    this.core = coreNode
  }

  /** Takes at most so many frames; true: it has everything. */
  follow(most: number, version = '1'): boolean {
    const { machine, db } = this.core
    if (this.#follower === null) {
      const heard = () => machine.index - this.unheard
      this.#follower = new Replicator({
        edgeId,
        feed: new Feed(db, machine.directory),
        log: {
          get index() {
            return heard()
          },
        },
        directory: machine.directory,
        clock: { now: () => machine.at },
        version,
        isTextUsedUp: () => false,
      })
      this.#follower.begin(JSON.parse(JSON.stringify(this.state.place())) as ReplicaPosition)
    }
    // Home's node hears of each commit; here the follower looks at all channels.
    for (const { no } of machine.directory.channels.values()) this.#follower.written(no, true)
    for (let frames = 0; frames < most; frames++) {
      const frame = this.#next(this.#follower)
      if (frame === null) return true
      this.#parts.push(JSON.parse(JSON.stringify(frame)) as StateFrame)
      if (frame.index !== undefined)
        for (const effect of this.state.store(this.#parts.splice(0)).effects) this.effects.push(effect)
    }
    return false
  }

  #next(follower: Replicator): StateFrame | null {
    for (const kind of lineClasses) {
      const frame = follower.next(kind, this.room)
      if (frame !== null) return frame
    }
    return null
  }

  /** Home's node tells its lines of marks as they move. */
  hear(effects: readonly Effect[]): void {
    for (const effect of effects) if (effect.e === 'marks') this.#follower?.moved(effect.marks)
  }

  /** As the core's node does when a group has changed. */
  rescope(): void {
    this.#follower?.rescope()
  }

  addUnrecorded(sessionId: string): void {
    this.#follower?.addUnrecorded(sessionId)
  }

  cut(): void {
    this.#follower = null
    this.#parts = []
  }

  [Symbol.dispose](): void {
    this.machine[Symbol.dispose]()
  }
}
