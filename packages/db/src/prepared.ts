import type Database from 'better-sqlite3'

const statementsByDb = new WeakMap<Database.Database, Map<string, Database.Statement>>()

/**
 * Prepares a statement once per connection. All callers share it, so none may change its mode (`pluck`, `raw`) or iterate over it. `sql`
 * must come from a fixed set of texts, because the statement lives as long as the connection.
 */
export function prepared(db: Database.Database, sql: string): Database.Statement {
  let statements = statementsByDb.get(db)
  if (statements === undefined) {
    statements = new Map()
    statementsByDb.set(db, statements)
  }
  let statement = statements.get(sql)
  if (statement === undefined) {
    statement = db.prepare(sql)
    statements.set(sql, statement)
  }
  return statement
}
