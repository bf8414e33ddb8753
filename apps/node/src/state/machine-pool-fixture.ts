/** State machines for property tests, which need hundreds. Opening and filling a database costs more than a typical case. */
import { openDatabase, prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { afterAll } from 'vitest'
import { TestMachine } from './machine-fixture.ts'

/** Returns a function that restores the rows that the database has now. */
function saveRows(db: Database.Database): () => void {
  // Inserts update sqlite_sequence, so it is restored last.
  const tables = db
    .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name = 'sqlite_sequence'")
    .pluck()
    .all()
    .map((name) => ({
      name,
      rows: db.prepare<[], unknown[]>(`SELECT * FROM "${name}" NOT INDEXED`).raw().safeIntegers().all(),
    }))
  return db.transaction(() => {
    for (const { name, rows } of tables) {
      prepared(db, `DELETE FROM "${name}"`).run()
      for (const row of rows) prepared(db, `INSERT INTO "${name}" VALUES (${row.map(() => '?')})`).run(row)
    }
  })
}

/**
 * Returns a function that lends a machine in the state that `fill` leaves. Disposing the machine gives it back, and the next borrower
 * gets its connection with the rows restored. A test that changes the schema or a pragma needs a `new TestMachine()` instead.
 * Call it at the top of a test file.
 */
export function machinePool(
  fill: (machine: TestMachine) => void = (machine) => machine.setUp().populate(),
): () => TestMachine {
  const idle: PooledMachine[] = []
  const cleanup = new DisposableStack()
  afterAll(() => cleanup.dispose())

  class PooledMachine extends TestMachine {
    readonly reset: () => PooledMachine

    constructor() {
      super()
      cleanup.defer(() => super[Symbol.dispose]())
      fill(this)
      // Turning foreign keys off on the machine's connection would expire its prepared statements.
      const db = openDatabase(this.file, { role: 'writer', synchronous: 'NORMAL' })
      cleanup.defer(() => db.close())
      db.pragma('foreign_keys = OFF')
      const [restoreRows, batches] = [saveRows(db), this.batches]
      this.reset = () => {
        restoreRows()
        this.batches = batches
        this.reload()
        return this
      }
    }

    override [Symbol.dispose](): void {
      if (!idle.includes(this)) idle.push(this)
    }
  }

  // A new machine is reset too, so that a case behaves the same whether or not it comes first.
  return () => (idle.pop() ?? new PooledMachine()).reset()
}
