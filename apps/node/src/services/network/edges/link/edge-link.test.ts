import { shares } from '@holdfast/api/contract/budgets'
import { lineSettings } from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { expect, onTestFinished, test } from 'vitest'
import { LinkStreams } from '../../../../edge/link/link-streams.ts'
import { LinkUsage } from '../../../../edge/link/link-usage.ts'
import {
  type Answer,
  type EdgeFrame,
  isUndecided,
  unknownWriter,
  type Writer,
} from '../../../../edge/link/protocol.ts'
import type { Log, Settle } from '../../../../log/log.ts'
import { Proposer } from '../../../../log/proposer.ts'
import { lostWriter, settleOne } from '../../../../log/settle.ts'
import { createLogger } from '../../../../platform/logger.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { TestClock } from '../../../../trust/clock-fixture.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import { Budgets } from '../../../messaging/budgets/budgets.ts'
import { Conversations, type ConversationsOptions } from '../../../messaging/messages/conversations.ts'
import { CourierSocket, carry } from '../courier/courier-socket.ts'
import { Feed } from '../feed/feed.ts'
import { Replicator } from '../feed/replicator.ts'
import { forwardedWritesFor } from '../inbound/forwarded-writes-for.ts'
import { EdgeLink } from './edge-link.ts'

// The fixture: anna is person 2, with session 1. She may write into channel 1, and into channel 3 only as staff.
const anna = { id: idOf('p', 2), name: 'anna', remote: '' }
const edge = { id: idOf('e', 1), no: 1, name: 'pier' }
const allowed = (id: string, reply: number | null = null) => [0, 1, 2, id, 'text', 0, reply]
const forbidden = (id: string) => [0, 3, 2, id, 'text', 0, null]

/** @param failure with which its log answers */
function startCore(failure?: HoldfastError, isGateway = false) {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  machine.control('edge.invite', { ...edge, hash: 'h', channels: null, days: null, lifeMs: 1000 })
  machine.control('edge.shown', { edge: edge.id, session: idOf('s', 1) })
  const [{ db }, { directory }] = [machine, machine.machine]
  const [clock, logger] = [new TestClock(), createLogger({ level: 'silent' })]
  const propose = (command: string, settle: Settle) =>
    setImmediate(() => {
      if (failure) settle(failure, null, 0)
      else settleOne(settle, machine.apply([JSON.parse(command)]).outcomes[0], 0)
    })
  const log = { index: 0, propose, admit: () => {}, readIndex: async () => {} } as unknown as Log
  const budgets = new Budgets({ clock, logger, factorOf: () => 1 })
  const conversations = new Conversations({
    ...{ db, directory, log, clock, budgets, audience: () => 0, refusal: () => null },
    ...{ metrics: { messageStored: () => {} }, views: { mark: () => null } },
  } as unknown as ConversationsOptions)
  const sessions = {
    find: async () => ({ id: idOf('s', 1), deviceId: null }),
    authenticateAtEdge: async () => ({ personId: anna.id, sessionId: idOf('s', 1) }),
  } as unknown as SessionGuard
  const core = { db, directory, log, sessions, conversations, budgets, clock, proposer: new Proposer(log) }

  /** What home answers to entries that have waited. */
  async function bring(
    commands: unknown[],
    writtenAt: number | null = 5,
    writer: Writer | null = null,
  ): Promise<Answer[]> {
    const [socket, settings] = [new CourierSocket(), () => lineSettings.parse({})]
    const follower = new Replicator({
      ...{ edgeId: edge.id, feed: new Feed(db, directory), log, directory, clock, version: '1' },
      // Then answers do not wait for their entries.
      isTextUsedUp: () => true,
    })
    const line = new EdgeLink({
      ...{ socket, wire: socket, settings, clock, follower, log, logger, certify: () => Promise.reject() },
      ...{ streams: new LinkStreams({ wake: () => {} }), usage: new LinkUsage(clock, settings) },
      forwardedWrites: forwardedWritesFor(core, edge, { remote: '', has: () => true, isGateway }),
    })
    async function* edgeFrames(): AsyncGenerator<EdgeFrame> {
      yield { t: 'show', n: 0, tokenHash: '', proof: null, nonce: '' }
      yield { t: 'say', said: commands.map((command, i) => [i + 1, command, writtenAt, null, writer]) }
    }
    const position = { index: 0, version: '', branch: '', heads: [] }
    const answers: Answer[] = []
    for await (const frame of carry(
      { line, socket },
      { place: position, edgeFrames: edgeFrames(), index: 0 },
    )) {
      answers.push(...(frame.answers ?? []).filter(([n]) => n > 0))
      if (answers.length === commands.length) break
    }
    socket.terminate()
    return answers
  }
  const undelivered = () => db.prepare('SELECT clientId, at FROM set_aside').all() as { at: number }[]
  return { machine, budgets, bring, undelivered }
}

