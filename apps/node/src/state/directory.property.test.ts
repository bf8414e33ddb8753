import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../test/effort.ts'
import { seedOr } from '../../test/seed.ts'
import type { IndexedMap, IndexKeys } from '../platform/indexed-map.ts'
import type { Directory } from './directory.ts'
import {
  byBrowser,
  byCategory,
  byDevice,
  byLdapLogin,
  byPendingLink,
  byPerson,
  nameOrder,
} from './directory-indexes.ts'
import { selectMembers } from './directory-queries.ts'
import type { Applied } from './machine.ts'
import { contentOf, idOf, owner, storedDirectory, TestMachine } from './machine-fixture.ts'
import { machinePool } from './machine-pool-fixture.ts'
import { membershipCommand } from './membership-fixture.ts'

const populated = machinePool()

/** @param keys all that were ever used, so that a stale entry is found */
function expectIndexesToEqualScans({ people, sessions, devices }: Directory, keys: Set<string>): void {
  const check = <T>(map: IndexedMap<T>, ...indexes: IndexKeys<T>[]) => {
    const records = [...map.values()]
    for (const keysOf of indexes) {
      for (const key of records.flatMap(keysOf)) keys.add(key)
      expect([...keys].map((key) => map.where(keysOf, key))).toEqual(
        [...keys].map((key) => records.filter((each) => keysOf(each).includes(key))),
      )
    }
  }
  check(people, byCategory, byLdapLogin, byPendingLink)
  check(sessions, byPerson, byBrowser, byDevice)
  check(devices, byPerson)
  expect(people.sorted(nameOrder)).toEqual([...people.values()].sort(nameOrder))
}

/** `lastAt` is copied: after an import, a follower has the commit's time instead of the message's. */
function follow(directory: Directory, { effects }: Applied, writer: Directory): void {
  for (const effect of effects) {
    if (effect.e === 'changed') directory.refresh(effect.kind, effect.id, effect.members)
    if (effect.e !== 'entries') continue
    const channel = directory.channelsByNo.get(effect.channelNo)!
    Object.assign(channel, {
      head: Math.max(channel.head, effect.head),
      lastAt: writer.channelsByNo.get(channel.no)?.lastAt,
    })
  }
}

test('incremental updates equal a full reload, on the writer and on a thread that lags behind the database', async () => {
  const step = fc.record({
    commands: fc.array(membershipCommand, { minLength: 1, maxLength: 5 }),
    lags: fc.boolean(),
  })
  let incremental = 0
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 30 }), (steps) => {
      using core = populated()
      core.machine.load()
      const follower = storedDirectory(core.db)
      const commits: Applied[] = []
      const keys = new Set<string>()
      for (const { commands, lags } of steps) {
        commits.push(core.apply(commands))
        const reloaded = contentOf(storedDirectory(core.db))
        expect(contentOf(core.machine.directory)).toEqual(reloaded)
        expectIndexesToEqualScans(core.machine.directory, keys)
        if (lags) continue
        incremental += commits.flatMap(({ effects }) => effects).filter((each) => 'members' in each).length
        for (const commit of commits.splice(0)) follow(follower, commit, core.machine.directory)
        expect(contentOf(follower)).toEqual(reloaded)
        expectIndexesToEqualScans(follower, keys)
      }
    }),
    { numRuns: cases(30, 10), seed: seedOr(20_000), endOnFailure: true },
  )
  expect(incremental).toBeGreaterThan(50)
})

test('a notice lists new members in the stored order, not in that of the command', () => {
  using core = new TestMachine().setUp().populate()
  const change = { id: idOf('c', 1), members: [idOf('p', 3), idOf('p', 2)], groups: [] }
  core.control('channel.removeMembers', change)
  core.control('channel.addMembers', change, { ...owner, id: idOf('p', 4) })
  expect(core.db.prepare("SELECT body FROM message WHERE clientId LIKE 'added-%'").pluck().get()).toContain(
    'added anna, ben.',
  )
})

test('reloading 1 member reads no rows of other members', () => {
  using core = new TestMachine()
  for (const sql of Object.values(selectMembers.one).flat()) {
    const plan = core.db.prepare(`EXPLAIN QUERY PLAN ${sql}`).all('c', 'p') as { detail: string }[]
    const reads = plan.map(({ detail }) => detail).filter((detail) => /^(SCAN|SEARCH) [gmr] /.test(detail))
    expect(reads).toEqual([expect.stringContaining('personId=?')])
  }
})
