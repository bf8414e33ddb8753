import { expect, test } from 'vitest'
import { AlertCollector, type CollectorOptions, collectorLimits, reported } from './collector.ts'
import { AlertHistory } from './history.ts'

const disk = { level: 'warning', code: 'disk', message: 'Low on space.', since: 1 } as const

function facility() {
  const world = {
    nowMs: 1000,
    asked: [] as string[],
    isReachable: true,
    link: 'connected' as 'connected' | 'cut',
  }
  const clock = { now: () => world.nowMs, monotonic: () => world.nowMs }
  const edge = (name: string, more = {}) => ({
    id: name,
    name,
    state: world.link,
    since: 7,
    isRelay: false,
    isGateway: false,
    ...more,
  })
  const answers: Record<string, unknown> = {
    b: [disk],
    pier: [disk],
    gateway: [{ ...disk, code: 'not a code' }],
  }
  const options: CollectorOptions = {
    clock,
    own: () => ({ name: 'a', alerts: [] }),
    scrub: (alert) => alert,
    members: () => [
      { id: 'b', name: 'b', isReachable: world.isReachable },
      { id: 'old', name: 'old', isReachable: true },
    ],
    edges: () => [edge('pier'), edge('gateway', { isGateway: true }), edge('new', { state: 'invited' })],
    fetch: async (id) => {
      world.asked.push(id)
      return reported.parse(answers[id])
    },
  }
  const collector = new AlertCollector(options)
  const codes = () => collector.current().alerts.map(({ node, code }) => `${node} ${code}`)
  return { world, clock, collector, codes }
}

test('nodes are asked only on demand, edge nodes rarely, and bad answers count as unknown', async () => {
  const { world, collector, codes } = facility()
  expect(codes()).toEqual([])
  expect(world.asked).toEqual([])
  await collector.refresh()
  expect(codes()).toEqual(['b disk', 'pier disk'])
  expect(collector.current().unknownNodes).toEqual(['old', 'gateway'])
  world.asked = []
  world.nowMs += collectorLimits.memberMaxAgeMs
  await collector.refresh()
  expect(world.asked).toEqual(['b', 'old'])
})

test('an absent node is an alert after the grace time, and only its return resolves anything', async () => {
  const { world, clock, collector, codes } = facility()
  let stored: unknown = []
  const values = {
    read: () => ({ value: stored, writtenAt: 0 }),
    note: (_key: string, value: unknown) => {
      stored = value
    },
  }
  const history = new AlertHistory({ values, clock })
  const resolved = () => {
    history.observe(collector.current())
    return history.list().map(({ code }) => code)
  }
  await collector.refresh()
  expect(resolved()).toEqual([])
  Object.assign(world, { isReachable: false, link: 'cut' })
  expect(codes()).toEqual([])
  world.nowMs += collectorLimits.graceMs
  expect(codes()).toEqual(['pier site-disconnected', 'b node-unreachable'])
  expect(resolved()).toEqual([])
  Object.assign(world, { isReachable: true, link: 'connected' })
  expect(resolved()).toEqual(['site-disconnected', 'node-unreachable'])
})