test('a refusal carries its text as an ID with values', async () => {
  const { bring } = startCore(new HoldfastError('conflict', msg`Message ${99} was deleted.`))
  const refusal = [1, 'conflict', 'Message 99 was deleted.', null]
  expect(await bring([allowed('new')], null)).toEqual([
    [...refusal, { id: 'Message {0} was deleted.', values: [99] }],
  ])
})

test('regression: what an edge node has set aside for a person is bounded; the rest stays there, and holds up nothing', async () => {
  const { machine, budgets, bring, undelivered } = startCore()
  const most = shares.setAside.atOnce
  const left = (n: number) => ({ from: anna.id, channel: '', id: `m${n}`, body: 'text', priority: 0, at: 5 })
  for (let n = 0; n < most; n += 100)
    machine.control('message.setAside', {
      node: edge.name,
      messages: Array.from({ length: 100 }, (_, i) => left(n + i)),
    })
  expect(await bring([forbidden('m0'), forbidden('more'), allowed('next')])).toEqual([
    [1, expect.any(String), expect.any(String), null],
    [2, 'too-many', expect.any(String), expect.any(Number)],
    [3, 3, 0],
  ])
  expect([undelivered().length, budgets.exceeded.setAside]).toEqual([most, 1])
  machine.control('message.settle', { ids: ['m0'] }, anna)
  await bring([forbidden('more')])
  expect(undelivered()).toContainEqual({ clientId: 'more', at: 5 })
})

test('regression: an old file brings back nothing that its sender has discarded, also when it could be stored by now', async () => {
  const { machine, bring, undelivered } = startCore()
  const file = [forbidden('one'), allowed('two', 3)]
  await bring(file)
  expect(machine.control('message.settle', { ids: ['one', 'two'] }, anna)).toEqual({ value: 2 })
  await bring([allowed('third')])
  expect((await bring(file)).map(([, code]) => code)).toEqual(['conflict', 'conflict'])
  expect(undelivered()).toEqual([])
})

test('regression: an old file does not post again what retention has removed', async () => {
  const { machine, bring, undelivered } = startCore()
  await bring([allowed('one')])
  machine.db.exec('DELETE FROM message; UPDATE channel SET retentionDays = 1, floor = head + 1')
  machine.machine.load()
  expect((await bring([allowed('one')])).map(([, code]) => code)).toEqual(['conflict'])
  expect(undelivered()).toHaveLength(1)
})

test('regression: an edit or deletion that was stored is not called refused when it comes again', async () => {
  const { machine, bring } = startCore()
  const file = [allowed('one'), [1, 1, 2, 'edit', 3, 'other'], [2, 1, 2, 'deletion', 3]]
  await bring(file)
  machine.control('person.suspend', { id: anna.id })
  expect((await bring(file)).map(([, stored]) => stored)).toEqual(
    [3, 4, 5].map((seq) => ({ seq, duplicate: true })),
  )
})

test('regression: after home was set back, what has waited changes no other message that has got the same sequence', async () => {
  const { bring, undelivered } = startCore()
  const writer = { person: anna.id, changedAt: 0, channel: idOf('c', 1), session: idOf('s', 1) }
  expect(await bring([allowed('of nobody')], 5, { ...writer, person: 'p_later' })).toEqual([
    [1, 'conflict', unknownWriter, null],
  ])
  const codes = async (commands: unknown[], about: string) =>
    (await bring(commands, 5, { ...writer, about })).toSorted().map(([, code]) => code)
  const changes = [[1, 1, 2, 'edit', 3, 'changed'], allowed('reply', 3), [2, 1, 2, 'deletion', 3]]
  expect(await codes([allowed('other'), ...changes], '2 lost')).toEqual([
    3,
    'conflict',
    'conflict',
    'conflict',
  ])
  expect(undelivered()).toHaveLength(2)
  expect(await codes([[2, 1, 2, 'meant', 3]], '2 other')).toEqual([4])
})

test('regression: nothing is set aside under a time that has not come', async () => {
  const { machine, bring, undelivered } = startCore()
  await bring([forbidden('one')], Number.MAX_SAFE_INTEGER)
  expect(undelivered()).toMatchObject([{ at: machine.machine.at }])
})

test('regression: a disk that is full when an entry is committed ends the line, not the process', async () => {
  const { bring } = startCore(new HoldfastError('disk-full', 'The disk is full.'))
  await expect(bring([allowed('one')])).rejects.toThrow('Import it again')
})

test('regression: who writes through a gateway, where nothing can wait, is told of a full disk', async () => {
  const { bring } = startCore(new HoldfastError('disk-full', 'The disk is full.'), true)
  expect(await bring([allowed('one')], null)).toEqual([[1, 'disk-full', 'The disk is full.', null]])
})

test('regression: an entry that could not be set aside stays at its site', async () => {
  expect((await startCore(lostWriter()).bring([forbidden('one')])).map(isUndecided)).toEqual([true])
})

test('regression: a state that cannot be read ends the line, not the process', async () => {
  const { machine, bring } = startCore()
  const answers = bring([])
  machine.db.close()
  await expect(answers).rejects.toThrow('Import it again')
})
