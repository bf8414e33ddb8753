import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Caller } from '@holdfast/api/contract/calls'
import type { CopyFacts } from '@holdfast/api/contract/copies'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { migrate, nodeMigrations, openDatabase } from '@holdfast/db'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import type { Authority } from '../../../data/authority.ts'
import { copyHold, Holds, keptHolds } from '../../../data/holds.ts'
import { NodeValues } from '../../../data/node-values.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { createKeyPair } from '../../../trust/ca.ts'
import { Copies } from './copies.ts'
import { givesWay } from './order.ts'

const facts = fc.record({
  claim: fc.nat(3),
  held: fc.boolean(),
  upMs: fc.oneof(fc.nat(3000), fc.nat()),
  lot: fc.constantFrom('a', 'b', 'c'),
})
type Facts = Pick<CopyFacts, 'claim' | 'held' | 'upMs' | 'lot'>

test('of two copies exactly one is fenced, whichever of them decides', async () => {
  await fc.assert(
    fc.property(facts, facts, (one, other) => {
      fc.pre(one.lot !== other.lot)
      expect(givesWay(one, other)).toBe(!givesWay(other, one))
    }),
  )
})

test('the one that started later gives way, stays so when the other restarts, and a person may turn it round', () => {
  const original: Facts = { claim: 0, held: false, upMs: 9_000_000, lot: 'b' }
  const copy: Facts = { claim: 0, held: false, upMs: 4000, lot: 'a' }
  expect(givesWay(copy, original)).toBe(true)
  const restarted = { ...original, upMs: 10 }
  expect(givesWay(restarted, { ...copy, held: true })).toBe(false)
  expect(givesWay(restarted, { ...copy, claim: 1 })).toBe(true)
})

const caller = { personId: 'p_1', name: 'olga', remote: '' } as Caller

const facilityKey = createKeyPair().privateKey

/** Nodes that reach each other by their ports. */
class Lan {
  readonly #nodes = new Map<number, Pick<Copies, 'facts'>>()

  /** An edge node: it has a certificate of the facility too, and says what it wants. */
  liar(port: number, facts: Partial<CopyFacts>): void {
    const all = {
      nodeId: 'n_1',
      replaces: false,
      isAsker: false,
      claim: 99,
      held: false,
      upMs: 1e9,
      lot: 'z',
    }
    this.#nodes.set(port, { facts: () => ({ ...all, proofs: ['x'.repeat(43)], ...facts }) })
  }

  /** @param upMs how long it has been running */
  node(
    port: number,
    {
      id = 'n_1',
      upMs = 0,
      from = [],
      keys = [facilityKey],
    }: { id?: string; upMs?: number; from?: string[]; keys?: string[] } = {},
  ) {
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-copies-'))
    const db = openDatabase(join(folder, 'node.db'), { role: 'writer' })
    migrate(db, nodeMigrations)
    let runningMs = 0
    const clock = { now: () => 1000, monotonic: () => performance.now() + runningMs }
    const values = new NodeValues(db, clock)
    const alerts = new Alerts(clock)
    const holds = new Holds(values, alerts)
    const noted: string[] = []
    const core = {
      folder: { nodeDb: db, identity: { nodeId: id }, trust: { authority: { certificate: '' } } },
      proposer: {
        propose: async (_: string, __: unknown, { action }: { action: string }) => void noted.push(action),
      },
      logger: createLogger({ level: 'silent' }),
      clock,
      values,
      alerts,
      holds,
    } as unknown as Authority
    const announced: boolean[] = []
    const copies = new Copies({
      core,
      httpsPort: () => port,
      keys: () => keys,
      restoredFrom: new Set(from),
      announce: (isAnnounced) => void announced.push(isAnnounced),
      leave: null,
      renew: () => {},
      ask: async (where, input) =>
        this.#nodes.get(where.port)?.facts(input, { remote: '10.0.0.9', userAgent: '' }) ?? null,
    })
    runningMs = upMs
    this.#nodes.set(port, copies)
    copies.start()
    startJobs(copies)
    onTestFinished(async () => {
      await copies.stop()
      db.close()
      rmSync(folder, { recursive: true, force: true })
    })
    const wait = (ms: number): void => {
      runningMs += ms
    }
    return { copies, values, holds, alerts, noted, announced, wait }
  }
}

test('one hint is enough for both to know, and a decision reaches both', async () => {
  const lan = new Lan()
  const original = lan.node(1, { upMs: 60_000 })
  const copy = lan.node(2)
  original.copies.suspect('10.0.0.9', 2)
  await expect.poll(() => inEnglish(copy.holds.reason ?? '')).toContain('Another copy of this node')
  await expect.poll(() => original.noted).toEqual(['found'])
  expect(original.holds.reason).toBeNull()
  expect(original.alerts.list()).toMatchObject([
    { code: 'copy', message: expect.stringContaining('this node stays active') },
  ])
  expect(copy.announced).toEqual([false])

  await copy.copies.keep(caller)
  expect(copy.holds.reason).toBeNull()
  await expect.poll(() => original.copies.get()?.held).toBe(true)
  expect(copy.holds.reason).toBeNull()
  expect(copy.announced).toEqual([false, true])
})

