/**
 * Starts this node's etcd once that is safe (`raft-start.ts`), or rejoins the cluster if the node has lost Raft log entries.
 *
 * 1. Ask the other members how far they have seen this node's log reach. They respond even before their own etcd runs.
 * 2. Read the local log. This comes second, so that an intact log contains everything that they can have seen.
 * 3. Decide whether to start, wait or rejoin.
 * 4. Compare again whenever a member reconnects, because the only member that knows of a loss may have been down at the start.
 */

import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import { leaderCall, memberCall } from '../../data/calls/definition.ts'
import type { NodeCalls } from '../../data/calls/node-calls.ts'
import { copyHold, type Holds } from '../../data/holds.ts'
import type { KnownPeer } from '../../data/membership.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import { type RaftLog, RaftLogReader, sumOf } from '../../log/etcd/raft-log.ts'
import { peerBounds } from '../../peer/bounds.ts'
import type { PeerCaller } from '../../peer/peer-server.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import { type NewMembership, newMembershipSchema } from '../join/rejoin.ts'
import { positionSchema, type RaftPositions } from './raft-positions.ts'
import {
  comparable,
  decideStart,
  forgottenOf,
  type LogFacts,
  lastOfTerms,
  type OwnLog,
  type RaftPosition,
  type StartFacts,
  type Witness,
} from './raft-start.ts'

const holdCode = 'raft-log'

const againMs = 500
const askMs = 2000
/** After this long, a member starts even if too few peers have responded, because its member list may be out of date. */
const patienceMs = 20_000
/** How often a node that has lost entries checks whether the others have a quorum without it. */
const neededMs = 5000
/** The number of recent terms that are exchanged. Each election starts a term. */
const toldTerms = 64
/** How long a read of the log is reused for comparisons with peers. */
const freshMs = 5000

const questionSchema = z.object({
  heard: positionSchema.nullable(),
  /** The last entry of each term in the caller's log. */
  ends: z.array(z.tuple([z.int(), z.int()])).max(toldTerms),
})

const answerSchema = z.object({
  leader: z
    .object({
      nodeId: z.string().max(64),
      address: z.string().max(255),
      peerPort: z.int(),
      peerKey: z.string().max(100).nullable(),
    })
    .nullable(),
  heard: positionSchema.nullable(),
  runs: z.boolean(),
  entries: z.array(z.tuple([z.int(), z.int(), z.int()])).max(toldTerms),
  log: positionSchema
    .extend({ commit: z.int().min(0), terms: z.array(z.tuple([z.int(), z.int()])).max(toldTerms) })
    .nullable(),
})
type Answer = z.output<typeof answerSchema>
type PeerAddress = NonNullable<Answer['leader']>
type Awake = Witness & Pick<Answer, 'leader'>

/** It has no version gate, because the caller's state may be out of date. */
export const compareCall = memberCall('raft.compare', questionSchema, answerSchema, { timeoutMs: askMs })
export const rejoinCall = leaderCall('raft.rejoin', z.null(), newMembershipSchema, {
  timeoutMs: peerBounds.operationMs,
})

export interface RaftCheckOptions {
  nodeId: string
  etcdFolder: string
  log: EtcdLog
  positions: RaftPositions
  peers: () => readonly KnownPeer[]
  leader: () => PeerAddress | null
  call: NodeCalls['call']
  /** Whether the cluster is writable, and would lose its quorum without this node. */
  isNeeded: () => boolean
  /** An operator has decided that this node continues alone. */
  decided: boolean
  /** Whether the state contains entries that this node can only have applied from its own Raft log. */
  tookPart: () => boolean
  clock: Clock
  logger: Logger
  holds: Holds
  /** The leader gave this node a new id. */
  onRejoined: (position: NewMembership) => void
  onLeftOut: () => void
  restart: (reason: string) => void
}

export class RaftCheck {
  readonly #o: RaftCheckOptions
  readonly #startedMs: number
  /** Why this node must not vote. Null if it may, or the check has not finished. */
  loss: string | null = null
  /** Whether the others are continuing while this node has lost entries. It must then not serve reads, which may be stale or diverged. */
  isLeftOut = false
  #timer: NodeJS.Timeout | null = null
  #stopped = false
  /** Whether etcd was started. */
  #runs = false
  /** The last index of the Raft log when etcd was started. */
  #atStart = 0
  /** The reason for the cluster's latest refusal to readmit this node. */
  #refusal = ''
  readonly #reader: RaftLogReader
  #read: { log: Promise<RaftLog | null>; atMs: number } | null = null

  constructor(options: RaftCheckOptions) {
    this.#o = options
    this.#startedMs = options.clock.monotonic()
    this.#reader = new RaftLogReader(options.etcdFolder)
  }

