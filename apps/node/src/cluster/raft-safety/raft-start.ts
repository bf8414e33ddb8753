/**
 * Decides whether a member's etcd may start. Raft requires every member to keep the entries that it has acknowledged, and its votes. A
 * member that lost part of its log can help elect a leader that lacks committed entries, which are then silently lost. So a member
 * with evidence of a loss never participates under its old id; it rejoins as a learner with a new id.
 */

import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { TermPosition } from '../../log/etcd/raft-log.ts'

/** The furthest position that a member's log is known to have reached. */
export interface RaftPosition {
  memberId: string
  /** 0 if the member has just received this id and has no log yet. */
  index: number
}

/** The facts that are read from a member's log folder. */
export interface LogFacts extends RaftPosition {
  /** The commit index: a majority has the entries up to here. */
  commit: number
  terms: TermPosition[]
}

/** An entry's index, term and content checksum. */
export type KnownEntry = [index: number, term: number, sum: number]

export interface OwnLog extends LogFacts {
  /** Returns null if the entry's checksum is no longer available. */
  sumOf: (index: number) => number | null
}

/** What another member answered. */
export interface Witness {
  name: string
  /** Whether the peer can write without this node, because it is the leader or follows one. */
  writes: boolean
  /** The furthest position that the peer has seen this node reach, or null. */
  heard: RaftPosition | null
  /** The end of the peer's own log. Null if it has no log. */
  log: LogFacts | null
  /** For each term that both logs contain, the last entry of that term that both should have. */
  entries: readonly KnownEntry[]
  /** Whether the peer's etcd is running. */
  runs: boolean
  /** The furthest position that this node has seen the peer reach, or null. */
  known: RaftPosition | null
}

export interface StartFacts {
  /** An operator has decided that this node continues alone. */
  decided: boolean
  /** A loss that was found before and is not repaired yet. */
  found: Text | null
  log: OwnLog | null
  /** This node's own position as recorded in node.db. Null if there is none, as before its first start. */
  noted: RaftPosition | null
  /** Whether the state contains entries that this node can only have applied from its own Raft log. */
  tookPart: boolean
  /** Members, this node included. */
  members: number
  witnesses: readonly Witness[]
  /** The wait for the other members has timed out; some may never respond. */
  patient: boolean
  /** This node's etcd is already running, with or without a quorum. */
  runs: boolean
}

type Evidence = 'none' | 'lost'
type Others = 'write' | 'enough' | 'few'
export type Start = 'start' | 'wait' | 'rejoin' | 'ask'

/**
 * The action, by the evidence of a loss and the state of the other members:
 *
 * - `write`: they are writable without this node.
 * - `enough`: those that responded form a majority with this node.
 * - `few`: they do not.
 *
 * `ask` alerts the operator and keeps checking, so the node rejoins as soon as the others have a quorum without it.
 */
const starts: Record<Evidence, Record<Others, Start>> = {
  none: { write: 'start', enough: 'start', few: 'wait' },
  lost: { write: 'rejoin', enough: 'ask', few: 'ask' },
}

export function decideStart(facts: StartFacts): { start: Start; loss: Text | null } {
  if (facts.decided) return { start: 'start', loss: null }
  const loss = lossOf(facts)
  const start = starts[loss === null ? 'none' : 'lost'][othersOf(facts)]
  // Together with a peer that has lost entries, this node could elect the wrong leader. It waits, because its query has just told that
  // peer of the loss, and the peer will stop.
  const unsafe = start === 'start' && facts.witnesses.some((witness) => !witness.writes && forgot(witness))
  return { start: unsafe ? 'wait' : start, loss }
}

/** Whether a member's etcd is running although its log is shorter than it once was. */
export function forgot({ runs, log, known }: Pick<Witness, 'runs' | 'log' | 'known'>): boolean {
  return runs && log !== null && known?.memberId === log.memberId && known.index > log.index
}