/** Two copies that know of each other, of which `renewed` has given way. */
async function decided(isOlder: boolean) {
  const lan = new Lan()
  const [older, later] = [lan.node(1, { upMs: 60_000 }), lan.node(2)]
  older.copies.suspect('10.0.0.9', 2)
  await expect.poll(() => older.noted).toEqual(['found'])
  await expect.poll(() => later.holds.reason).not.toBeNull()
  if (!isOlder) return { real: older, renewed: later, port: 2 }
  await later.copies.keep(caller)
  await expect.poll(() => older.holds.reason).not.toBeNull()
  return { real: later, renewed: older, port: 1 }
}

test.each([false, true])(
  'regression: copies that meet between the decision for a new identity and the restart change nothing (the older one is renewed: %s)',
  async (isOlder) => {
    const { real, renewed, port } = await decided(isOlder)
    for (const { wait } of [real, renewed]) wait(10_000)
    await renewed.copies.renew(caller)
    // It answers, and takes the question as a hint.
    real.copies.suspect('10.0.0.9', port)
    await real.copies.stop()
    await renewed.copies.stop()
    expect(real.holds.reason).toBeNull()
    expect(keptHolds(renewed.values)).toEqual({})
    expect(renewed.values.read(copyHold)).toBeNull()
    // Clients of the real one must not leave their messages here.
    expect(inEnglish(renewed.holds.reason ?? '')).toContain('Another copy of this node')
    await expect(renewed.copies.keep(caller)).rejects.toThrow('is restarting')
  },
)

test('regression: an answer that was on its way at the decision for a new identity changes nothing', async () => {
  const { renewed } = await decided(false)
  renewed.wait(10_000)
  renewed.copies.suspect('10.0.0.9', 1)
  await renewed.copies.renew(caller)
  await renewed.copies.stop()
  expect(keptHolds(renewed.values)).toEqual({})
  expect(renewed.values.read(copyHold)).toBeNull()
})

test('regression: a copy that is refused a new identity goes on giving way', async () => {
  const { renewed } = await decided(false)
  renewed.holds.set('generation', 'The cluster was recovered without this node.')
  await expect(renewed.copies.renew(caller)).rejects.toThrow('was recovered')
  expect(keptHolds(renewed.values)).toHaveProperty(copyHold)
  expect(renewed.values.read(copyHold)).not.toBeNull()
})

test('a node that meets itself, another node, or nobody suspects nothing', async () => {
  const lan = new Lan()
  const node = lan.node(1)
  lan.node(2, { id: 'n_2' })
  for (const port of [1, 2, 3]) {
    node.wait(60_000)
    node.copies.suspect('10.0.0.9', port)
    await node.copies.stop()
    node.copies.start()
    await startJobs(node.copies).clock.advance(0)
  }
  expect(node.copies.get()).toBeNull()
  await expect(node.copies.keep(caller)).rejects.toThrow('No other copy of this node has been detected')
})

test.each([
  ['the old machine is switched on again', 60_000, 0],
  ['a backup is tried out beside the node that made it', 0, 60_000],
])(
  'regression: a restored node and the one of its backup do not both take messages when %s',
  async (_, restoredMs, oldMs) => {
    const lan = new Lan()
    const restored = lan.node(1, { id: 'n_9', upMs: restoredMs, from: ['n_1'] })
    const old = lan.node(2, { upMs: oldMs })
    const [first, later] = restoredMs > oldMs ? [restored, old] : [old, restored]
    // Only the restored one knows the id of the other.
    restored.copies.suspect('10.0.0.9', 2)
    await expect.poll(() => inEnglish(later.holds.reason ?? '')).toContain('Another copy of this node')
    await expect.poll(() => first.noted).toEqual(['found'])
    expect(first.holds.reason).toBeNull()
    await later.copies.keep(caller)
    await expect.poll(() => first.copies.get()?.held).toBe(true)
  },
)

test.each([{}, { proofs: [] }, { nodeId: 'n_2', replaces: true }])(
  'regression: an edge node that says to be this node does not stop it (%o)',
  async (facts) => {
    const lan = new Lan()
    const node = lan.node(1)
    lan.liar(2, facts)
    node.copies.suspect('10.0.0.9', 2)
    await expect.poll(() => node.copies.get()).not.toBeNull()
    expect(node.holds.reason).toBeNull()
    expect(node.alerts.list()).toMatchObject([{ code: 'copy', message: expect.stringContaining('10.0.0.9') }])
  },
)

test.each([0, 60_000])(
  'a copy of a member that had no key of the CA yet gives way, also when it has been running for longer (%d ms)',
  async (upMs) => {
    const lan = new Lan()
    const original = lan.node(1, { upMs: 30_000 })
    const copy = lan.node(2, { upMs, keys: [] })
    copy.copies.suspect('10.0.0.9', 1)
    await expect.poll(() => inEnglish(copy.holds.reason ?? '')).toContain('Another copy of this node')
    await expect.poll(() => original.noted).toEqual(['found'])
    expect(original.holds.reason).toBeNull()
  },
)

test('a copy from before the CA was replaced gives way too', async () => {
  const lan = new Lan()
  const original = lan.node(1, { upMs: 30_000, keys: [createKeyPair().privateKey, facilityKey] })
  const copy = lan.node(2)
  copy.copies.suspect('10.0.0.9', 1)
  await expect.poll(() => inEnglish(copy.holds.reason ?? '')).toContain('Another copy of this node')
  expect(original.holds.reason).toBeNull()
})
