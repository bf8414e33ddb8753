import { expect, test, vi } from 'vitest'
import { cases, effort } from '../../../test/effort.ts'
import { seedRange } from '../../../test/seed.ts'
import { type Damage, RaftSimulation } from './raft-simulation-fixture.ts'

const seeds = cases(1000, 300)
const steps = 150
// A hang guard, which grows with the seeds.
vi.setConfig({ testTimeout: 180_000 * Math.max(1, effort) })

function* simulations(damages: readonly Damage[]): Generator<[number, RaftSimulation]> {
  for (const seed of seedRange(seeds)) yield [seed, new RaftSimulation(seed, seed % 4 === 0 ? 5 : 3, damages)]
}

test('without a loss every cluster comes back by itself, in whatever order its members were stopped', () => {
  for (const [seed, simulation] of simulations([])) {
    for (let i = 0; i < steps; i += 1) simulation.step()
    simulation.settle()
    expect(simulation.missing(), `seed ${seed}`).toEqual([])
    expect(simulation.found, `seed ${seed}`).toBe(0)
    expect(simulation.leader, `seed ${seed}`).not.toBeNull()
    for (const { runs } of simulation.members) expect(runs, `seed ${seed}`).toBe(true)
  }
})

test('members that lose their log folders, even all of them, never elect a leader without what was acknowledged', () => {
  let acknowledged = 0
  let found = 0
  for (const [seed, simulation] of simulations(['folder'])) {
    for (let i = 0; i < steps; i += 1) {
      simulation.step()
      expect(simulation.missing(), `seed ${seed}, step ${i}`).toEqual([])
    }
    const { members } = simulation
    const whole = members.filter(({ votes, disk }) => votes && disk.log !== null && disk.found === null)
    simulation.settle()
    expect(simulation.missing(), `seed ${seed}`).toEqual([])
    // A majority that is whole takes the others in again.
    if (whole.length > members.length / 2) {
      expect(simulation.leader, `seed ${seed}`).not.toBeNull()
      for (const { runs } of members) expect(runs, `seed ${seed}`).toBe(true)
    }
    acknowledged += simulation.acknowledged.length
    found += simulation.found
  }
  expect(acknowledged).toBeGreaterThan(seeds)
  expect(found).toBeGreaterThan(seeds / 10)
})

test('regression: of a bare majority the only member that can win is elected, also when others stand first', () => {
  for (const seed of [27_656, 41_028]) {
    const simulation = new RaftSimulation(seed, 5, ['folder'])
    for (let i = 0; i < steps; i += 1) simulation.step()
    const gone = simulation.members.filter(({ disk }) => disk.log === null)
    expect(gone, `seed ${seed}`).toHaveLength(2)
    simulation.settle()
    expect(simulation.missing(), `seed ${seed}`).toEqual([])
    for (const { runs } of simulation.members) expect(runs, `seed ${seed}`).toBe(true)
  }
})

test('regression: a member that was set back stays for as long as the others need it', () => {
  let found = 0
  for (const seed of seedRange(seeds)) {
    const simulation = new RaftSimulation(seed, 3, [])
    for (let i = 0; i < steps; i += 1) simulation.step()
    simulation.settle()
    simulation.goOnWithoutWitness()
    simulation.settle()
    expect(simulation.leader, `seed ${seed}`).not.toBeNull()
    for (const { runs } of simulation.members) expect(runs, `seed ${seed}`).toBe(true)
    found += simulation.found
  }
  expect(found).toBeGreaterThan(seeds / 2)
})

test('members that are set back lose nothing in silence: who still has it is found when it returns', () => {
  let lost = 0
  for (const [seed, simulation] of simulations(['set-back'])) {
    for (let i = 0; i < steps; i += 1) simulation.step()
    const holders = new Map(
      simulation.members.map((member) => [member, new Set(member.log.map(({ no }) => no))] as const),
    )
    // Who has found it already has not joined again yet.
    const before = simulation.found - simulation.members.filter(({ loss }) => loss !== null).length
    simulation.settle()
    const kept = simulation
      .missing()
      .filter((no) => [...holders].some(([member, has]) => has.has(no) && member.disk.commit > 0))
    if (kept.length === 0) continue
    lost += 1
    expect(simulation.found, `seed ${seed}`).toBeGreaterThan(before)
  }
  // The limit that the documentation names is reached.
  expect(lost).toBeGreaterThan(0)
})
