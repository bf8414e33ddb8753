import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { features } from '@holdfast/api/contract/features'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { Row } from '@holdfast/db'
import Database from 'better-sqlite3'
import { latestTime } from './agreed-time.ts'
import { applyReceipts } from './apply/messages.ts'
import { applyOperation } from './apply/operations.ts'
import { OwnershipGuard } from './apply/ownership.ts'
import { applySeen } from './apply/presence.ts'
import { SourceGuard } from './apply/source-guard.ts'
import { Applying, type Handlers } from './applying.ts'
import { noteChanges } from './changes.ts'
import { asCommand } from './command-shape.ts'
import { type Actor, type Batch, commandTypes, systemActor } from './commands.ts'
import { Directory } from './directory.ts'
import type { Effect } from './effects.ts'
import { coreSupports } from './feature-gates.ts'
import { handlers } from './handlers.ts'
import { decodeOperation } from './operations/codec.ts'
import { admitProposer } from './proposers.ts'
import { type LogEntry, type LogPosition, Sequencer } from './sequencer.ts'
import { beginRun, beginTimeline, setWhole } from './timelines.ts'

/** A command's result, or its refusal. Only the code of a refusal enters the state chain. */
export type Outcome = { value: unknown } | { refused: [code: string, message: string]; text?: NodeText }

const refusalOf = ({ code, message, text }: HoldfastError): Outcome => ({
  refused: [code, message],
  ...(text && { text }),
})

export interface Applied {
  batch: Batch
  index: number
  chain: Buffer
  at: number
  /** One for each command; a plain message's is its sequence. */
  outcomes: (number | Outcome)[]
  effects: Effect[]
}

/** Messages after which the state chain is written into the audit log, at the latest. */
const sealMessages = 1000
/** Time after which a message not yet covered by the audit log is, with the next message. */
const sealMs = 600_000
const sealAction = 'log.sealed'
/**
 * Enters the state chain while a member is recorded with a release whose rules this version lacks. That release may store other rows
 * for the same outcomes, and this makes the difference visible.
 */
const substitutedRules = `;rules of ${features.currentRules}`

/** The replicated state machine: applies batches in log order, each in one transaction. It knows no clock and no network. */
export class StateMachine {
  readonly directory: Directory
  index = 0
  chain: Buffer = Buffer.alloc(32)
  private readonly db: Database.Database
  private readonly applying: Applying
  private readonly sequencer: Sequencer
  private lastAt = 0
  /** Entries that the audit log covers, and when it was told. Read from the state, so that a restart changes nothing. */
  private sealed = { entries: 0, at: 0 }
  /** Names the branch that this process has yet to begin. */
  private run: string | null = null

  private readonly commit: (work: () => void) => void
  private readonly handlers: typeof handlers

  /**
   * @param repairs the commands of `upgrade/`, which a machine that applies a log must have
   * @param commit runs what puts a transaction on the disk, for a caller that wants to know how long that takes
   */
  constructor(
    db: Database.Database,
    repairs: Handlers = {},
    commit: (work: () => void) => void = (work) => work(),
  ) {
    this.db = db
    this.commit = commit
    this.handlers = { ...handlers, ...(repairs as typeof handlers) }
    this.directory = new Directory(db)
    this.applying = new Applying(db, this.directory)
    this.sequencer = new Sequencer(db)
  }

  /** How far a cluster's log is applied; null on a node that never was in one. */
  get position(): LogPosition | null {
    return this.sequencer.position
  }

  /** Time of the newest batch, ms since 1970; 0: there is none. */
  get at(): number {
    return this.lastAt
  }

  /** Reads the state as of the last applied batch. */
  load(): void {
    this.db
      .prepare(
        'INSERT INTO applied (id, "index", chain, at, auditSeq, auditHash) VALUES (1, 0, ?, 0, 0, ?) ON CONFLICT DO NOTHING',
      )
      .run(Buffer.alloc(32), Buffer.alloc(32))
    const row = this.db.prepare('SELECT * FROM applied WHERE id = 1').get() as Row<'applied'>
    this.index = row.index
    this.chain = row.chain
    this.lastAt = row.at
    this.sealed = this.readSealed()
    this.applying.load(row)
    this.sequencer.load()
  }

