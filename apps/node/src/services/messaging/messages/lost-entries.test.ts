import { expect, onTestFinished, test } from 'vitest'
import { Alerts } from '../../../platform/alerts.ts'
import { createLogger } from '../../../platform/logger.ts'
import { commandTypes } from '../../../state/commands.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { currentTimeline, sharedWith } from '../../../state/timelines.ts'
import { LostEntries, noticedMs } from './lost-entries.ts'

const first = idOf('c', 1)

/** A single node's state with two members, and what is made of what its clients report. */
function heardBy() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  const eva = { id: idOf('p', 6), name: 'eva', displayName: 'Eva', role: 'member', kind: 'person' }
  machine.control('person.add', { ...eva, passwordHash: 'x', mustChange: false })
  machine.control('channel.addMembers', { id: first, members: [eva.id], groups: [] })
  const { directory } = machine.machine
  const clock = { now: () => 2000, monotonic: () => 0 }
  const proposed: { lost: unknown; again: string | null }[] = []
  const alerts = new Alerts(clock)
  const proposer = {
    propose: async (name: string, _: unknown, payload: { lost: unknown; again: string | null }) => {
      proposed.push(payload)
      expect(machine.control(name, payload)).toMatchObject({ value: null })
    },
  }
  const options = {
    directory,
    db: machine.db,
    alerts,
    clock,
    logger: createLogger({ level: 'silent' }),
  }
  const make = (more: { readIndex?: () => Promise<void>; clock?: typeof clock } = {}) =>
    new LostEntries({ ...options, ...more, proposer: proposer as never, gatherMs: 1 })
  const members = [...directory.channels.get(first)!.members.keys()]
  const ofRole = (isMember: boolean) =>
    members.filter((no) => (directory.peopleByNo.get(no)?.role === 'member') === isMember)
  return {
    machine,
    alerts,
    proposed,
    make,
    staff: ofRole(false),
    plain: ofRole(true),
    head: directory.channels.get(first)!.head,
  }
}

test('one member alone is not believed, two are, and the alert survives a restart', async () => {
  const { alerts, proposed, make, plain, machine } = heardBy()
  const lost = make()
  const [one = 0, two = 0] = plain
  lost.heard(one, { since: {}, lost: { [first]: [7, 9] } })
  lost.heard(one, { since: {}, lost: { [first]: [7, 9] } })
  await lost.stop()
  expect(proposed).toEqual([])
  lost.heard(two, { since: {}, lost: { [first]: [8, 12], [idOf('c', 99)]: [1, 2] } })
  await expect.poll(() => proposed).toEqual([{ lost: { [first]: [7, 12] }, again: null }])
  expect(alerts.list()).toMatchObject([
    { code: 'state-went-back', message: expect.stringContaining('a private channel 7 to 12') },
  ])
  alerts.clear('state-went-back')
  make().start()
  expect(alerts.list()).toMatchObject([{ message: expect.stringContaining('7 to 12') }])
  expect(
    machine.db.prepare("SELECT count(*) FROM audit_event WHERE action = 'state.went-back'").pluck().get(),
  ).toBe(1)
})

test('who is ahead of the running branch makes it begin again, once', async () => {
  const { proposed, make, staff, head } = heardBy()
  const lost = make()
  const [one = 0] = staff
  lost.heard(one, { since: { [first]: head } })
  await lost.stop()
  expect(proposed).toEqual([])
  lost.heard(one, { since: { [first]: head + 3 } })
  await expect
    .poll(() => proposed)
    .toMatchObject([{ lost: { [first]: [head + 1, head + 3] }, again: expect.any(String) }])
  lost.heard(one, { since: { [first]: head + 3 } })
  await lost.stop()
  expect(proposed).toHaveLength(1)
})

test('regression: an edge node that is ahead of the running branch makes it begin again, once', async () => {
  const { proposed, make } = heardBy()
  const lost = make()
  for (const from of [7, 1]) {
    lost.heardOfEdge({ entries: { [first]: [from, 9] }, isInThisRun: true })
    await lost.stop()
  }
  expect(proposed).toEqual([{ lost: { [first]: [7, 9] }, again: expect.any(String) }])
})

test('a member believes a client that is ahead only after a read of the log that began later', async () => {
  const { machine, proposed, make, staff, head, alerts } = heardBy()
  const reads: (() => void)[] = []
  const lost = make({ readIndex: () => new Promise((resolve) => reads.push(resolve)) })
  const nextRead = async () => {
    await expect.poll(() => reads.length).toBeGreaterThan(0)
    return reads.shift()!
  }
  const [one = 0] = staff
  const before = currentTimeline(machine.db)
  const say = (id: string) => machine.apply([[commandTypes.message, 1, one, id, 'text', 0, null]])

  // It is behind twice, and the first read does not bring the second entry.
  lost.heard(one, { since: { [first]: head + 1 }, lost: { [first]: [1, 2] } })
  lost.heard(one, { since: { [first]: head + 2 } })
  for (const id of ['a', 'b']) {
    const read = await nextRead()
    say(id)
    read()
  }
  lost.heard(one, { since: { [first]: head + 5 } })
  const read = await nextRead()
  read()
  await expect.poll(() => proposed).toMatchObject([{ lost: { [first]: [head + 3, head + 5] } }])
  expect(sharedWith(machine.db, before)?.(1)).toBe(head + 2)

  alerts.clear('state-went-back')
  make().committed.branch()
  expect(alerts.list()).toMatchObject([{ code: 'state-went-back' }])
  await lost.stop()
})

test('a machine that was set back shares with its past what is older than the time to notice that', async () => {
  const { machine, make, staff, head } = heardBy()
  const now = 10 * noticedMs
  const before = currentTimeline(machine.db)
  const say = (id: string, at: number) =>
    machine.apply([[commandTypes.message, 1, staff[0], id, 'text', 0, null]], at)
  say('before the snapshot', now - noticedMs - 1)
  say('perhaps after it', now - noticedMs)
  await make({ clock: { now: () => now, monotonic: () => 0 } }).setBack()
  expect(sharedWith(machine.db, before)?.(1)).toBe(head + 1)
})
