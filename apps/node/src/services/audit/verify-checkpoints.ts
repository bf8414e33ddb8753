import type { AuditVerdict } from '@holdfast/api/contract/audit'
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { keyAction } from '../../state/apply/audit.ts'
import { wentBackAction } from '../../state/apply/went-back.ts'
import { parseEvent } from '../../state/audit/chain.ts'
import { type Checkpoint, readCheckpoint, signaturesOf } from '../../state/audit/checkpoint.ts'
import { Frontier, leafHash } from '../../state/audit/merkle.ts'
import { type Note, parseKey } from '../../state/audit/signed-note.ts'
import { auditKeyFault } from './audit-key.ts'
import type { StoredCheckpoint } from './checkpoint-state.ts'
import type { Faults } from './verify-faults.ts'
import { MissingCheckpoints } from './verify-missing.ts'

type Signed = Checkpoint & Note

/** After these a log lacks events that may have been signed, and nobody has changed it. */
const setBackActions: ReadonlySet<string> = new Set(['backup.restored', 'cluster.recovered', wentBackAction])

/** Whose database it is, and the file of its key (`auditKeyFile`). */
export interface OwnKey {
  node: string
  file: string
}

/**
 * Computes the tree over the rows and compares it with every checkpoint: those that the database holds, and one that
 * was kept elsewhere. A history that was rewritten together with its chain has another root.
 */
export class CheckpointCheck {
  readonly #faults: Faults
  readonly #name: string
  readonly #after: Database.Statement<[number, number], StoredCheckpoint> | null
  /** Largest checkpoint when the check began; later ones may cover events that it does not see. */
  readonly #lastSize: number
  readonly #against: Signed | null
  readonly #nodes = new Map<string, string>()
  readonly #keys = new Set<string>()
  readonly #tree = new Frontier()
  readonly #missing = new MissingCheckpoints()
  #next: StoredCheckpoint | null = null
  #againstRoot: Buffer | null = null
  #origin: string | null = null
  /** Whether an event is missing, so that no root can be computed behind it. */
  #adrift = false
  #agreeing = 0
  #disagreeing = { first: '', more: 0 }
  #againstSigners: string[] | null = null
  #differs = false
  /** The newest event of such an action. */
  #setBack: { seq: number; action: string } | null = null

  /**
   * Create it before the newest event is read, so that no checkpoint covers more.
   * @param against text of a checkpoint
   */
  constructor(
    db: Database.Database,
    options: { name: string; faults: Faults; against?: string; key?: OwnKey },
  ) {
    this.#name = options.name
    this.#faults = options.faults
    this.#against = options.against === undefined ? null : this.#readAgainst(options.against)
    // A database that was not opened since an update knows no checkpoints.
    const known = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'checkpoint'").get() !== undefined
    this.#after = known
      ? db.prepare('SELECT * FROM checkpoint WHERE size > ? AND size <= ? ORDER BY size LIMIT 1')
      : null
    this.#lastSize = known
      ? (db.prepare('SELECT coalesce(max(size), 0) FROM checkpoint').pluck().get() as number)
      : 0
    const nodes = known ? db.prepare('SELECT id, name, auditKey FROM node').all() : []
    for (const { id, name, auditKey } of nodes as Row<'node', 'id' | 'name' | 'auditKey'>[]) {
      this.#nodes.set(id, name)
      if (auditKey !== null) this.#keys.add(auditKey)
      if (id === options.key?.node) this.#checkKey(options.key.file, auditKey)
    }
    // A node that catches up signs checkpoints that end before its key's event, and a restore removes the node's row.
    const keyEvents = db.prepare<[string], Buffer>(
      'SELECT CAST(event AS BLOB) FROM audit_event WHERE action = ? ORDER BY seq',
    )
    for (const event of keyEvents.pluck().all(keyAction)) this.#learnKey(event)
    this.#step()
  }

  /** Checkpoints of the database that agree with its events. */
  get agreeing(): number {
    return this.#agreeing
  }