function othersOf({ witnesses, members, patient }: StartFacts): Others {
  if (witnesses.some(({ writes }) => writes)) return 'write'
  return patient || witnesses.length + 1 > members / 2 ? 'enough' : 'few'
}

/** Evidence that this node's Raft log lacks what it once had, in one line; null: there is none. */
export function lossOf(facts: StartFacts): Text | null {
  const { found, log } = facts
  return found ?? forgottenOf(facts) ?? (log && conflictOf(log, facts))
}

/** Evidence of lost entries that remains valid even after the member that supplied it has become unavailable. */
export function forgottenOf({ log, noted, tookPart, witnesses }: StartFacts): Text | null {
  if (log === null) {
    if (noted === null ? tookPart : noted.index > 0) return msg`its Raft log is gone`
    const by = witnesses.find(({ heard }) => heard !== null && heard.index > 0 && isSame(heard, noted))
    return by === undefined ? null : msg`its Raft log is gone, but ${by.name} saw that it had one`
  }
  if (noted !== null && noted.memberId !== log.memberId) return msg`its Raft log belongs to a previous member`
  if (noted !== null && noted.index > log.index)
    return msg`its Raft log ends at entry ${log.index}, but previously reached ${noted.index}`
  const by = witnesses.find(({ heard }) => heard?.memberId === log.memberId && heard.index > log.index)
  if (by?.heard)
    return msg`its Raft log ends at entry ${log.index}, but ${by.name} saw it reach ${by.heard.index}`
  return null
}

const isSame = (heard: RaftPosition, noted: RaftPosition | null) =>
  noted === null || heard.memberId === noted.memberId

/**
 * Detects that 2 members have committed different entries at one index, because a majority that had lost entries continued without one
 * of them.
 */
function conflictOf(log: OwnLog, { witnesses, members, runs }: StartFacts): Text | null {
  const others = witnesses.filter((witness) => conflict(log, witness))
  const [other] = others
  if (other === undefined) return null
  const agreeing = witnesses.filter((witness) => witness.log !== null && !others.includes(witness))
  // The majority decides. A node whose etcd is not running yet also yields to writable peers, and otherwise starts only if a majority
  // agrees with it.
  const isOdd =
    others.length > members / 2 ||
    (!runs && (others.some(({ writes }) => writes) || agreeing.length + 1 <= members / 2))
  return isOdd ? msg`its committed entries conflict with those of ${other.name}` : null
}

/**
 * An index and a term identify an entry and all entries before it (Raft's Log Matching property), unless a member that lost its vote
 * has given the term a second leader. etcd would then treat the 2 logs as equal, so the entries' checksums are compared as well.
 */
export function conflict(own: OwnLog, { log, entries }: Pick<Witness, 'log' | 'entries'>): boolean {
  if (log === null) return false
  const index = Math.min(own.commit, log.commit)
  return (
    differ(termAt(own.terms, index), termAt(log.terms, index)) ||
    entries.some(([at, term, sum]) => termAt(own.terms, at) === term && differ(own.sumOf(at), sum))
  )
}

const differ = (a: number | null, b: number | null) => a !== null && b !== null && a !== b

/** Selects the entries of this log with which a peer can compare its own, given the last entry of each term in the peer's log. */
export function comparable(own: OwnLog, ends: readonly TermPosition[]): KnownEntry[] {
  return ends.flatMap(([end, term]): KnownEntry[] => {
    const last = lastOfTerms(own).find((each) => each[1] === term)
    const index = Math.min(end, last?.[0] ?? 0)
    const sum = termAt(own.terms, index) === term ? own.sumOf(index) : null
    return sum === null ? [] : [[index, term, sum]]
  })
}

export function lastOfTerms({ index, terms }: Pick<LogFacts, 'index' | 'terms'>): TermPosition[] {
  return terms.map(([, term], i) => [(terms[i + 1]?.[0] ?? index + 1) - 1, term])
}

function termAt(terms: readonly TermPosition[], index: number): number | null {
  return terms.findLast(([from]) => from <= index)?.[1] ?? null
}
