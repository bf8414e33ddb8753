/**
 * A seeded, single-threaded simulation of a Raft cluster, without clocks or a network. Members write, hold elections, stop, lose their
 * log folder, or are rolled back with everything on their disk. They start according to `decideStart`.
 */

import { inEnglish } from '@holdfast/api/contract/node-text'
import { randomFrom } from '../../state/simulation-fixture.ts'
import {
  comparable,
  decideStart,
  forgot,
  forgottenOf,
  lastOfTerms,
  type OwnLog,
  type RaftPosition,
  type StartFacts,
  type Witness,
} from './raft-start.ts'

interface Entry {
  term: number
  /** Unique. */
  no: number
}

/** What a member has on its disk. */
interface Disk {
  memberId: string
  /** Null: there is no log. */
  log: Entry[] | null
  commit: number
  /** Entries that its state has. */
  applied: number
  term: number
  positions: Record<string, RaftPosition>
  found: string | null
}

class Member {
  readonly name: string
  disk: Disk
  saved: Disk | null = null
  /** Its daemon is there and answers. */
  up = true
  /** Its etcd takes part. */
  runs = true
  votes = true
  /** Why it did not start the last time. */
  loss: string | null = null

  constructor(name: string) {
    this.name = name
    // It has joined, which is an entry that all have.
    const log = [{ term: 1, no: 0 }]
    this.disk = { memberId: `${name}1`, log, commit: 1, applied: 1, term: 1, positions: {}, found: null }
  }

  get log(): Entry[] {
    return this.disk.log ?? []
  }

  facts(): OwnLog | null {
    const { memberId, log, commit } = this.disk
    if (log === null) return null
    const terms = log.flatMap((entry, i): [number, number][] =>
      entry.term === log[i - 1]?.term ? [] : [[i + 1, entry.term]],
    )
    return { memberId, index: log.length, commit, terms, sumOf: (index) => log[index - 1]?.no ?? null }
  }
}

export type Damage = 'folder' | 'set-back'

export class RaftSimulation {
  readonly members: Member[]
  readonly acknowledged: number[] = []
  /** Counts the members whose divergence was detected, from their committed entries or their state. */
  found = 0
  leader: Member | null = null
  private readonly random: (below: number) => number
  private readonly damages: readonly Damage[]
  private ids = 1
  private entries = 0

  constructor(seed: number, size: number, damages: readonly Damage[]) {
    this.random = randomFrom(seed)
    this.damages = damages
    this.members = Array.from({ length: size }, (_, n) => new Member('abcde'[n] as string))
  }

  step(): void {
    const member = this.members[this.random(this.members.length)] as Member
    const kind = this.random(100)
    if (kind < 40) this.write()
    else if (kind < 55) this.report()
    else if (kind < 65) this.elect(1)
    else if (kind < 72) this.stop(member)
    else if (kind < 76) member.saved = structuredClone(member.disk)
    else if (kind < 82) this.damage(member)
    else if (kind < 90) member.up = true
    else this.decide(member)
  }

  /** Starts all members, and repairs everything that can be repaired. */
  settle(): void {
    for (const member of this.members) member.up = true
    for (let i = 0; i < 20; i += 1) {
      for (const member of this.members) this.decide(member)
      this.writeAsOne()
    }
  }

  /** 1 of 3 members is rolled back and continues with one that was down, before the third, which has the lost entries, returns. */
  goOnWithoutWitness(): void {
    const [setBack, behind, witness] = this.members as [Member, Member, Member]
    setBack.saved = structuredClone(setBack.disk)
    this.stop(behind)
    for (let i = 0; i < 5; i += 1) this.writeAsOne()
    this.stop(setBack)
    this.stop(witness)
    setBack.disk = structuredClone(setBack.saved)
    for (const member of [setBack, behind]) {
      member.up = true
      // Until it has waited for long enough.
      while (!member.runs) this.decide(member)
    }
    this.writeAsOne()
    witness.up = true
    this.decide(witness)
  }

  /** Raft repeats an election until a candidate wins, so the outcome here does not depend on the choice of candidate. */
  private writeAsOne(): void {
    this.elect(this.members.length)
    this.write()
    this.report()
  }

  /** Whether all that was acknowledged is in the log of the leader. */
  missing(): number[] {
    if (this.leader === null) return []
    const there = new Set(this.leader.log.map(({ no }) => no))
    return this.acknowledged.filter((no) => !there.has(no))
  }

  private get voters(): Member[] {
    return this.members.filter(({ votes }) => votes)
  }

  private isMajority(members: readonly Member[]): boolean {
    return members.filter(({ votes }) => votes).length > this.voters.length / 2
  }

  private get running(): Member[] {
    return this.members.filter(({ runs }) => runs)
  }

  /** Whether the cluster is writable, and would lose its quorum without this member. */
  private isNeeded(member: Member): boolean {
    const others = this.running.filter((other) => other !== member)
    return this.leader !== null && this.isMajority(this.running) && !this.isMajority(others)
  }