  /** Nodes that signed the checkpoint from elsewhere; null when there was none, or when it is not to be believed. */
  get against(): AuditVerdict['against'] {
    return this.#against === null || this.#againstSigners === null
      ? null
      : { size: this.#against.size, signedBy: this.#againstSigners, ...(this.#differs && { differs: true }) }
  }

  /** The next row. */
  take(row: { seq: number; event: Buffer; at: number; action: string }): void {
    if (setBackActions.has(row.action)) this.#setBack = { seq: row.seq, action: row.action }
    if (this.#adrift) return
    if (row.seq !== this.#tree.size + 1) {
      this.#adrift = true
      return
    }
    this.#tree.append(leafHash(row.event))
    this.#missing.event({ seq: row.seq, at: row.at, isKey: row.action === keyAction })
    if (this.#tree.size === this.#against?.size) this.#againstRoot = this.#tree.root()
    while (this.#next?.size === this.#tree.size) {
      this.#compare(this.#next)
      this.#miss(this.#missing.covered(this.#next.size))
      this.#step()
    }
  }

  finish(): void {
    const { first, more } = this.#disagreeing
    if (first !== '') {
      const others =
        more === 0
          ? ''
          : `; ${more} later ${more === 1 ? 'checkpoint also differs' : 'checkpoints also differ'}`
      this.#faults.add(`${this.#name}: ${first}${others}`)
    }
    // Missing events have been reported already.
    if (this.#next !== null && !this.#adrift) {
      this.#faults.add(
        `${this.#name}: the checkpoint of ${this.#next.size} events extends beyond the log, which ends at event ${this.#tree.size}`,
      )
    }
    // Not reported if events are missing from the log.
    if (!this.#adrift) this.#miss(this.#missing.finish())
    if (this.#against !== null) this.#finishAgainst(this.#against)
  }

  #checkKey(file: string, auditKey: string | null): void {
    const published = auditKey === null ? null : parseKey(auditKey)
    const fault = published === null ? null : auditKeyFault(file, published.publicKey)
    if (fault !== null) this.#faults.add(fault)
  }

  #miss(what: string | null): void {
    if (what !== null) this.#faults.add(`${this.#name}: ${what}`)
  }

  #finishAgainst(against: Signed): void {
    const signatures = signaturesOf(against, this.#keys)
    const title = `the given checkpoint of ${against.size} events`
    if (this.#origin !== null && against.origin !== this.#origin) {
      this.#faults.add(
        `${title} belongs to another facility (${against.origin}); this facility is ${this.#origin}`,
      )
      return
    }
    if (signatures === null) {
      this.#faults.add(`${title} has an invalid signature: it was changed, or belongs to another facility`)
      return
    }
    this.#againstSigners = this.#names(signatures.map(({ key }) => key))
    if (signatures.length === 0) this.#faults.add(`${title} is not signed by any key published in this log`)
    const by = this.#againstSigners.length > 0 ? `, signed by ${this.#againstSigners.join(', ')}` : ''
    const reason =
      this.#setBack === null
        ? '. Restoring a snapshot or a copy of the data folder has the same effect; in that case later messages are lost too'
        : `. The state was rolled back (event ${this.#setBack.seq}, ${this.#setBack.action}): checkpoints signed shortly before the rollback cannot match`
    this.#differs = signatures.length > 0 && this.#againstRoot?.equals(against.root) !== true
    if (this.#againstRoot === null) {
      const end = this.#adrift ? 'is missing events' : `ends at event ${this.#tree.size}`
      this.#faults.add(
        `${title}${by}: this log ${end} before the checkpoint: events were removed, or have not been replicated yet${reason}`,
      )
    } else if (!this.#againstRoot.equals(against.root)) {
      this.#faults.add(
        `${title}${by}: the first ${against.size} events of this log do not match the signed events${reason}`,
      )
    }
  }

  #readAgainst(note: string): Signed | null {
    try {
      return readCheckpoint(note)
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      this.#faults.add(`the given checkpoint cannot be read: ${error.message}`)
      return null
    }
  }

  #compare(stored: StoredCheckpoint): void {
    const title = `the checkpoint of ${stored.size} events`
    let signed: Signed
    try {
      signed = readCheckpoint(stored.note)
    } catch (error) {
      this.#faults.add(`${this.#name}: ${title} was changed: ${(error as Error).message}`)
      return
    }
    this.#origin ??= signed.origin
    const signatures = signaturesOf(signed, this.#keys)
    const isWhole =
      signed.size === stored.size && signed.root.equals(stored.root) && signed.origin === this.#origin
    if (!isWhole || signatures === null || signatures.length === 0) {
      this.#faults.add(`${this.#name}: ${title} was changed: its signatures are invalid`)
    } else if (this.#tree.root().equals(signed.root)) {
      this.#agreeing += 1
    } else if (this.#disagreeing.first === '') {
      const names = this.#names(signatures.map(({ key }) => key)).join(', ')
      const at = new Date(stored.at).toISOString()
      this.#disagreeing.first = `the first ${stored.size} events do not match the checkpoint that ${names} signed at ${at}`
    } else this.#disagreeing.more += 1
  }

  #step(): void {
    this.#next = this.#after?.get(this.#tree.size, this.#lastSize) ?? null
  }

  #learnKey(event: Buffer): void {
    try {
      const { key } = parseEvent(event.toString()).detail
      if (typeof key === 'string') this.#keys.add(key)
    } catch (error) {
      // Reported as a fault of the chain.
      if (!(error instanceof SyntaxError)) throw error
    }
  }

  /** Names of the nodes whose keys these are, each once. */
  #names(keys: readonly string[]): string[] {
    const ids = keys.map((key) => parseKey(key)?.name.split('/').at(-1) ?? '')
    return [...new Set(ids)].map((id) => this.#nodes.get(id) ?? id)
  }
}
