import { createMessageIds } from '@holdfast/api/client/message-id'
import { withAge } from '@holdfast/api/client/outgoing'
import { limits } from '@holdfast/api/contract/limits'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'

const anna = { id: idOf('p', 2), name: 'anna', remote: '' }
let made = 0
const command = (channelNo: number, frame: object, personNo = 2) => {
  const whole = { t: 'prefer', channel: idOf('c', channelNo), id: `op${made++}`, ...frame } as const
  return JSON.parse(operationText(operationOf(whole, channelNo, personNo)))
}
const stored = ({ db }: TestMachine) =>
  (db.prepare('SELECT value FROM preference ORDER BY channelId').pluck().all() as string[]).map((value) => ({
    ...JSON.parse(value),
    changedAt: undefined,
  }))
const codes = ({ outcomes }: ReturnType<TestMachine['apply']>) =>
  outcomes.map((outcome) => (outcome as { refused?: string[] }).refused?.[0])

test('preferences store no entry, receipt or audit event, also in an archived channel', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('channel.archive', { id: idOf('c', 1), archived: true })
  const counts = () =>
    ['message', 'mark', 'audit_event'].map((table) =>
      machine.db.prepare(`SELECT count(*) FROM ${table}`).pluck().get(),
    )
  const before = counts()
  machine.apply([command(1, { notify: 'none', unreadFrom: 2 }), command(1, { seq: 1, saved: true })])
  const quietHours = { from: '22:00', to: '06:00', timeZone: 'UTC' }
  machine.control('preference.setQuietHours', { quietHours }, anna)
  expect(stored(machine)).toEqual([{ quietHours }, { notify: 'none', unreadFrom: 2, saved: [1] }])
  expect(counts()).toEqual(before)
})

test('only existing messages are saved, up to a limit over all channels; a deleted one can be removed', () => {
  using machine = new TestMachine().setUp().populate()
  const save = (channelNo: number, seq: number, saved = true) => command(channelNo, { seq, saved })
  const wrong = [save(1, 9), command(1, { saved: true }), command(1, { unreadFrom: 9 }), command(1, {}, 5)]
  expect(codes(machine.apply(wrong))).toEqual(['not-found', 'not-found', 'not-found', 'not-member'])
  const seqs = Array.from({ length: limits.savedMessages }, (_, i) => i + 1)
  machine.apply(seqs.map(() => command(1, { t: 'send', body: 'x' })))
  expect(new Set(codes(machine.apply(seqs.map((seq) => save(1, seq)))))).toEqual(new Set([undefined]))
  const more = [
    save(2, 1),
    save(1, 3),
    command(1, { t: 'delete', seq: 3 }),
    save(1, 3, false),
    save(1, 3),
    save(2, 1),
  ]
  expect(codes(machine.apply(more))).toEqual([
    'too-many',
    undefined,
    undefined,
    undefined,
    'conflict',
    undefined,
  ])
})

test('preferences are removed with the membership, also through a group, and with the user', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([1, 2, 3].map((no) => command(no, { unreadFrom: 1, seq: 1, saved: no === 2 })))
  machine.control('preference.setQuietHours', { quietHours: null }, anna)
  machine.control('channel.leave', { id: idOf('c', 1) }, anna)
  machine.control('group.removeMembers', { id: idOf('g', 1), members: [anna.id] })
  expect(stored(machine)).toEqual([{}, { unreadFrom: 1, saved: [1] }])
  machine.control('person.eraseAndKeepName', { id: anna.id })
  expect(stored(machine)).toEqual([])
})

const hourMs = 3_600_000
const start = 1_800_000_000_000
const idAt = (ms: number) => createMessageIds({ now: () => ms, random: () => {} })()

interface Journey {
  madeAt: number
  /** When it left the device, and when the core applied it. */
  sentAt?: number
  arrivesAt?: number
  /** When an edge node queued it. */
  queuedAt?: number
  /** The error of the device's clock. */
  skewMs?: number
}

/** Applies a change as a client of the SDK sends it. Times are relative to `start`. */
function change(machine: TestMachine, fields: object, journey: Journey): void {
  const { madeAt, sentAt = madeAt, arrivesAt = sentAt, queuedAt, skewMs = 0 } = journey
  const frame = { t: 'prefer', channel: idOf('c', 1), id: idAt(start + madeAt + skewMs), ...fields } as const
  const operation = operationOf(withAge(frame, start + sentAt + skewMs), 1, 2)
  const writtenAt = queuedAt === undefined ? undefined : start + queuedAt
  machine.apply([JSON.parse(operationText({ ...operation, writtenAt }))], start + arrivesAt)
}

test('regression: a change that was queued at a site does not replace a later one, but its other fields apply', () => {
  using machine = new TestMachine().setUp().populate()
  change(machine, { notify: 'all', seq: 1, saved: false }, { madeAt: 5 })
  const queued = { madeAt: 0, queuedAt: 0, arrivesAt: hourMs }
  change(machine, { notify: 'none', favourite: true, seq: 1, saved: true }, queued)
  change(machine, { seq: 2, saved: true }, queued)
  expect(stored(machine)).toEqual([{ favourite: true, saved: [2] }])
})

test('the changes of one device stay in order when the first was slow in transit', () => {
  using machine = new TestMachine().setUp().populate()
  change(machine, { notify: 'none' }, { madeAt: 0, arrivesAt: 20_000 })
  change(machine, { notify: 'mentions' }, { madeAt: 100, sentAt: 30_000 })
  expect(stored(machine)).toEqual([{ notify: 'mentions' }])
})

test('a node whose clock was far ahead does not lock a preference', () => {
  using machine = new TestMachine().setUp().populate()
  const future = JSON.stringify({ notify: 'none', changedAt: { notify: [start + 1000 * hourMs] } })
  machine.db
    .prepare('INSERT INTO preference (personId, channelId, value) VALUES (?, ?, ?)')
    .run(anna.id, idOf('c', 1), future)
  change(machine, { notify: 'mentions' }, { madeAt: 0 })
  expect(stored(machine)).toEqual([{ notify: 'mentions' }])
})

test('the change that was made last wins, whatever the delays and the clocks of the devices', async () => {
  using machine = new TestMachine().setUp().populate()
  const hours = fc.nat(10).map((count) => count * hourMs)
  const journey = fc.record({
    heldMs: hours,
    queuedMs: hours,
    skewMs: fc.constantFrom(0, -start / 2, 100_000 * hourMs),
  })
  let base = 0
  await fc.assert(
    fc.asyncProperty(
      fc.array(journey, { minLength: 1, maxLength: 2 }),
      fc.boolean(),
      async (all, isReversed) => {
        base += 100 * hourMs
        const levels = isReversed ? ['mentions', 'none'] : ['none', 'mentions']
        const changes = all.map(({ heldMs, queuedMs, skewMs }, n) => {
          const [madeAt, sentAt] = [base + n * hourMs, base + n * hourMs + heldMs]
          return { notify: levels[n], madeAt, sentAt, queuedAt: sentAt, arrivesAt: sentAt + queuedMs, skewMs }
        })
        for (const { notify, ...times } of changes.toSorted((a, b) => a.arrivesAt - b.arrivesAt))
          change(machine, { notify }, times)
        expect(stored(machine)).toEqual([{ notify: changes.at(-1)?.notify }])
      },
    ),
  )
})
