/** A site's queue at the core: through the log's fair queue into the real state machine. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../../test/effort.ts'
import type { Writer } from '../../../../edge/link/protocol.ts'
import type { Written } from '../../../../edge/outbox/queued-writes.ts'
import { writerOf } from '../../../../edge/outbox/write-context.ts'
import type { Settle } from '../../../../log/log.ts'
import { settleOne, waitingCommands } from '../../../../log/settle.ts'
import type { LeftMessage } from '../../../../state/apply/undelivered.ts'
import { commandTypes } from '../../../../state/commands.ts'
import { messageKey } from '../../../../state/keys.ts'
import { idOf } from '../../../../state/machine-fixture.ts'
import { machinePool } from '../../../../state/machine-pool-fixture.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import { Conversations, type ConversationsOptions } from '../../../messaging/messages/conversations.ts'
import { Feed } from '../feed/feed.ts'
import { edgeId, inviteEdge, TestEdge } from '../feed/replicator-fixture.ts'
import { ForwardedWrites } from './forwarded-writes.ts'

const populated = machinePool()
const empty = machinePool(() => {})

const [anna, ben] = [2, 3]
/** Anna's message in channel 1. */
const target = 3

async function startSite() {
  const core = populated()
  inviteEdge(core)
  core.apply([[0, 1, anna, 'target', 'original', 0, null]])
  const edge = new TestEdge(core, empty())
  edge.follow(1000)
  const { directory } = core.machine
  const queue = waitingCommands()
  const log = {
    admit: () => {},
    propose: (command: string, settle: Settle, who: string) => queue.push(who, { command, settle }),
  }
  const conversations = new Conversations({
    ...{ log, directory, db: core.db, refusal: () => null, audience: () => 0, spread: () => nextTurn() },
    ...{ budgets: { spend: () => {} }, clock: { monotonic: () => 0 }, metrics: { messageStored: () => {} } },
    ...{ views: { mark: () => null }, receipts: { mark: () => {} } },
  } as unknown as ConversationsOptions)
  const sessions = {
    find: async (id: string) => ({ id, deviceId: null }),
    authenticateAtEdge: async ({ tokenHash }: { tokenHash: string }) => ({
      personId: tokenHash,
      sessionId: 's',
    }),
  }
  const undelivered: LeftMessage[] = []
  const feed = new Feed(core.db, directory)
  const forwardedWrites = new ForwardedWrites({
    ...{ edge: directory.edges.get(edgeId)?.no ?? 0, remote: '', directory, log, conversations },
    ...{ clock: { now: () => 0 }, has: () => true, wasThere: () => true, wasUndelivered: () => false },
    ...{ noteShown: async () => {}, endSession: async () => {} },
    sessions: sessions as unknown as SessionGuard,
    firstHead: (no) => new Map(edge.state.place().heads).get(no),
    nameAt: (no, seq) => feed.nameAt(no, seq),
    openDirect: async () => {},
    storeUndelivered: async (message) => void undelivered.push(message),
  })
  for (const no of [anna, ben])
    await forwardedWrites.delegated.show({ tokenHash: idOf('p', no), proof: null, nonce: '' })
  const proposed: string[] = []
  const commit = async () => {
    await nextTurn()
    const batch = queue.clear()
    const commands = batch.map(({ command }) => JSON.parse(command) as Written)
    proposed.push(...commands.map((command) => command[3]))
    const { outcomes } = core.apply(commands)
    for (const [i, { settle }] of batch.entries()) settleOne(settle, outcomes[i], 0)
  }
  /** As the outbox keeps it. */
  const queued = (command: Written) => {
    const row = { personNo: command[2], channelNo: command[1], command: JSON.stringify(command) }
    return {
      command,
      writtenAt: 1 as number | null,
      writer: JSON.parse(writerOf(edge.state, row, 's') ?? '') as Writer,
    }
  }
  const forward = async (entries: ReturnType<typeof queued>[]) => {
    let open = entries.length
    const saying = async () => {
      for (const { command, ...waited } of entries)
        await forwardedWrites.say(command, {
          ...waited,
          proof: null,
          settled: () => void open--,
          isOpen: () => true,
        })
    }
    const forwarded = saying()
    while (open > 0) await commit()
    await forwarded
  }
  return {
    ...{ core, edge, queue, queued, forward, proposed, undelivered },
    edit: (body: string) => queued([1, 1, anna, body, target, body]),
    editAtCore: (body: string) => core.apply([[1, 1, anna, body, target, body]]),
    text: () => core.db.prepare('SELECT body FROM message WHERE key = ?').pluck().get(messageKey(1, target)),
    [Symbol.dispose]: () => {
      edge[Symbol.dispose]()
      core[Symbol.dispose]()
    },
  }
}

