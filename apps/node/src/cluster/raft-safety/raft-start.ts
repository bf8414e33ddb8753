/**
 * Whether a member's etcd may take part. Raft relies on every member to keep what it has confirmed and to remember its votes:
 * one that lost a part of its log can help to elect a leader that lacks acknowledged entries, and they are gone without a word.
 * So a member with evidence of a loss never takes part under its old id; it becomes a new one that first learns.
 */

import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { TermPlace } from '../../log/etcd/raft-log.ts'

/** How far the log of a member was once known to go. */
export interface RaftPlace {
  memberId: string
  /** 0: it was just given this id and has no log yet. */
  index: number
}

/** What a log folder says of itself. */
export interface LogFacts extends RaftPlace {
  /** Its entries up to here are on a majority. */
  commit: number
  terms: TermPlace[]
}

/** An entry by its place, its term and the checksum of what it holds. */
export type KnownEntry = [index: number, term: number, sum: number]

export interface OwnLog extends LogFacts {
  /** Null when it is not known any more. */
  sumOf: (index: number) => number | null
}

/** What another member answered. */
export interface Witness {
  name: string
  /** Whether it can write, without this node: it leads, or follows a leader. */
  writes: boolean
  /** The furthest that it heard of this node; null: nothing. */
  heard: RaftPlace | null
  /** The end of its own log; null: it has none. */
  log: LogFacts | null
  /** For each term that both have, the last entry that both could have of it. */
  entries: readonly KnownEntry[]
  /** Whether its etcd takes part. */
  runs: boolean
  /** The furthest that this node heard of it; null: nothing. */
  known: RaftPlace | null
}

export interface StartFacts {
  /** An operator has decided that this node continues alone. */
  decided: boolean
  /** A loss that was found before and is not repaired yet. */
  found: Text | null
  log: OwnLog | null
  /** What this node wrote down beside its log; null: nothing, as before its first start. */
  noted: RaftPlace | null
  /** Whether its state has entries that it can only have from a log of its own. */
  tookPart: boolean
  /** Members, this node included. */
  members: number
  witnesses: readonly Witness[]
  /** It has waited so long for the others that some may never answer. */
  patient: boolean
  /** Its etcd runs already, as a member of a majority or waiting for one. */
  runs: boolean
}

type Evidence = 'none' | 'lost'
type Others = 'write' | 'enough' | 'few'
export type Start = 'start' | 'wait' | 'rejoin' | 'ask'

/**
 * `write`: they go on without this node · `enough`: those who answered are a majority together with it · `few`: they are not.
 * `ask` also goes on looking: as soon as a majority is there without this node, it rejoins.
 */
const starts: Record<Evidence, Record<Others, Start>> = {
  none: { write: 'start', enough: 'start', few: 'wait' },
  lost: { write: 'rejoin', enough: 'ask', few: 'ask' },
}

export function decideStart(facts: StartFacts): { start: Start; loss: Text | null } {
  if (facts.decided) return { start: 'start', loss: null }
  const loss = lossOf(facts)
  const start = starts[loss === null ? 'none' : 'lost'][othersOf(facts)]
  // Together with one that forgot, this node could elect the wrong leader; that one is told at this moment, and stops.
  const unsafe = start === 'start' && facts.witnesses.some((witness) => !witness.writes && forgot(witness))
  return { start: unsafe ? 'wait' : start, loss }
}

/** Whether a member takes part although its log was once longer. */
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

/** Evidence that stays, also when the member that gave it is gone again. */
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

const isSame = (heard: RaftPlace, noted: RaftPlace | null) =>
  noted === null || heard.memberId === noted.memberId

/** Two members have confirmed different entries at one place: one of them was left out by a majority that had forgotten. */
function conflictOf(log: OwnLog, { witnesses, members, runs }: StartFacts): Text | null {
  const others = witnesses.filter((witness) => conflict(log, witness))
  const [other] = others
  if (other === undefined) return null
  const agreeing = witnesses.filter((witness) => witness.log !== null && !others.includes(witness))
  // A majority is what counts. One that does not run yet gives way to those who write, and else starts only with those who agree.
  const isOdd =
    others.length > members / 2 ||
    (!runs && (others.some(({ writes }) => writes) || agreeing.length + 1 <= members / 2))
  return isOdd ? msg`its committed entries conflict with those of ${other.name}` : null
}

/**
 * An index and a term name one entry and all before it (Raft, Log Matching), unless a member that forgot its vote has given the term
 * a second leader. Then etcd would take both logs for the same, so what the entries hold is compared as well.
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

/** The entries of a log by which another one, that has these last entries of its terms, can be compared with it. */
export function comparable(own: OwnLog, ends: readonly TermPlace[]): KnownEntry[] {
  return ends.flatMap(([end, term]): KnownEntry[] => {
    const last = lastOfTerms(own).find((each) => each[1] === term)
    const index = Math.min(end, last?.[0] ?? 0)
    const sum = termAt(own.terms, index) === term ? own.sumOf(index) : null
    return sum === null ? [] : [[index, term, sum]]
  })
}

export function lastOfTerms({ index, terms }: Pick<LogFacts, 'index' | 'terms'>): TermPlace[] {
  return terms.map(([, term], i) => [(terms[i + 1]?.[0] ?? index + 1) - 1, term])
}

function termAt(terms: readonly TermPlace[], index: number): number | null {
  return terms.findLast(([from]) => from <= index)?.[1] ?? null
}
