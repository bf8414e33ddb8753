/** A state machine with alarm channels, for the tests of the alarm rules. */
import { onTestFinished } from 'vitest'
import { QueuedAlarms } from '../src/services/alarms/runtime/queued-alarms.ts'
import { AlarmRows } from '../src/state/alarms/alarm-rows.ts'
import { idOf, TestMachine } from '../src/state/machine-fixture.ts'
import { operationOf, operationText } from '../src/state/operations/codec.ts'

// Channels 1 and 2 have all 4. Anna is the equipment, and cara the alarm program.
export const [olga, anna, ben, cara] = [1, 2, 3, 4]
export const minute = 60_000
export const any = { withinMs: minute, from: 'any' }
export const rollCall = { ...any, from: 'all', rollCall: true }

export function facility() {
  const machine = new TestMachine().setUp().populate()
  onTestFinished(() => machine[Symbol.dispose]())
  const sql = (text) => {
    machine.db.exec(text)
    machine.machine.load()
  }
  sql(`INSERT INTO setting (key, value, updatedAt) VALUES ('alarms.sender', '"${idOf('p', cara)}"', 0);
    UPDATE person SET kind = 'service' WHERE no IN (${anna}, ${cara});
    UPDATE person SET can = 'post read' WHERE no = ${anna}`)
  const rows = AlarmRows.of(machine.db)
  const overlay = () =>
    new QueuedAlarms({
      rows,
      directory: machine.machine.directory,
      conversations: { sentBefore: () => null },
    })
  let now = minute
  /** @param queued is called first, with the operation as a site would queue it */
  const perform = (personNo, { channelNo = 1, writtenAt, seen, ...frame }, queued) => {
    const ref = { channel: idOf('c', channelNo), from: idOf('p', personNo), id: `op${++now}` }
    const operation = {
      ...operationOf({ ...frame, channel: ref.channel, id: ref.id }, channelNo, personNo),
      writtenAt,
      seen,
    }
    queued?.({ ...operation, at: now })
    const [outcome] = machine.apply([JSON.parse(operationText(operation))], now).outcomes
    const seq = typeof outcome === 'number' ? outcome : outcome.value?.seq
    return { ref, operation, channelNo, at: now, seq, code: outcome.refused?.[0] }
  }
  const send = (body, frame = {}, by = anna) =>
    perform(by, { t: 'send', body, ack: any, alarmKey: 'k', ...frame })
  const alarm = ({ channelNo, seq }) => rows.ofMessage(channelNo, seq)
  return {
    ...{ machine, rows, overlay, sql, perform, send, alarm },
    /** Leaves the alarms' rows as the rules of 0.4.0 wrote them. */
    dropStates: () => sql('UPDATE alarm SET state = NULL, fault = NULL, earlier = NULL'),
    wait: (ms) => {
      now += ms
    },
    clear: (frame) => send('OK', { ack: undefined, allClear: true, ...frame }),
    answer: (by, { channelNo, seq, ref }, frame) =>
      perform(by, { t: 'acknowledge', channelNo, seq, shown: ref.id, ...frame }),
    escalate: ({ ref }, more) =>
      send('Copy', { channelNo: 2, alarmKey: undefined, escalates: { ...ref, step: 1, ...more } }, cara),
    text: (sent) => overlay().withContent(alarm(sent)).content.body,
  }
}
