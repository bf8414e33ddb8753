import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { encodeEvent, nextHash } from './audit/chain.ts'
import type { Actor } from './commands.ts'
import type { ChannelRecord, Directory } from './directory.ts'
import type { Effect, EntriesEffect, RecordKind } from './effects.ts'

export interface AuditFields {
  action: string
  target: string
  detail?: Record<string, unknown>
  outcome?: 'done' | 'refused'
}

/** Refuses the command at hand; the same on every node. */
export function refuse(code: ErrorCode, message: string | NodeText): never {
  throw new HoldfastError(code, message)
}

/**
 * What a handler may touch while a command is applied: the open transaction, the directory, the time of the batch,
 * the audit chain and the effects. Nothing else, so that apply stays deterministic.
 */
export class Applying {
  readonly db: Database.Database
  readonly directory: Directory
  /** Milliseconds since 1970 of the batch at hand; never goes back. */
  at = 0
  /** The state's index after the batch at hand. */
  index = 0
  effects: Effect[] = []
  auditSeq = 0
  auditHash: Buffer = Buffer.alloc(32)
  /** Entries that were ever stored. */
  entryCount = 0
  /** Set during a control command. They are told of each change before the directory has it. */
  observers: { beforeChange(kind: RecordKind, id: string, members?: readonly string[]): void }[] = []
  /** Channels written to whose head only memory knows yet, each with the effect that gathers its newest entries. */
  private readonly open = new Map<number, { channel: ChannelRecord; effect: EntriesEffect }>()

  constructor(db: Database.Database, directory: Directory) {
    this.db = db
    this.directory = directory
  }

  run(sql: string, ...args: unknown[]): Database.RunResult {
    return prepared(this.db, sql).run(...args)
  }

  get<T>(sql: string, ...args: unknown[]): T | undefined {
    return prepared(this.db, sql).get(...args) as T | undefined
  }

  all<T>(sql: string, ...args: unknown[]): T[] {
    return prepared(this.db, sql).all(...args) as T[]
  }

  /** Says that a record's rows changed: later commands of the batch and, after the commit, the node see it. */
  changed(kind: RecordKind, id: string, members?: readonly string[]): void {
    // The record is read from its row, which must not be older than memory.
    this.storeHeads()
    for (const observer of this.observers) observer.beforeChange(kind, id, members)
    this.directory.refresh(kind, id, members)
    this.effects.push({ e: 'changed', kind, id, ...(members && { members }) })
  }

  /** Moves the channel's head on to an entry whose row is inserted, and gives the frame to its members. */
  appended(channel: ChannelRecord, seq: number, frame: string): void {
    channel.head = seq
    channel.lastAt = this.at
    let open = this.open.get(channel.no)
    if (open === undefined) {
      open = { channel, effect: { e: 'entries', channelNo: channel.no, head: seq, count: 0, text: '' } }
      this.open.set(channel.no, open)
      this.effects.push(open.effect)
    }
    const { effect } = open
    effect.text = effect.text === '' ? frame : `${effect.text},${frame}`
    effect.head = seq
    effect.count += 1
    this.entryCount += 1
  }

  /** Stores the heads of the channels written to; what comes after has effects of its own, which stay in order. */
  storeHeads(): void {
    for (const { channel } of this.open.values()) {
      this.run(
        'UPDATE channel SET head = ?, lastAt = ? WHERE no = ?',
        channel.head,
        channel.lastAt,
        channel.no,
      )
    }
    this.open.clear()
  }

  /** @returns a function that resets memory to this point, after the database was rolled back to it */
  savepoint(): () => void {
    this.storeHeads()
    const { auditSeq, auditHash, at, entryCount, directory } = this
    const effects = this.effects.length
    return () => {
      this.open.clear()
      for (const effect of this.effects.splice(effects)) {
        if (effect.e === 'changed') directory.refresh(effect.kind, effect.id)
        const written = effect.e === 'entries' && directory.channelsByNo.get(effect.channelNo)
        if (written) directory.refresh('channel', written.id)
      }
      Object.assign(this, { auditSeq, auditHash, at, entryCount })
    }
  }

  /** Takes up the state as it is stored. */
  load({ auditSeq, auditHash }: { auditSeq: number; auditHash: Buffer }): void {
    this.open.clear()
    this.auditSeq = auditSeq
    this.auditHash = auditHash
    // Channels are never deleted and heads never go back, so this is the number of entries ever stored.
    this.entryCount =
      this.get<{ count: number }>('SELECT coalesce(sum(head), 0) AS count FROM channel')?.count ?? 0
    this.directory.load()
  }

  /** Adds an event to the audit log, in the same transaction as the change. */
  audit(actor: Actor, { action, target, detail = {}, outcome = 'done' }: AuditFields): void {
    const seq = this.auditSeq + 1
    const event = encodeEvent({
      seq,
      at: this.at,
      actor: actor.id,
      actorName: actor.name,
      action,
      target,
      outcome,
      remote: actor.remote,
      detail: actor.grant === undefined ? detail : { ...detail, grant: actor.grant },
    })
    const hash = nextHash(this.auditHash, event)
    this.run(
      'INSERT INTO audit_event (seq, at, actor, action, target, event, hash) VALUES (?, ?, ?, ?, ?, ?, ?)',
      seq,
      this.at,
      actor.id,
      action,
      target,
      event,
      hash,
    )
    this.auditSeq = seq
    this.auditHash = hash
    this.effects.push({ e: 'audit', seq, event, hash })
  }
}

/** Applies one kind of control command. */
export type Handler<P> = (applying: Applying, payload: P, actor: Actor) => unknown

/** All that the state machine knows of one kind of control command. */
export interface Handling<P> {
  apply: Handler<P>
  /**
   * Who may propose it. `person`: only people who are in the directory. `node`: also a node by itself, as `system`.
   * `stranger`: people, and those whom the facility does not know, such as somebody who tries to sign in.
   */
  by: 'person' | 'node' | 'stranger'
}

/** The control commands of one noun, by their names. */
export type Handlers = Record<string, Handling<never>>
