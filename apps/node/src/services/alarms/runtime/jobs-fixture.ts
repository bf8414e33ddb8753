/** The runtime's jobs on a real state machine, with a clock that the test moves. */
import Database from 'better-sqlite3'
import { expect, onTestFinished } from 'vitest'
import { changesOf } from '../../../data/changes.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { commandTypes } from '../../../state/commands.ts'
import { idOf, owner, TestMachine } from '../../../state/machine-fixture.ts'
import { operationOf, operationText } from '../../../state/operations/codec.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Presence } from '../../devices/presence/presence.ts'
import { Roster } from '../duty/roster.ts'
import { AlarmAges } from './alarm-ages.ts'
import { AlarmAlerts } from './alarm-alerts.ts'
import { AlarmBoard } from './alarm-board.ts'
import { AlarmRepeats } from './alarm-repeats.ts'
import { AlarmRinger } from './alarm-ringer.ts'
import { Escalator } from './escalator.ts'
import { Reopener } from './reopening/reopener.ts'
import { receiptKey } from './routing/hearing.ts'

export const [second, hour] = [1000, 3_600_000]
export const [olga, anna, ben, cara] = [1, 2, 3, 4]
export const [channel, target, role] = [idOf('c', 1), idOf('c', 2), idOf('dr', 1)]

export async function runtime() {
  const machine = new TestMachine().setUp().populate()
  const db = new Database(machine.file, { readonly: true })
  onTestFinished(() => {
    db.close()
    machine[Symbol.dispose]()
  })
  const { directory } = machine.machine
  const clock = Object.assign(new TestClock(), { offMs: 0 })
  const saved = new Map()
  const apply = (command) => {
    const { outcomes, effects } = machine.apply([command], clock.now())
    expect(outcomes[0]).not.toHaveProperty('refused')
    for (const [kind, changes] of Object.entries(changesOf(effects))) node.board.committed[kind]?.(changes)
    return outcomes[0].value
  }
  let operations = 0
  const perform = (personNo, frame) => {
    const channelNo = directory.channels.get(frame.channel ?? channel).no
    const operation = operationOf({ channel, id: `op${++operations}`, ...frame }, channelNo, personNo)
    return apply(JSON.parse(operationText(node.roster.complete(operation))))
  }
  const start = async () => {
    const ages = new AlarmAges(clock, {
      read: (key) => saved.get(key),
      note: (key, value) => saved.set(key, { value }),
    })
    const performFor = ({ personNo }, frame, done) => {
      perform(personNo, { t: 'send', ...frame })
      done(null)
    }
    const presence = new Presence({ directory, clock, site: 'core' })
    const options = {
      ...{ db, clock, directory, ages, presence, remoteCore: null },
      roster: new Roster({ directory, db, clock, presence, remoteCore: null }),
      alerts: new Alerts(clock),
      conversations: { sentBefore: () => null, send: performFor, perform: performFor },
      log: { readIndex: async () => {} },
      proposer: {
        propose: async (name, actor, payload) => apply([commandTypes.control, name, actor, payload]),
      },
      standing: { remoteCore: null, leads: () => true, readOnly: () => null, notReady: () => null },
    }
    const board = new AlarmBoard(options)
    const [escalator, reopener, checker] = [Escalator, Reopener, AlarmAlerts].map(
      (Kind) => new Kind({ ...options, board }),
    )
    ages.load()
    const ringer = new AlarmRinger(clock)
    await board.start(new AlarmRepeats({ board, ringer }))
    return { ...options, ringer, board, escalator, reopener, checker }
  }
  let node = await start()
  /** Runs the jobs before and after the time passes. @returns the unacknowledged alarms */
  const after = async (ms) => {
    for (const stepMs of [0, ms, 0]) {
      clock.advance(stepMs)
      node.board.update()
      node.escalator.check()
      await node.reopener.run()
      await new Promise(setImmediate)
      node.checker.check()
    }
    return [...node.board.open.values()]
  }
  const control = (name, payload) => apply([commandTypes.control, name, owner, payload])
  return {
    ...{ clock, perform, control, after },
    node: () => node,
    /** The result 1 ms before a time, and at that time. */
    around: async (ms, read) => [read(await after(ms - 1)), read(await after(1))],
    send: (withinMs, fields = {}) =>
      perform(olga, { t: 'send', body: 'Pump', alarmKey: 'pump', ack: { withinMs, from: 'any' }, ...fields }),
    setPolicy: (policy) =>
      control('alarmPolicy.set', {
        channel,
        newSender: { id: idOf('p', 9), name: 'holdfast-alarms' },
        ...policy,
      }),
    addRole: () =>
      control('duty.create', {
        id: role,
        name: 'Duty',
        handle: 'duty',
        channel,
        timeZone: 'UTC',
        ringFirst: true,
      }),
    connect(personNo, silent = undefined) {
      const connection = {
        silent,
        personId: idOf('p', personNo),
        deviceId: null,
        client: '',
        away: false,
        openedAt: 0,
      }
      node.presence.connected(connection)
      return () => node.presence.disconnected(connection)
    },
    /** The user's pager confirms the alarms that ring it. */
    confirm(personNo) {
      for (const id of node.ringer.waitingIds(personNo))
        node.presence.receipts.add([receiptKey(node.board.get(id).alarm), idOf('p', personNo), 'pager'], true)
    },
    isolate: () => node.presence.setIsolated(true),
    /** The alarms that ring a user. */
    ringing: (personNo) => node.ringer.waitingIds(personNo).map((id) => node.board.get(id)),
    spool(...terms) {
      const report = { channel, from: idOf('p', olga), at: clock.now(), text: 'Pump' }
      const alarms = terms.map((each, n) => ({
        ...report,
        id: `s${n}`,
        terms: { alarmKey: 'pump', ...each },
      }))
      node.board.setSpooled({ alarms, omitted: [] })
    },
    unanswered: () => node.alerts.list().filter(({ code }) => code.startsWith('alarm-unanswered')).length,
    async crash() {
      node.ages.save()
      node = await start()
    },
  }
}

export const step = (afterMs) => ({ afterMs, people: [], channels: [target] })
