/** The only writer of cluster.db. */
import { statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import type { MessagePort } from 'node:worker_threads'
import { databaseLimits, openDatabase } from '@holdfast/db'
import { isDiskFull } from '../platform/disk.ts'
import { type Applied, StateMachine } from '../state/machine.ts'
import { type LogEntry, LogGapError } from '../state/sequencer.ts'
import { repairs } from '../upgrade/repairs/repairs.ts'
import { decodeEntry } from './etcd/batch-codec.ts'
import { purgeWal, textTables } from './wal-purge.ts'
import type {
  AppliedBatch,
  EncodedEntry,
  FromWriter,
  Maintenance,
  ToWriter,
  WriterData,
} from './writer-protocol.ts'

/** How a write-ahead log that grew while the database was copied is cut back: a piece at a time, as cutting takes time. */
const shrinkBytes = 16 * 1024 * 1024
const shrinkMs = 2000

const decoded = ({ value, ...entry }: EncodedEntry): LogEntry => ({ ...entry, text: decodeEntry(value) })

const failure = (error: unknown) =>
  ({ code: isDiskFull(error) ? 'disk-full' : 'internal', message: (error as Error).message }) as const

/** Opens the database, and answers the messages of a `Writer` until it sends `close`. */
export function serveWriter(port: MessagePort, { databaseFile, synchronous, nodeId, run }: WriterData): void {
  /**
   * No batch is applied during a checkpoint. With synchronous=NORMAL a checkpoint must flush the write-ahead log as well,
   * so it runs every 4 MB to keep that pause short.
   */
  const checkpointPages = synchronous === 'NORMAL' ? 1024 : databaseLimits.checkpointPages
  const db = openDatabase(databaseFile, { role: 'writer', synchronous, checkpointPages })
  /** How long the last commit took, ms. */
  let flushMs = 0
  const machine = new StateMachine(db, repairs, (commit) => {
    const startedAt = performance.now()
    commit()
    flushMs = performance.now() - startedAt
  })
  machine.load()
  if (run !== undefined) machine.startRun(run)
  let areCheckpointsHeld = false
  const purge = purgeWal(db, textTables)
  const tell = (message: FromWriter): void => port.postMessage(message)
  tell({
    t: 'ready',
    index: machine.index,
    chain: machine.chain.toString('hex'),
    position: machine.position,
    at: machine.at,
  })

  /** The watch whose entries cannot be applied any more, because an earlier one of it was not. */
  let brokenWatch: number | null = null
  /** Maintenance tasks and the close run in order, and batches are applied while one of them waits. */
  let maintenance = Promise.resolve()

  port.on('message', (message: ToWriter) => {
    if (typeof message === 'string') attempt(0, () => applied(0, () => [machine.apply(message)]))
    else if (message.t === 'entries') {
      const { watch, entries } = message
      if (watch !== brokenWatch)
        attempt(watch, () => applied(watch, () => machine.applyEntries(entries.map(decoded))))
    } else if (message.t === 'adopt') {
      attempt(0, () => {
        const { generation, revision, survivor } = message
        machine.adopt(generation, { revision, versions: machine.position?.versions ?? {}, survivor })
        if (machine.position !== null) tell({ t: 'adopted', position: machine.position })
      })
    } else if (message.t === 'maintain') maintenance = maintenance.then(() => maintain(message.task))
    else if (message.t === 'hold-checkpoints') holdCheckpoints(message.held)
    else void maintenance.then(close)
  })

  function close(): void {
    if (shrinking) clearInterval(shrinking)
    if (run !== undefined) attempt(0, () => machine.endRun())
    db.pragma('wal_checkpoint(TRUNCATE)')
    db.close()
    tell({ t: 'closed' })
    port.close()
  }

  function applied(watch: number, apply: () => readonly Applied[]): void {
    const startedAt = performance.now()
    const batches = apply().map(view)
    const took = { apply: performance.now() - startedAt - flushMs, flush: flushMs }
    tell({ t: 'applied', watch, batches, took, revision: machine.position?.revision ?? 0 })
  }

  function view({ batch, index, chain, at, outcomes, effects }: Applied): AppliedBatch {
    return {
      origin: batch.o,
      epoch: batch.e ?? 0,
      no: batch.n,
      index,
      chain: chain.toString('hex'),
      at,
      commands: outcomes.length,
      outcomes: batch.o === nodeId ? outcomes : [],
      effects,
    }
  }

  /**
   * With synchronous=NORMAL a commit is in the WAL file but perhaps not yet on the disk. SQLite syncs the database before
   * it overwrites the WAL from the start, so what the WAL file holds now is all that is missing.
   * Batches applied during the flush may miss it, so the position is read first.
   */
  async function flush(): Promise<void> {
    const { index } = machine
    const revision = machine.position?.revision ?? 0
    const wal = await open(`${databaseFile}-wal`, 'r+')
    try {
      await wal.sync()
    } finally {
      await wal.close()
    }
    tell({ t: 'flushed', index, revision })
  }

  let shrinking: NodeJS.Timeout | null = null

  function holdCheckpoints(held: boolean): void {
    areCheckpointsHeld = held
    if (shrinking) clearInterval(shrinking)
    shrinking = null
    db.pragma(`wal_autocheckpoint = ${held ? 0 : checkpointPages}`)
    db.pragma('journal_size_limit = -1')
    if (held) return
    let limit = statSync(`${databaseFile}-wal`, { throwIfNoEntry: false })?.size ?? 0
    shrinking = setInterval(() => {
      limit = Math.max(databaseLimits.walBytes, limit - shrinkBytes)
      db.pragma(`journal_size_limit = ${limit}`)
      if (limit > databaseLimits.walBytes || shrinking === null) return
      clearInterval(shrinking)
      shrinking = null
    }, shrinkMs)
  }

  async function maintain(task: Maintenance): Promise<void> {
    try {
      if (task === 'flush') await flush()
      else if (!areCheckpointsHeld && shrinking === null) purge()
      tell({ t: 'maintained' })
    } catch (error) {
      tell({ t: 'maintained', error: failure(error) })
    }
  }

  function attempt(watch: number, work: () => void): void {
    try {
      work()
    } catch (error) {
      if (watch !== 0) brokenWatch = watch
      if (error instanceof LogGapError) {
        tell({ t: 'gap', watch, message: error.message })
        return
      }
      tell({ t: 'failed', watch, ...failure(error) })
    }
  }
}