test("a site's queue enters the log in its order, across authors and also with files", async () => {
  using site = await startSite()
  let ids = 0
  const message = fc.tuple(fc.constantFrom(anna, ben), fc.constantFrom(0, 2), fc.boolean())
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 20 }), async (messages) => {
      const entries = messages.map(([personNo, priority, hasFile]) =>
        site.queued([
          0,
          1,
          personNo,
          `m${ids++}`,
          'text',
          priority,
          null,
          hasFile ? [idOf('f', 1)] : null,
          1,
        ]),
      )
      await site.forward(entries)
      expect(site.proposed.splice(0)).toEqual(entries.map(({ command }) => command[3]))
    }),
    { numRuns: cases(100, 20) },
  )
})

test.each(['0.3.0', '0.2.0'])(
  'queued edits from %s apply in order, unless the message was edited since',
  async (version) => {
    using site = await startSite()
    const edits = (...bodies: string[]) =>
      bodies
        .map(site.edit)
        .map((each) =>
          version === '0.2.0' ? { ...each, writer: { ...each.writer, revision: undefined } } : each,
        )
    site.editAtCore('seen')
    site.edge.follow(100)
    await site.forward(edits('first', 'second'))
    expect([site.text(), site.undelivered]).toEqual(['second', []])
    const stale = edits('third', 'fourth')
    site.editAtCore('newer')
    await site.forward(stale)
    expect([site.text(), site.undelivered.map(({ body }) => body)]).toEqual(['newer', ['third', 'fourth']])
    expect(site.undelivered[0]?.reason).toBe(
      'It was to replace message 3. The message was edited elsewhere while this edit was queued.',
    )
  },
)

test('a queued edit yields to one that the site received later, or that is not applied yet', async () => {
  using site = await startSite()
  const stale = site.edit('stale')
  site.editAtCore('newer')
  site.edge.follow(100)
  await site.forward([stale])
  expect(site.text()).toBe('newer')
  site.queue.push('anna', {
    command: JSON.stringify([1, 1, anna, 'racing', target, 'racing']),
    settle: () => {},
  })
  await site.forward([site.edit('loses')])
  expect(site.text()).toBe('racing')
})

test('a queued edit yields to one that reuses the sequence of an edit lost in a rollback', async () => {
  using site = await startSite()
  const stale = site.edit('stale')
  site.editAtCore('newer')
  await site.forward([
    { ...stale, writer: { ...stale.writer, revision: { seq: target + 1, name: '2 lost' } } },
  ])
  expect(site.text()).toBe('newer')
})

test('an edit that was stored but not acknowledged is not returned as undelivered', async () => {
  using site = await startSite()
  const edit = site.edit('once')
  await site.forward([edit])
  site.editAtCore('newer')
  await site.forward([edit])
  expect([site.text(), site.undelivered]).toEqual(['newer', []])
})

test('an edit is not checked if it was never queued', async () => {
  using site = await startSite()
  site.editAtCore('unseen')
  await site.forward([{ ...site.edit('live'), writtenAt: null }])
  expect(site.text()).toBe('live')
})

test('regression: an undelivered operation keeps its Markdown format', async () => {
  using site = await startSite()
  const fields = { target, body: '**stale**', priority: 0, data: { format: 'markdown' } }
  const stale = site.queued([commandTypes.operation, 1, anna, 'stale', 'edit', fields])
  site.editAtCore('newer')
  await site.forward([stale])
  expect(site.undelivered).toMatchObject([{ body: '**stale**', format: 'markdown' }])
})