  /**
   * This process writes alone from now on, and what it writes is a branch of its own; `random` is what no other run has. On
   * a disk that takes nothing the branch begins with the first batch that can be stored.
   */
  startRun(random: string): void {
    this.run = random
    try {
      this.transaction(() => this.beginRun())
      this.run = null
    } catch (error) {
      if (!isOfThisNode(error)) throw error
    }
  }

  /** Nothing is applied any more. */
  endRun(): void {
    // One that was never begun has nothing to end.
    if (this.run === null) setWhole(this.db, true)
  }

  /**
   * Applies one batch; `text` is its exact encoding, which the state chain covers.
   * @throws the database's error when the transaction could not be committed; nothing of the batch then happened.
   */
  apply(text: string): Applied {
    const applied = this.transaction(() => {
      const began = this.beginRun()
      const result = this.applyBatch(text, JSON.parse(text) as Batch)
      if (began !== null) result.effects.unshift({ e: 'changed', kind: 'branch', id: began })
      return result
    })
    this.run = null
    return applied
  }

  /**
   * Applies entries of a cluster's log in one transaction, and remembers how far it has come.
   * @returns the batches that were applied: fewer when entries repeat, more when one lets others go that waited
   * @throws LogGapError when an entry is missing; the database's error as `apply`. Nothing of the entries then happened.
   */
  applyEntries(entries: readonly LogEntry[]): Applied[] {
    return this.transaction(() => {
      const applied: Applied[] = []
      for (const entry of entries)
        for (const { text, batch } of this.sequencer.accept(entry)) applied.push(this.applyBatch(text, batch))
      this.sequencer.storePosition()
      return applied
    })
  }

  /**
   * Takes up a cluster's log where the state as it is stands in it. `survivor`: without the other nodes, which may have
   * confirmed more than this one has.
   */
  adopt(
    generation: string,
    {
      revision,
      versions,
      survivor,
    }: { revision: number; versions: Record<string, number>; survivor: boolean },
  ): void {
    this.transaction(() => {
      this.sequencer.adopt(generation, revision, versions)
      if (survivor) beginTimeline(this.db, { id: generation, at: this.lastAt })
      else setWhole(this.db, false)
    })
  }

  /** Belongs to no cluster's log any more, for a state that goes on alone on another machine. */
  leave(): void {
    this.transaction(() => this.sequencer.leave())
  }

  private beginRun(): string | null {
    return this.run === null ? null : beginRun(this.db, { random: this.run, at: this.lastAt })
  }

  private transaction<T>(work: () => T): T {
    try {
      this.applying.run('BEGIN IMMEDIATE')
      const result = work()
      this.commit(() => this.applying.run('COMMIT'))
      return result
    } catch (error) {
      if (this.db.inTransaction) this.db.exec('ROLLBACK')
      this.load()
      throw error
    }
  }

  private applyBatch(text: string, batch: Batch): Applied {
    const { applying } = this
    const effects: Effect[] = []
    const outcomes: (number | Outcome)[] = []
    applying.effects = effects
    applying.index = this.index + 1
    // Whole milliseconds that never go back, whatever the origin's clock says; and in a cluster not far ahead of most nodes.
    const latest = batch.e === undefined ? Number.POSITIVE_INFINITY : latestTime(this.directory)
    applying.at = Math.max(Math.min(Math.trunc(batch.at) || 0, latest), this.lastAt)
    const rules = coreSupports(this.directory, 'currentRules') ? '' : substitutedRules
    for (const command of batch.c) outcomes.push(this.applyOne(command))
    applying.storeHeads()
    noteChanges(applying)
    const chain = createHash('sha256')
      .update(this.chain)
      .update(text)
      .update(digestOf(outcomes) + rules)
      .update(applying.auditHash)
      .digest()
    this.seal(chain)
    applying.run(
      'UPDATE applied SET "index" = ?, chain = ?, at = ?, auditSeq = ?, auditHash = ? WHERE id = 1',
      this.index + 1,
      chain,
      applying.at,
      applying.auditSeq,
      applying.auditHash,
    )
    this.chain = chain
    this.index += 1
    this.lastAt = applying.at
    return { batch, index: this.index, chain, at: applying.at, outcomes, effects }
  }

