import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createLogger } from '../platform/logger.ts'
import { ThreadCalls } from '../platform/thread-calls.ts'
import { threadUrl } from '../platform/thread-url.ts'
import { messageKey } from '../state/keys.ts'
import { idOf, TestMachine } from '../state/machine-fixture.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { CourierFrames } from './courier/courier-frames.ts'
import type { EdgeThreadCalls } from './edge-thread-calls.ts'
import { entryNameSql, type StateFrame, unknownWriter, unreturnedFile } from './link/protocol.ts'
import { columnsOf } from './link/replicated-tables.ts'
import type { QueuedWrite } from './outbox/outbox.ts'
import { QueuedWrites, type QueuedWritesOptions } from './outbox/queued-writes.ts'

async function startStore() {
  const machine = new TestMachine().setUp().populate()
  const store = new ThreadCalls<EdgeThreadCalls>({
    url: threadUrl('edge-thread', import.meta.url),
    name: 'follow',
    data: { databaseFile: machine.file, outboxFile: join(dirname(machine.file), 'outbox.db'), edgeId: 'e_1' },
    logger: createLogger({ level: 'silent' }),
  })
  onTestFinished(() => store.stop().then(() => machine[Symbol.dispose]()))
  return { db: machine.db, store, place: await store.ask('place', null) }
}

test('regression: nothing is stored behind a frame that could not be, until home goes on from what is here', async () => {
  const { store, place: position } = await startStore()
  const failing: StateFrame = { t: 'state', at: 1, index: 10, entries: [[99, 1, []]] }
  const next: StateFrame = { t: 'state', at: 1, index: 11 }
  await Promise.allSettled([store.ask('store', [failing]), store.ask('store', [next])])
  expect(await store.ask('place', null)).toEqual(position)
  expect(await store.ask('store', [next])).toMatchObject({ index: 11 })
})

test('regression: a courier carries a sign-out behind what was written, and home does not undo it meanwhile', async () => {
  const { db, store } = await startStore()
  const [sessionId, sessions] = [
    idOf('s', 1),
    db.prepare(`SELECT ${columnsOf('session')} FROM session`).raw(),
  ]
  const session = sessions.get() as unknown[]
  const command = JSON.stringify([0, 1, 2, 'last', 'text', 0, null])
  const entry = { personNo: 2, channelNo: 1, clientId: 'last', command, at: 1, isUrgent: false }
  await store.ask('keep', { entries: [{ ...entry, sessionId }], voices: [] })
  await store.ask('endSession', sessionId)
  const { frames } = await new CourierFrames({
    ...{ store, voices: new Map(), isLive: () => false, take: async () => {}, attachments: () => null },
    waiting: { has: () => true, decide: async () => 0 },
  }).toCore('f_1')
  const carried = []
  for await (const frame of frames) carried.push(frame)
  expect.soft(carried.slice(-2)).toMatchObject([{ t: 'say' }, { t: 'end', tokenHash: 't9' }])
  await store.ask('store', [{ t: 'state', at: 1, index: 10, records: [['session', session]] }])
  expect(sessions.all()).toEqual([])
  // On the line it waits for what was written, unless home has put that off.
  const putOff = (await store.ask('waiting', { after: 0, limit: 1 })).map(({ n }) => n)
  expect([await store.ask('toEnd', []), await store.ask('toEnd', putOff)]).toEqual([[], ['t9']])
})

test('regression: what waits names the entry that it is about, and is kept in a file when home does not have its writer', async () => {
  const { db, store } = await startStore()
  const command = JSON.stringify([1, 1, 2, 'edit', 1, 'changed'])
  const entry = { personNo: 2, channelNo: 1, clientId: 'edit', command, at: 1, isUrgent: false }
  await store.ask('keep', { entries: [{ ...entry, sessionId: idOf('s', 1) }], voices: [] })
  const [{ n, writer }] = (await store.ask('waiting', { after: 0, limit: 1 })) as [QueuedWrite]
  expect(JSON.parse(writer ?? '').about).toBe(db.prepare(entryNameSql).pluck().get(messageKey(1, 1)))
  const waiting = new QueuedWrites({
    ...{ store, clock: new TestClock(), logger: createLogger({ level: 'silent' }), tell: () => {} },
  } as unknown as QueuedWritesOptions)
  await waiting.decide([[n, 'conflict', unknownWriter, null]])
  expect(readFileSync(join(dirname(db.name), unreturnedFile), 'utf8')).toContain('"text":"changed"')
})

test('regression: the answer to the file of a copy of this node decides about no entry here', async () => {
  const { store } = await startStore()
  const decide = async (answers: readonly unknown[]) => answers.length
  const carried = new CourierFrames({
    ...{ store, voices: new Map(), isLive: () => false, take: async () => {}, attachments: () => null },
    waiting: { has: () => true, decide },
  })
  const { since } = await carried.toCore('f_own')
  async function* answer(): AsyncGenerator<StateFrame> {
    yield { t: 'state', at: 1, index: 1, answers: [[1, 1, 1]] }
  }
  expect(await carried.fromCore({ id: 'f_other', since }, answer())).toBe(0)
  expect(await carried.fromCore({ id: 'f_own', since }, answer())).toBe(1)
})
