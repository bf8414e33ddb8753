import { expect, test } from 'vitest'
import { systemActor } from '../state/commands.ts'
import type { Log } from './log.ts'
import { Proposer } from './proposer.ts'
import { StageTimes } from './stage-times.ts'

/** Keeps what is proposed, and settles it at once. */
function keepingLog(proposed: string[]): Log {
  return {
    index: 0,
    revision: 0,
    chain: '',
    stages: new StageTimes(),
    propose: (command, settle) => {
      proposed.push(command)
      settle(null, null, 0)
    },
    admit: () => {},
    readIndex: async () => {},
    onCommit: () => {},
    holdCheckpoints: () => {},
    start: async () => {},
    stop: async () => {},
  }
}

test('a command waits until every member understands it', async () => {
  const proposed: string[] = []
  let common = '0.3.9'
  const proposer = new Proposer(keepingLog(proposed), { common: () => common, feature: () => 'heartbeats' })
  const propose = () => proposer.propose('cluster.created', systemActor, { generation: '1-a', node: 'n' })
  await expect(propose()).rejects.toMatchObject({
    code: 'conflict',
    message: expect.stringContaining('0.3.9'),
  })
  expect(proposed).toEqual([])
  common = '0.10.0'
  await propose()
  expect(proposed).toHaveLength(1)
})
