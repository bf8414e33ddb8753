import { expect, test } from 'vitest'
import { aheadMs } from './agreed-time.ts'
import { encodeBatch } from './commands.ts'
import { idOf, owner, TestMachine } from './machine-fixture.ts'

const dayMs = 86_400_000
const now = Date.UTC(2026, 10, 23, 12)
const channel = idOf('c', 9)
const members = ['n_1', 'n_2', 'n_3']

/** Three members whose clocks say what is given, and a channel with 50 fresh messages that keeps them for 30 days. */
function cluster(clocks: readonly number[]): TestMachine {
  const machine = new TestMachine().setUp().populate()
  machine.db.exec(
    "INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES ('n_3', 'node3', 'ff', 'pem', 0)",
  )
  machine.restart()
  const create = { kind: 'open', name: 'fresh', topic: '', directKey: null, members: [], groups: [] }
  const { outcomes } = machine.apply(
    [
      ...clocks.map((at, n) => tell(members[n] ?? '', at)),
      [4, 'channel.create', owner, { ...create, id: channel, retentionDays: 30 }],
    ],
    now,
  )
  expect(outcomes.at(-1)).toEqual({ value: null })
  const { no } = machine.machine.directory.channels.get(channel) ?? { no: 0 }
  machine.apply(
    Array.from({ length: 50 }, (_, n) => [0, no, 1, `fresh-${n}`, 'hello', 0, null]),
    now,
  )
  return machine
}

const system = { id: 'system', name: 'system', remote: '' }
const tell = (node: string, at: number) => [4, 'time.tell', system, { node, now: at, certain: at }]
const expire = [4, 'channel.expire', system, { id: channel, floor: 51 }]
const kept = ({ machine }: TestMachine) => 51 - (machine.directory.channels.get(channel)?.floor ?? 0)

test('regression: a leader whose clock is 40 days ahead deletes no fresh message', () => {
  using machine = cluster([now, now, now])
  const ahead = now + 40 * dayMs
  machine.apply([tell('n_1', ahead), expire], ahead)
  expect(kept(machine)).toBe(50)
  // And when the time has come for most of them:
  machine.apply([tell('n_2', ahead), expire], ahead)
  expect(kept(machine)).toBe(0)
})

test('a member that has told nothing holds deletion up, and two of three are enough', () => {
  using machine = cluster([now, now])
  machine.apply([tell('n_1', now + 40 * dayMs), expire], now)
  expect(kept(machine)).toBe(50)
  machine.apply([tell('n_3', now + 31 * dayMs), expire], now)
  expect(kept(machine)).toBe(0)
})

test('a session ends by what most members have reached', () => {
  using machine = cluster([now, now, now])
  const session = { personId: idOf('p', 2), tokenHash: 'h', deviceId: null, userAgent: '', remote: '' }
  const id = idOf('s', 7)
  machine.apply([[4, 'session.create', owner, { ...session, id, expiresAt: now + 30 * dayMs }]], now)
  const sweep = [4, 'session.sweep', system, { ids: [id] }]
  machine.apply([tell('n_1', now + 40 * dayMs), sweep], now + 40 * dayMs)
  expect(machine.machine.directory.sessions.has(id)).toBe(true)
  machine.apply([tell('n_2', now + 40 * dayMs), sweep], now + 40 * dayMs)
  expect(machine.machine.directory.sessions.has(id)).toBe(false)
})

test('regression: one batch with a clock ten years ahead does not carry the time of all later ones along', () => {
  using machine = cluster([now, now, now])
  const apply = (at: number, no: number) => machine.machine.apply(encodeBatch('n_1', no, at, [], 7)).at
  expect(apply(now + 3650 * dayMs, 1)).toBe(now + aheadMs)
  expect(apply(now + aheadMs + 1, 2)).toBe(now + aheadMs)
  machine.apply(
    members.map((node) => tell(node, now + dayMs)),
    now,
  )
  expect(apply(now + dayMs, 3)).toBe(now + dayMs)
})

test('until a node has reported its time, the time of a batch is not limited', () => {
  using machine = cluster([])
  const at = now + 40 * dayMs
  expect(machine.machine.apply(encodeBatch('n_1', 1, at, [JSON.stringify(expire)], 7)).at).toBe(at)
  expect(kept(machine)).toBe(0)
})
