import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../../test/effort.ts'
import { seedOr } from '../../../../../test/seed.ts'
import type { Directory } from '../../../../state/directory.ts'
import { idOf, storedDirectory, type TestMachine } from '../../../../state/machine-fixture.ts'
import { machinePool } from '../../../../state/machine-pool-fixture.ts'
import { maxJournalChanges } from '../../../../state/member-journal.ts'
import { membershipCommand } from '../../../../state/membership-fixture.ts'
import { edgeId, inviteEdge, TestEdge } from './replicator-fixture.ts'

const populated = machinePool()
const empty = machinePool(() => {})

const [channel, anna] = [idOf('c', 1), idOf('p', 2)]

function facility(): TestMachine {
  const core = populated()
  core.control('channel.setDefault', { id: idOf('c', 3), isDefault: true, addEveryone: false })
  inviteEdge(core)
  return core
}

const access = ({ channels, groups }: Directory): string[] =>
  [
    ...[1, 2, 3].flatMap((n) =>
      [...(channels.get(idOf('c', n))?.members ?? [])].map(([no, { role, from, isBarred }]) =>
        [n, no, role, from, isBarred].join(),
      ),
    ),
    ...[...groups.values()].flatMap(({ id, members }) => [...members].map((person) => `${id} ${person}`)),
  ].sort()

test("an edge node's memory and rows have the core's members, however slowly it follows", async () => {
  const step = fc.record({
    commands: fc.array(membershipCommand, { minLength: 1, maxLength: 4 }),
    frames: fc.constantFrom(0, 1, 2, 1000),
    room: fc.constantFrom(1, 100_000),
    isCut: fc.constantFrom(false, false, false, false, false, true),
  })
  let deltas = 0
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 30 }), (steps) => {
      using core = facility()
      using edge = new TestEdge(core, empty())
      const memory = storedDirectory(edge.machine.db)
      for (const { commands, frames, room, isCut } of steps) {
        core.apply(commands)
        // The invitation ends with its author's account.
        if (!core.machine.directory.edges.has(edgeId)) break
        edge.room = room
        if (isCut) edge.cut()
        const isCaughtUp = edge.follow(frames)
        deltas += edge.effects.filter((each) => 'members' in each).length
        for (const effect of edge.effects.splice(0))
          if (effect.e === 'changed') memory.refresh(effect.kind, effect.id, effect.members)
        expect(access(memory)).toEqual(access(storedDirectory(edge.machine.db)))
        if (isCaughtUp) expect(access(memory)).toEqual(access(storedDirectory(core.db)))
      }
    }),
    { numRuns: cases(40, 20), seed: seedOr(20_000), endOnFailure: true },
  )
  expect(deltas).toBeGreaterThan(10)
})

test.each([
  { gets: 'only the changed member', later: 0, members: [anna] },
  { gets: 'the whole list if it is too far behind', later: maxJournalChanges },
])('an edge node gets $gets', ({ later, members }) => {
  using core = facility()
  using edge = new TestEdge(core)
  edge.follow(100)
  edge.effects.length = 0
  core.control('channel.removeMembers', { id: channel, members: [anna], groups: [] })
  core.machine.directory.refresh('channel', channel, Array(later).fill(idOf('p', 3)))
  edge.follow(100)
  expect(edge.effects).toContainEqual({ e: 'changed', kind: 'channel', id: channel, members })
  expect(access(storedDirectory(edge.machine.db))).toEqual(access(core.machine.directory))
})
