/** Failovers, downtime and the update, with a real state machine. Each new `Handovers` stands for a new leader. */
import { weekdays } from '@holdfast/api/contract/duty'
import { expect, onTestFinished, test } from 'vitest'
import { commandTypes } from '../../../../state/commands.ts'
import { idOf, owner, TestMachine } from '../../../../state/machine-fixture.ts'
import { operationText } from '../../../../state/operations/codec.ts'
import { DutyHistory } from '../history/duty-history.ts'
import { Roster } from '../roster.ts'
import { dayMs } from '../zoned-time.ts'
import { Handovers } from './handovers.ts'

const hourMs = 3_600_000
const [anna, ben, cara] = [idOf('p', 2), idOf('p', 3), idOf('p', 4)]
const [role, channel] = [idOf('dr', 1), idOf('c', 1)]

/** Monday at 10:00. By day anna is on duty, and by night ben. */
function facility() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  const { db } = machine
  const { directory } = machine.machine
  const clock = { at: Date.parse('2027-01-04T10:00Z'), offMs: 0, now: () => clock.at, monotonic: () => 0 }
  /** The writes that succeed before the leader fails. */
  let writesLeft = Infinity
  const apply = (command) => {
    if (writesLeft-- <= 0) throw new Error('The leader has failed.')
    const [outcome] = machine.apply([command], clock.at).outcomes
    if (outcome?.refused) throw new Error(JSON.stringify(outcome))
    return outcome?.value
  }
  const control = (name, payload, actor = owner) => apply([commandTypes.control, name, actor, payload])
  const send = ({ personNo }, { channel, id: clientId, body }, settled) => {
    const channelNo = directory.channels.get(channel).no
    apply(
      JSON.parse(
        operationText({ name: 'send', channelNo, personNo, clientId, body, target: null, priority: 0 }),
      ),
    )
    settled(null)
  }
  const options = {
    ...{ directory, db, clock, remoteCore: null, conversations: { send } },
    roster: new Roster({ directory, db, clock, remoteCore: null }),
    liveAlarms: { overlay: { alarms: new Map() } },
    standing: { leads: () => true, readOnly: () => null, notReady: () => null },
    proposer: { propose: async (name, actor, payload) => control(name, payload, actor) },
  }
  /** Starts a leader, and runs each of its jobs twice. */
  async function lead(writes = Infinity) {
    writesLeft = writes
    const logger = { debug() {}, info() {}, warn() {} }
    const context = { clock, logger, alerts: { clear() {} }, leads: () => true, after: () => () => {} }
    for (const job of new Handovers(options).jobs) {
      job.start(context)
      await job.runNow()
      await job.runNow()
      if (writes === Infinity) expect(job.status().error).toBeNull()
    }
    writesLeft = Infinity
  }
  control('duty.create', {
    id: role,
    name: 'Watch',
    handle: 'watch',
    channel,
    timeZone: 'UTC',
    ringFirst: true,
  })
  const shifts = [
    { days: weekdays, from: '06:00', to: '18:00', people: [anna] },
    { days: weekdays, from: '18:00', to: '06:00', people: [ben] },
  ]
  control('duty.update', { role, changes: { shifts } })
  // The role is no longer new.
  clock.at += hourMs
  const notices = () =>
    db
      .prepare("SELECT clientId FROM message WHERE clientId GLOB '*-dr_*' ORDER BY at, clientId")
      .pluck()
      .all()
      .map((id) => `${directory.peopleByNo.get(Number(id.split('-')[2])).name} ${id.split('-')[4]}`)
  const past = (reader = anna) => {
    const query = { role, from: '2027-01-04', days: 14 }
    const { days } = new DutyHistory(options).calendar(
      options.roster.roles()[0],
      directory.people.get(reader),
      query,
    )
    const starts = days
      .flatMap(({ periods }) => periods)
      .filter(({ from, whole }) => from === whole.from && from < clock.at)
    return starts.map(({ from, people }) => `${new Date(from).toISOString().slice(8, 13)} ${people[0].name}`)
  }
  return { db, directory, clock, control, lead, notices, past, standing: options.standing }
}

test('the update tells nobody, and downtime only those whose duty differs afterwards', async () => {
  const { clock, lead, notices, past } = facility()
  await lead()
  clock.at += dayMs
  await lead()
  expect(notices()).toEqual([])
  clock.at += dayMs + 9 * hourMs
  await lead()
  expect(notices()).toEqual(['anna off', 'ben on'])
  expect(past()).toEqual(['04T11 anna', '04T18 ben', '05T06 anna', '05T18 ben', '06T06 anna', '06T18 ben'])
})

test('regression: a member tells nobody while it applies the entries from before its start', async () => {
  const { clock, lead, notices, standing } = facility()
  await lead()
  clock.at += 8 * hourMs
  standing.isCatchingUp = () => true
  await lead()
  expect(notices()).toEqual([])
  standing.isCatchingUp = () => false
  await lead()
  expect(notices()).toEqual(['anna off', 'ben on'])
})

test.each([0, 1, 2, 3, 4])(
  'a failover after %i writes of a handover loses and repeats no notice',
  async (writes) => {
    const { clock, lead, notices, past } = facility()
    await lead()
    clock.at += 8 * hourMs
    await lead(writes)
    await lead()
    expect(notices()).toEqual(['anna off', 'ben on'])
    expect(past()).toEqual(['04T11 anna', '04T18 ben'])
  },
)

test('a holder whose notice has expired is not told again, but is told of the end', async () => {
  const { db, clock, lead, notices } = facility()
  await lead()
  clock.at += 8 * hourMs
  await lead()
  db.exec("DELETE FROM message WHERE clientId GLOB 'handover-*'")
  await lead()
  expect(notices()).toEqual([])
  clock.at += 12 * hourMs
  await lead()
  expect(notices()).toEqual(['anna on', 'ben off'])
})

test('the past follows the retention of the channel, and the history that a member may read', async () => {
  const { db, directory, clock, control, lead, past } = facility()
  await lead()
  clock.at += 2 * dayMs
  await lead()
  const { head, members } = directory.channels.get(channel)
  members.get(directory.people.get(cara).no).from = head + 1
  expect(past(cara)).toEqual(['06T06 anna'])

  control('channel.update', { id: channel, retentionDays: 1 })
  expect(past()).toEqual(['05T11 anna', '05T18 ben', '06T06 anna'])
  const told = { now: clock.at, certain: clock.at }
  directory.settings.load('time', { value: JSON.stringify({ n_1: told, n_2: told }), version: 1 })
  await lead()
  expect(db.prepare('SELECT count(*) FROM duty_period').pluck().get()).toBe(2)
})
