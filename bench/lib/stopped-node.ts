import { join } from 'node:path'
import { acquireLock, openDatabase } from '@holdfast/db'
import { type Actor, commandTypes, encodeBatch } from '../../apps/node/src/state/commands.ts'
import { StateMachine } from '../../apps/node/src/state/machine.ts'

export const commandText = (name: string, actor: Actor, payload: unknown): string =>
  JSON.stringify([commandTypes.control, name, actor, payload])

/** Lets `work` apply batches of commands directly to the state machine of a stopped node. */
export function withStoppedNode<Result>(
  dataDirectory: string,
  work: (machine: StateMachine, apply: (texts: string[], at?: number) => void) => Result,
): Result {
  using _lock = acquireLock(dataDirectory)
  const database = openDatabase(join(dataDirectory, 'cluster.db'), { role: 'writer', synchronous: 'NORMAL' })
  try {
    const machine = new StateMachine(database)
    machine.load()
    const result = work(machine, (texts, at = Date.now()) => {
      const { outcomes } = machine.apply(encodeBatch('bench', machine.index + 1, at, texts))
      const refused = outcomes.find((outcome) => typeof outcome === 'object' && 'refused' in outcome)
      if (refused) throw new Error(`the state machine refused: ${JSON.stringify(refused)}`)
    })
    database.pragma('wal_checkpoint(TRUNCATE)')
    return result
  } finally {
    database.close()
  }
}
