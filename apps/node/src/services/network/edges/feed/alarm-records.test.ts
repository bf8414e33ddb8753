import { expect, test } from 'vitest'
import type { StateFrame } from '../../../../edge/link/protocol.ts'
import { Replica } from '../../../../edge/replica/replica.ts'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { operationOf, operationText } from '../../../../state/operations/codec.ts'
import { copiedAlarms, isAlarmKind } from './alarm-records.ts'
import { Feed } from './feed.ts'
import { Replicator } from './replicator.ts'

const ack = { withinMs: 60_000, from: 'all' }
let made = 0

/** A core, and an edge node that replicates only channel 1. */
function site() {
  const [core, edge] = [new TestMachine().setUp().populate(), new TestMachine()]
  core.machine.startRun('run')
  const replica = new Replica(edge.db)
  const perform = (personNo: number, frame: object, channelNo = 1): number => {
    const whole = { t: 'send', channel: idOf('c', channelNo), id: `op${made++}`, body: 'Pump 3', ...frame }
    const command = JSON.parse(operationText(operationOf(whole as never, channelNo, personNo)))
    return (core.apply([command]).outcomes[0] as { value: { seq: number } }).value.seq
  }
  /** Opens a link and drains it. @returns the kinds of the alarm records that it carried */
  const connect = (): string[] => {
    const { directory } = core.machine
    const record = {
      id: 'e',
      no: 9,
      channels: new Set([idOf('c', 1)]),
      groups: null,
      days: null,
      createdAt: 0,
    }
    directory.edges.set('e', { ...record, line: { hourlyKb: { marks: null } } } as never)
    const replicator = new Replicator({
      ...{ edgeId: 'e', feed: new Feed(core.db, directory), log: core.machine, directory, version: 'v' },
      ...{ clock: { now: () => 10_000 }, isTextUsedUp: () => false },
    })
    replicator.begin(replica.place())
    const frames: StateFrame[] = []
    for (const kind of ['text', 'marks'] as const)
      for (let frame = replicator.next(kind, 1e6); frame; frame = replicator.next(kind, 1e6))
        frames.push(frame)
    replica.store(frames)
    return frames.flatMap(({ records = [] }) => records.map(([kind]) => kind as 'alarm')).filter(isAlarmKind)
  }
  const dispose = () => {
    for (const machine of [core, edge]) machine[Symbol.dispose]()
  }
  return { core, perform, connect, rows: AlarmRows.of(edge.db), [Symbol.dispose]: dispose }
}

test('a full copy has the open and the newest alarms', () => {
  using pair = site()
  const { perform, connect, rows } = pair
  const open = perform(1, { ack })
  perform(2, { t: 'acknowledge', seq: open })
  for (let n = 0; n < copiedAlarms + 5; n++) perform(1, { t: 'cancelAlarm', seq: perform(1, { ack }) })
  perform(1, { ack }, 2)
  connect()
  expect(rows.open()).toMatchObject([{ channelNo: 1, seq: open, taken: { personNo: 2 } }])
  expect(rows.newest(1, 0, 100)).toHaveLength(copiedAlarms + 1)
  expect(connect()).toEqual([])
})

test('a further acknowledgement costs one record, and retention removes the alarm at the site', () => {
  using pair = site()
  const { core, perform, connect, rows } = pair
  const [seq, elsewhere] = [perform(1, { ack }), perform(1, { ack }, 2)]
  perform(2, { t: 'acknowledge', seq })
  connect()
  perform(3, { t: 'acknowledge', seq })
  perform(3, { t: 'acknowledge', seq: elsewhere }, 2)
  expect(connect()).toEqual(['acknowledgement'])
  const id = rows.ofMessage(1, seq)?.id ?? ''
  expect(rows.countAcknowledged(id)).toBe(2)

  core.db.exec('UPDATE channel SET retentionDays = 1')
  core.restart()
  core.apply([[4, 'channel.expire', systemActor, { id: idOf('c', 1), floor: seq + 1 }]], 200_000_000)
  connect()
  expect([rows.get(id), rows.countAcknowledged(id)]).toEqual([undefined, 0])
})
