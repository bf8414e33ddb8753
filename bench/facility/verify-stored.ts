import { join } from 'node:path'
import Database from 'better-sqlite3'
import { messageKey } from '../../apps/node/src/state/keys.ts'
import { equalChains } from '../cluster/verify-nodes.ts'
import { BenchError } from '../lib/bench-error.ts'
import type { Ledger } from './ledger.ts'
import type { FacilityNode } from './nodes.ts'

/** All nodes have the same state chain, and every message at its acknowledged position. */
export async function verifyStored(
  nodes: readonly FacilityNode[],
  messages: Ledger['messages'],
): Promise<void> {
  using stack = new DisposableStack()
  const databases = nodes.map(({ name, directory }) => ({
    name,
    db: stack.adopt(new Database(join(directory, 'cluster.db'), { readonly: true }), (db) => void db.close()),
  }))
  await equalChains(databases)
  for (const { name, db } of databases) {
    const idAt = db.prepare('SELECT clientId FROM message WHERE key = ?').pluck()
    for (const [id, { channelNo, seq }] of messages)
      if (idAt.get(messageKey(channelNo, seq)) !== id)
        throw new BenchError(`${name} lacks message ${id} at its acknowledged position`)
  }
}