  start(): void {
    const { holds } = this.#o
    // This node is a clone, and the original participates instead, so it does not matter what this log lacks.
    if (holds.has(copyHold)) holds.release(holdCode)
    else void this.#decide()
  }

  stop(): void {
    this.#stopped = true
    if (this.#timer) clearTimeout(this.#timer)
  }

  /** Answers another member's comparison request, and checks the position that it has seen this node reach. */
  readonly answer = async (
    { heard, ends }: z.output<typeof questionSchema>,
    from: PeerCaller,
  ): Promise<Answer> => {
    const { positions, leader } = this.#o
    if (this.#runs && heard !== null && heard.index > this.#furthest) await this.#examine(heard, from.name)
    const log = await this.#readLog(freshMs)
    return {
      leader: leader(),
      heard: positions.of(from.nodeId),
      runs: this.#runs,
      entries: log === null ? [] : comparable(ownOf(log), ends),
      log: log === null ? null : { ...factsOf(log), index: Math.max(log.index, this.#furthest) },
    }
  }

  /** Reads the log again to see whether it is shorter than a peer remembers, because etcd's last reported index may be stale. */
  async #examine(heard: RaftPosition, by: string): Promise<void> {
    const log = await this.#readLog(0)
    if (log !== null && heard.memberId === log.memberId && heard.index > log.index)
      this.#foundOut(msg`its Raft log ends at entry ${log.index}, but ${by} saw it reach ${heard.index}`)
  }

  /** Repeats the comparison when a member reconnects. */
  async meet(): Promise<void> {
    if (!this.#runs) return
    const facts = await this.#facts(await this.#askAll())
    const { loss } = decideStart(facts)
    if (loss === null) return
    this.#o.logger.warn(evidenceOf(facts), 'the Raft log comparison shows that this node lost entries')
    this.#foundOut(loss)
  }

  /**
   * Handles a loss that is found while etcd runs. If the quorum depends on this node, it has already committed without the lost
   * entries, so this node's vote can do no further harm. The members that still have the entries need that quorum in order to rejoin.
   * This node therefore leaves only once the others have a quorum without it.
   */
  #foundOut(loss: Text): void {
    const { isNeeded, logger } = this.#o
    if (!isNeeded()) this.#stopFor(loss)
    else if (this.#timer === null) {
      logger.warn(
        { reason: inEnglish(loss) },
        'this node will rejoin once the others have a quorum without it',
      )
      this.#later(neededMs, () => this.meet())
    }
  }

  /** This node's state differs from the majority's. It rejoins, because its Raft log may differ as well. */
  diverged(index: number): void {
    this.#stopFor(msg`its state diverged from the other nodes at entry ${index}`)
  }

  /** Handles an exit of etcd whose cause would recur at every start. */
  ended(why: string): void {
    // The leader believes that this node has acknowledged entries that are missing here, or that differ.
    if (/tocommit\(\d+\) is out of range|conflict with committed entry|couldn't find local name/.test(why))
      this.#stopFor(msg`its Raft log lacks entries that it had acknowledged`)
    // etcd creates a log only with the current member list, which rejoining provides.
    else if (why.includes('error validating peerURLs'))
      this.#stopFor(msg`the cluster membership has changed since it was added`)
  }

  async #decide(): Promise<void> {
    const { log, positions, holds, onLeftOut, logger } = this.#o
    try {
      const asked = await this.#askAll()
      const facts = await this.#facts(asked)
      if (this.#stopped) return
      const forgotten = facts.decided ? null : forgottenOf(facts)
      if (forgotten !== null && positions.loss === null) positions.lost(forgotten)
      const { start, loss } = decideStart(facts)
      this.loss = loss && inEnglish(loss)
      if (start === 'start') {
        this.#atStart = facts.log?.index ?? 0
        this.#runs = true
        holds.release(holdCode)
        log.takePart()
        return
      }
      if (loss === null) log.wait(msg`This node is waiting for the other nodes to verify its Raft log.`)
      else this.#tell(loss)
      const wasLeftOut = this.isLeftOut
      this.isLeftOut = start === 'rejoin'
      if (this.isLeftOut && !wasLeftOut) onLeftOut()
      if (start === 'rejoin' && (await this.#rejoin(asked))) return
    } catch (error) {
      logger.warn({ err: error }, 'this node cannot participate yet; retrying')
    }
    this.#later(againMs, () => this.#decide())
  }

  #later(ms: number, look: () => Promise<void>): void {
    if (this.#stopped) return
    this.#timer = setTimeout(() => {
      this.#timer = null
      look().catch((error) => this.#o.logger.debug({ err: error }, 'could not compare the Raft logs'))
    }, ms)
  }

  async #facts(witnesses: readonly Witness[]): Promise<StartFacts> {
    const { positions, nodeId, peers, decided, tookPart, clock } = this.#o
    const log = await this.#readLog(0)
    return {
      decided,
      found: positions.loss,
      log: log && ownOf(log),
      noted: positions.of(nodeId),
      tookPart: tookPart(),
      members: peers().length + 1,
      witnesses,
      patient: clock.monotonic() - this.#startedMs > patienceMs,
      runs: this.#runs,
    }
  }

  async #askAll(): Promise<Awake[]> {
    const asked = await Promise.all(this.#o.peers().map((peer) => this.#ask(peer)))
    return asked.filter((witness) => witness !== null)
  }

  /** Returns null if the peer does not respond. */
  async #ask(peer: KnownPeer): Promise<Awake | null> {
    const { call, positions, logger } = this.#o
    const known = positions.of(peer.nodeId)
    try {
      const log = await this.#readLog(freshMs)
      const question = {
        heard: known && { memberId: known.memberId, index: known.index },
        ends: log === null ? [] : lastOfTerms(factsOf(log)),
      }
      const answer = await call(compareCall, peer, question)
      return { name: peer.name, writes: answer.leader !== null, known, ...answer }
    } catch (error) {
      logger.debug(
        { err: error, node: peer.name },
        "a peer did not answer the query about this node's Raft log",
      )
      return null
    }
  }

  /** Rejoins under a new member id. Returns false if the cluster cannot readmit this node now. */
  async #rejoin(asked: readonly Awake[]): Promise<boolean> {
    const { call, onRejoined, logger } = this.#o
    const leader = asked.find(({ leader }) => leader !== null)?.leader
    if (!leader) return false
    try {
      // Without its Raft log, this node knows the leader only from the other members.
      onRejoined(await call({ ...rejoinCall, target: 'member' }, leader, null))
      return true
    } catch (error) {
      const why = (error as Error).message
      if (why !== this.#refusal)
        logger.warn({ err: error }, 'the cluster has not readmitted this node yet; retrying')
      this.#refusal = why
      return false
    }
  }

  /** Records the loss and restarts, so that this node stops voting. The check at startup then decides with all the evidence. */
  #stopFor(loss: Text): void {
    const { positions, restart } = this.#o
    if (this.#stopped || !this.#runs || positions.loss !== null) return
    positions.lost(loss)
    restart(inEnglish(loss))
  }

  #tell(loss: Text): void {
    const { log, logger, holds } = this.#o
    const reason = msg`This node is not voting, because ${loss}. It rejoins automatically once the other nodes are available. Remove any node that stays down; if a majority is permanently lost, see holdfast cluster recover --plan.`
    log.wait(reason)
    if (!holds.has(holdCode)) logger.error(inEnglish(reason))
    holds.set(holdCode, reason)
  }

  /** The newest entry that this node's log is known to have. */
  get #furthest(): number {
    return Math.max(this.#atStart, this.#o.log.raftIndex)
  }

  /**
   * Reads the Raft log, with a cache. The log cannot change before etcd runs, so it is read only once at a cold start of the cluster,
   * when every member queries every other.
   * @param oldestMs the maximum age of a cached read while etcd runs
   */
  #readLog(oldestMs: number): Promise<RaftLog | null> {
    const { clock } = this.#o
    const atMs = clock.monotonic()
    if (this.#read === null || (this.#runs && atMs - this.#read.atMs > oldestMs)) {
      const log = this.#reader.read()
      log.catch(() => {
        this.#read = null
      })
      this.#read = { log, atMs }
    }
    return this.#read.log
  }
}

/** The evidence of a loss, which is logged for later diagnosis. */
function evidenceOf({ log, noted, witnesses }: StartFacts) {
  const ends = ({ terms, ...ends }: LogFacts) => ({ ...ends, terms: terms.slice(-3) })
  return {
    own: log && ends(log),
    noted,
    others: witnesses.map(({ name, heard, log: theirs, entries }) => ({
      name,
      heard,
      log: theirs && ends(theirs),
      entries: entries.slice(-3).map(([index, term, sum]) => [index, term, sum, log?.sumOf(index) ?? null]),
    })),
  }
}

function factsOf({ memberId, index, commit, terms }: RaftLog): LogFacts {
  return { memberId, index, commit, terms: terms.slice(-toldTerms) }
}

function ownOf(log: RaftLog): OwnLog {
  return { ...factsOf(log), sumOf: (index) => sumOf(log, index) }
}
