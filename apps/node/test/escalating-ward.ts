/** A state machine with an escalating channel, for the tests of copies. */
import { bodyFields } from '@holdfast/api/contract/node-text'
import { escalationText } from '../src/services/alarms/runtime/escalation-text.ts'
import { alarmRefOf } from '../src/state/alarms/alarm-view.ts'
import { systemActor } from '../src/state/commands.ts'
import { idOf, rowsOf } from '../src/state/machine-fixture.ts'
import { operationOf, operationText } from '../src/state/operations/codec.ts'
import { anna, any, ben, cara, facility } from './alarm-machine.ts'

export const dayMs = 86_400_000

/** Channel 1 escalates to channel 2. Ben is called Berg, Ida. */
export function ward() {
  const f = facility()
  const { machine, rows } = f
  const steps = [{ afterMs: 0, people: [], channels: [idOf('c', 2)], targets: [idOf('c', 2)] }]
  const setSteps = (value: object[]) =>
    f.sql(`INSERT OR REPLACE INTO setting (key, value, updatedAt)
      VALUES ('alarms.policy.${idOf('c', 1)}', '${JSON.stringify({ senderId: idOf('p', cara), steps: value, templates: [] })}', 0)`)
  setSteps(steps)
  f.sql(`UPDATE channel SET name = 'ward' WHERE no = 1; UPDATE person SET displayName = 'Panel' WHERE no = ${anna};
    UPDATE channel_member SET role = 'member' WHERE personId = '${idOf('p', ben)}'`)
  machine.control('person.update', { id: idOf('p', ben), displayName: 'Berg, Ida' })
  let sent = 0

  /** The operation that a node would post now. */
  function escalation(original, { help = null, missing = [], isPlain = false } = {}) {
    const { directory } = machine.machine
    const [alarm, overlay] = [f.alarm(original), f.overlay()]
    const ref = alarmRefOf(directory, alarm)
    const texts = overlay.textsOf(alarm, overlay.withContent(alarm).content)
    const current = { alarm, ref, ...texts, files: overlay.filesOf(alarm), acknowledged: new Set() }
    const { body, nodeText } = bodyFields(
      escalationText(directory, current, overlay.messagesOf(alarm), { step: 1, help, missing }),
    )
    const escalates = { ...ref, step: 1, seq: alarm.seq, ...(alarm.revision && { revision: alarm.revision }) }
    const operation = operationOf(
      { t: 'send', channel: idOf('c', 2), id: `escalation-${++sent}`, body, ack: any, escalates },
      2,
      cara,
    )
    return { ...operation, data: { ...operation.data, ...(!isPlain && { nodeText }) } }
  }
  function post(operation) {
    const [{ value }] = machine.apply([JSON.parse(operationText(operation))]).outcomes
    // A release has stored no references.
    if (operation.data.nodeText === undefined) f.sql('DELETE FROM reference')
    return { channelNo: 2, seq: value.seq, ref: { id: operation.clientId } }
  }
  function passDays(days: number) {
    const time = { certain: days * dayMs, now: days * dayMs }
    const told = Object.fromEntries([...machine.machine.directory.nodes.keys()].map((id) => [id, time]))
    f.sql(`INSERT OR REPLACE INTO setting (key, value, updatedAt) VALUES ('time', '${JSON.stringify(told)}', 0);
      UPDATE channel SET retentionDays = 1 WHERE no = 1`)
  }
  return {
    ...f,
    ...{ escalation, post, setSteps, passDays },
    copy: (original, options) => post(escalation(original, options)),
    body: ({ channelNo, seq }) => rows.message(channelNo, seq)?.body,
    edit: ({ seq }, body: string) => f.perform(anna, { t: 'edit', seq, body }),
    remove: ({ channelNo, seq }, by = anna) => f.perform(by, { t: 'delete', channelNo, seq }),
    expire: () => {
      passDays(3)
      machine.control('channel.expire', { id: idOf('c', 1), floor: 1000 }, systemActor)
    },
    erase: () => machine.control('person.eraseAndKeepName', { id: idOf('p', ben) }),
    stored: () => JSON.stringify(rowsOf(machine.db, ['audit_event'])),
    undelivered: (from: number, id: string, operation: object, channelNo = 1) =>
      machine.control(
        'message.setAside',
        {
          node: 'a',
          messages: [
            {
              from: idOf('p', from),
              channel: idOf('c', channelNo),
              id,
              body: `text of ${id}`,
              priority: 0,
              at: 1,
              operation,
            },
          ],
        },
        systemActor,
      ),
    undeliveredIds: () => machine.db.prepare('SELECT clientId FROM set_aside ORDER BY 1').pluck().all(),
  }
}
