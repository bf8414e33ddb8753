import { writeFileSync } from 'node:fs'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { createLogger } from '../platform/logger.ts'
import { LocalLog } from './local-log.ts'
import { TestLog } from './log-fixture.ts'

test('commands are settled in their order, and those proposed together are 1 batch', async () => {
  await using test = await TestLog.start({ hasThread: true })
  await test.populate()
  const before = test.log.index
  const settled: string[] = []
  const count = limits.batchCommands
  const seqs = await Promise.all(
    Array.from({ length: count }, (_, i) =>
      test.send(1, 1, `m${i}`).then((seq) => {
        settled.push(`m${i}`)
        return seq
      }),
    ),
  )
  expect(seqs).toEqual(Array.from({ length: count }, (_, i) => i + 1))
  expect(settled).toEqual(Array.from({ length: count }, (_, i) => `m${i}`))
  expect(test.log.index - before).toBe(1)
})

test('an idle log writes without a timer, and commands that arrive meanwhile form the next batch', async () => {
  await using test = await TestLog.start()
  await test.populate()
  const before = test.commits.length
  const sent = []
  for (const id of ['a', 'b', 'c']) {
    sent.push(test.send(1, 1, id))
    await Promise.resolve()
  }
  expect(await Promise.all(sent)).toEqual([1, 2, 3])
  expect(test.commits.slice(before).map(({ commands }) => commands)).toEqual([1, 2])
})

test('a batch is bounded, and commits are told in order', async () => {
  await using test = await TestLog.start()
  await test.populate()
  const count = limits.batchCommands * 2 + 10
  await Promise.all(Array.from({ length: count }, (_, i) => test.send(1, 1, `m${i}`)))
  expect(Math.max(...test.commits.map((commit) => commit.commands))).toBe(limits.batchCommands)
  const indexes = test.commits.map((commit) => commit.index)
  expect(indexes).toEqual(Array.from({ length: indexes.length }, (_, i) => i + 1))
})

test('a refusal goes to its proposer alone', async () => {
  await using test = await TestLog.start()
  await test.populate()
  const [one, two, three] = await Promise.allSettled([
    test.send(1, 1, 'a'),
    test.send(9, 1, 'b'),
    test.send(1, 1, 'c'),
  ])
  expect([one, three].map((each) => each?.status)).toEqual(['fulfilled', 'fulfilled'])
  expect(two).toMatchObject({ status: 'rejected', reason: { code: 'not-member' } })
  expect(test.failures).toEqual([])
})

test('a full queue says busy to those who fill it, and a stopped log says so; what was accepted is stored', async () => {
  const test = await TestLog.start()
  await test.populate()
  let accepted = 0
  const propose = (who: string) => {
    test.log.propose(JSON.stringify([0, 1, 1, `m${accepted}`, 'x', 0, null]), () => {}, who)
    accepted += 1
  }
  const busy = expect.objectContaining({ code: 'busy' })
  for (let person = 0; accepted < limits.logQueue; person++) {
    const before = accepted
    expect(() => {
      for (;;) propose(`person ${person}`)
    }).toThrow(busy)
    expect(accepted - before).toBeGreaterThanOrEqual(limits.logQueuePerPerson)
  }
  // There is still room for one who has nothing waiting.
  propose('owner')
  expect(() => propose('owner')).toThrow(busy)
  const last = test.log
  const stopping = last.stop()
  expect(() => last.propose('[]', () => {})).toThrow(expect.objectContaining({ code: 'shutting-down' }))
  await stopping
  expect(test.db.prepare('SELECT count(*) FROM message').pluck().get()).toBe(accepted)
  await test[Symbol.asyncDispose]()
})

test('regression: a log whose writer could not start says why and can be stopped', async () => {
  await using test = await TestLog.start()
  await test.log.stop()
  writeFileSync(test.databaseFile, 'no database any more')
  const log = new LocalLog({
    databaseFile: test.databaseFile,
    held: () => null,
    nodeId: 'n1',
    clock: test.time,
    logger: createLogger({ level: 'silent' }),
    onFailure: () => {},
  })
  await expect(log.start()).rejects.toThrow(
    /cluster\.db cannot be read \(.*\): restore cluster\.db from a backup/,
  )
  await log.stop()
  expect(() => log.propose('[]', () => {})).toThrow(HoldfastError)
})

test('a node that is held back stores nothing, and clients keep their messages', async () => {
  await using test = await TestLog.start()
  await test.populate()
  test.held = 'Another machine runs as this node.'
  const propose = () => test.log.propose(JSON.stringify([0, 1, 1, 'm1', 'x', 0, null]), () => {})
  expect(propose).toThrow(expect.objectContaining({ code: 'no-quorum', message: test.held }))
  // Who is to decide about it can sign in.
  expect(() => test.proposer.admit()).not.toThrow()
  await expect(test.control('session.end', { id: 's_none', reason: '' })).rejects.not.toMatchObject({
    code: 'no-quorum',
  })
  await expect(test.control('channel.archive', { id: 'c_none' })).rejects.toMatchObject({ code: 'no-quorum' })
  test.held = null
  expect(propose).not.toThrow()
})