  private applyOne(value: unknown): number | Outcome {
    const command = asCommand(value)
    if (command === null) return unknownCommand
    try {
      switch (command[0]) {
        case commandTypes.marks:
          applyReceipts(this.applying, command)
          return { value: null }
        case commandTypes.seen:
          applySeen(this.applying, command)
          return { value: null }
        case commandTypes.control:
          return this.applyControl(command[1], command[2], command[3])
        default: {
          const stored = applyOperation(this.applying, decodeOperation(command))
          // A plain sequence is the cheapest form of the commonest outcome.
          return command[0] === commandTypes.message && !stored.duplicate ? stored.seq : { value: stored }
        }
      }
    } catch (error) {
      if (error instanceof HoldfastError) return refusalOf(error)
      throw error
    }
  }

  /** A control command that is refused half-way leaves nothing behind: rows, effects and audit chain go back. */
  private applyControl(name: string, actor: Actor, payload: unknown): Outcome {
    const handler = Object.hasOwn(this.handlers, name) ? this.handlers[name] : undefined
    if (handler === undefined)
      return {
        refused: ['internal', `This node does not know the command ${name}; it runs an older version.`],
      }
    const { applying } = this
    const resetMemory = applying.savepoint()
    const guard = new SourceGuard(applying)
    const ownership = new OwnershipGuard(applying)
    applying.observers = [guard, ownership]
    this.db.exec('SAVEPOINT control')
    try {
      admitProposer(this.directory, { name, by: handler.by }, actor)
      const value = handler.apply(applying, payload, actor)
      guard.settle(actor)
      ownership.settle()
      this.db.exec('RELEASE control')
      return { value: value ?? null }
    } catch (error) {
      if (isOfThisNode(error)) throw error
      this.db.exec('ROLLBACK TO control')
      this.db.exec('RELEASE control')
      resetMemory()
      if (error instanceof HoldfastError) return refusalOf(error)
      const why = error instanceof Error ? error.message : String(error)
      return { refused: ['internal', `The command ${name} is malformed: ${why}`] }
    } finally {
      applying.observers = []
    }
  }

  /** Ties messages to the audit log: the state chain covers every command up to here, the audit log covers the chain. */
  private seal(chain: Buffer): void {
    const { applying, sealed } = this
    if (!applying.effects.some(({ e }) => e === 'entries')) return
    const total = applying.entryCount
    const entries = total - sealed.entries
    if (entries < sealMessages && Math.abs(applying.at - sealed.at) < sealMs) return
    applying.audit(systemActor, {
      action: sealAction,
      target: 'log',
      detail: { index: this.index + 1, chain: chain.toString('hex'), entries, total },
    })
    this.sealed = { entries: total, at: applying.at }
  }

  private readSealed(): { entries: number; at: number } {
    const text = this.db
      .prepare('SELECT event FROM audit_event WHERE action = ? AND actor = ? ORDER BY seq DESC LIMIT 1')
      .pluck()
      .get(sealAction, systemActor.id) as string | undefined
    if (text === undefined) return { entries: 0, at: 0 }
    const { at, detail } = JSON.parse(text) as { at: number; detail: { total?: number } | null }
    return { entries: detail?.total ?? 0, at }
  }
}

/** Results of a batch, as the state chain covers them: sequences, and the codes of refusals, whatever their wording. */
function digestOf(outcomes: readonly (number | Outcome)[]): string {
  return outcomes
    .map((outcome) => {
      if (typeof outcome === 'number') return outcome
      if ('refused' in outcome) return outcome.refused[0]
      return (outcome.value as { seq?: number } | null)?.seq ?? '+'
    })
    .join(',')
}

const unknownCommand: Outcome = {
  refused: ['internal', 'This node does not know the command; it runs an older version.'],
}

/**
 * Whether the error is this node's own trouble (a full or broken disk) and not a property of the command. Then the batch
 * is not applied here; a command that cannot be applied anywhere is refused instead, on every node alike.
 */
function isOfThisNode(error: unknown): boolean {
  if (!(error instanceof Database.SqliteError)) return false
  return !error.code.startsWith('SQLITE_CONSTRAINT') && error.code !== 'SQLITE_TOOBIG'
}