  /** Up to `tries` members become candidates in turn, until one wins. */
  private elect(tries: number): void {
    if (this.leader !== null && this.isMajority(this.running)) return
    this.leader = null
    const candidates = this.running.filter(({ votes }) => votes)
    const first = this.random(candidates.length)
    const inTurn = [...candidates.slice(first), ...candidates.slice(0, first)]
    for (const candidate of inTurn.slice(0, tries))
      if (this.leader === null) this.stand(candidate, candidates)
  }

  private stand(candidate: Member, voters: readonly Member[]): void {
    const [index, term] = endOf(candidate)
    const granted = voters.filter((voter) => {
      const [i, t] = endOf(voter)
      return t < term || (t === term && i <= index)
    })
    if (!this.isMajority(granted)) return
    const next = Math.max(...granted.map(({ disk }) => disk.term)) + 1
    for (const { disk } of granted) disk.term = next
    this.leader = candidate
  }

  /** The leader sends its whole log to some; acknowledged when a majority has it. */
  private write(): void {
    const { leader } = this
    if (leader === null) return
    this.entries += 1
    const entry = { term: leader.disk.term, no: this.entries }
    leader.disk.log = [...leader.log, entry]
    const reached = this.running.filter((member) => member === leader || this.random(4) > 0)
    const have = reached.filter((member) => this.take(member, leader))
    if (!this.isMajority(have)) return
    this.acknowledged.push(entry.no)
    for (const member of have) {
      member.disk.commit = leader.log.length
      member.disk.applied = leader.log.length
      // A learner reports its position before it becomes a voter.
      if (!member.votes) this.note(member, member)
      member.votes = true
    }
  }

  /** Returns false if the member has committed a conflicting entry, so that its etcd exits or its state is found to have diverged. */
  private take(member: Member, leader: Member): boolean {
    const { disk } = member
    const before = member.log.slice(0, disk.commit)
    if (before.some(({ no }, i) => leader.log[i]?.no !== no)) {
      this.lost(member, 'its Raft log lacks entries that it had acknowledged')
      return false
    }
    disk.log = [...leader.log]
    disk.term = Math.max(disk.term, leader.disk.term)
    return true
  }

  private lost(member: Member, loss: string): void {
    this.found += 1
    member.disk.found = loss
    member.runs = false
    if (this.leader === member) this.leader = null
  }

  /** Reports go through the log, so they need a majority. */
  private report(): void {
    if (this.leader === null || !this.isMajority(this.running)) return
    for (const member of this.running) for (const of of this.running) this.note(member, of)
  }

  private note(member: Member, { name, disk }: Member): void {
    if (disk.commit > 0) member.disk.positions[name] = { memberId: disk.memberId, index: disk.commit }
  }

  private stop(member: Member): void {
    member.up = false
    member.runs = false
    if (this.leader === member) this.leader = null
  }

  private damage(member: Member): void {
    const damage = this.damages[this.random(this.damages.length)]
    if (member.up || damage === undefined || (damage === 'set-back' && member.saved === null)) return
    if (damage === 'folder') Object.assign(member.disk, { log: null, commit: 0, term: 0 })
    else member.disk = structuredClone(member.saved as Disk)
  }

  private decide(member: Member): void {
    if (!member.up || member.runs) return
    const { name, disk } = member
    const own = member.facts()
    const witnesses = this.members.flatMap((other): Witness[] => {
      if (other === member || !other.up) return []
      const facts = other.facts()
      const witness: Witness = {
        name: other.name,
        writes: this.leader !== null && other.runs && this.isMajority(this.running),
        heard: other.disk.positions[name] ?? null,
        runs: other.runs,
        log: facts,
        entries: own === null || facts === null ? [] : comparable(facts, lastOfTerms(own)),
        known: disk.positions[other.name] ?? null,
      }
      // The peer learns of its loss from the query.
      if (forgot(witness) && !this.isNeeded(other)) this.lost(other, 'another member knows of more')
      return [witness]
    })
    const facts: StartFacts = {
      decided: false,
      found: disk.found,
      log: own,
      noted: disk.positions[name] ?? null,
      tookPart: disk.applied > 0,
      members: this.members.length,
      witnesses,
      patient: this.random(10) === 0,
      runs: false,
    }
    disk.found ??= forgottenOf(facts)
    const { start, loss } = decideStart(facts)
    if (loss !== null && member.loss === null) this.found += 1
    member.loss = loss && inEnglish(loss)
    if (start === 'start') {
      member.runs = true
      disk.log ??= []
    } else if (start === 'rejoin') this.rejoin(member)
  }

  private rejoin(member: Member): void {
    const others = this.running.filter((other) => other !== member)
    const voters = this.voters.filter((other) => other !== member)
    if (others.filter(({ votes }) => votes).length <= voters.length / 2) return
    this.ids += 1
    const memberId = `${member.name}${this.ids}`
    const positions = { [member.name]: { memberId, index: 0 } }
    member.disk = { memberId, log: null, commit: 0, applied: 0, term: 0, positions, found: null }
    member.votes = false
  }
}

const endOf = ({ log }: Member): [index: number, term: number] => [log.length, log.at(-1)?.term ?? 0]
