import { alarmId } from '@holdfast/api/contract/alarm-state'
import { priorities } from '@holdfast/api/contract/names'
import type { Clock } from '../../../platform/clock.ts'
import type { Alarm, AlarmSource, Origin } from '../../../state/alarms/alarm.ts'
import { digestOf } from '../../../state/alarms/alarm-message.ts'
import { AlarmOverlay } from '../../../state/alarms/alarm-overlay.ts'
import { AlarmRules } from '../../../state/alarms/alarm-rules.ts'
import { stateOf } from '../../../state/alarms/alarm-states.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { defaultSource } from '../../../state/source-table.ts'
import type { Report } from '../rules/report.ts'
import { NodeFaults, type NodeFaultsOptions } from './node-faults.ts'
import type { Submission } from './submit.ts'

const noAlarms: AlarmSource = {
  ...{ get: () => undefined, openWithDigest: () => undefined, latestWithKey: () => undefined },
  ...{ openCollector: () => undefined, positionOf: () => undefined, hasAcknowledged: () => false },
  ...{ openOf: () => [], unclearedWithKey: () => [], escalationsOf: () => [], recipients: () => [] },
  ...{ countOpen: () => 0, countAcknowledged: () => 0 },
}

/** A program and a channel. Each message ID is stored once, and the state machine's rules keep the alarms in memory. */
export function testFaults({ clock }: { clock: Pick<Clock, 'now'> }) {
  const program = {
    ...{ id: 'p', no: 1, name: 'pump', displayName: 'Pump', kind: 'program' },
    ...{ can: ['post'], role: 'member', status: 'active' },
  } as unknown as PersonRecord
  const members = new Map([[1, { role: 'member' }]])
  const channel = { id: 'c', no: 1, kind: 'group', archivedAt: null, members } as unknown as ChannelRecord
  const directory = {
    people: new Map([['p', program]]),
    peopleByNo: new Map([[1, program]]),
    channelsByNo: new Map([[1, channel]]),
    settings: { get: () => ({}) },
    sources: { get: () => defaultSource },
  } as unknown as Directory
  const store = new AlarmOverlay(noAlarms)
  const rules = new AlarmRules(store, directory)
  const reports: Report[] = []
  /** The log dates no entry before the previous one. */
  let newestAt = 0
  const ids = new Set<string>()
  const posts: string[] = []
  const counts = { reads: 0 }
  const listener = { changed: (_alarmId: string): void => {} }
  const submit = async ({ id: clientId = '', report }: Submission) => {
    // Another node may post meanwhile.
    await Promise.resolve()
    if (ids.has(clientId)) return { duplicate: true }
    const { text, key, ack, occurrence, isClear, priority } = report
    const id = alarmId({ from: program.id, id: clientId })
    ids.add(clientId)
    newestAt = Math.max(newestAt, clock.now())
    posts.push(isClear ? 'clear' : ack ? 'alarm' : 'post')
    rules.post({
      ...{ id, clientId, channelNo: 1, senderNo: 1, seq: 0, position: reports.push(report), at: newestAt },
      ...{ ack, occurrence, alarmKey: key, isFromPerson: false, priority: priorities.indexOf(priority) },
      digest: digestOf({ body: text, files: undefined }, { occurrence }),
      ...(isClear && { allClear: true }),
    })
    listener.changed(id)
    return {}
  }
  const reportOf = ({ textSeq }: Alarm) => reports[(textSeq ?? 0) - 1]
  const overlay = {
    latestWithKey: (origin: Origin, key: string) => {
      counts.reads += 1
      return store.latestWithKey(origin, key)
    },
    withContent: (alarm: Alarm) => ({ content: { data: reportOf(alarm) } }),
  }
  const liveAlarms = { overlay }
  const options = { liveAlarms, submitter: { submit }, spool: { lanes: () => [] }, isEdge: false }
  const inState = (...states: string[]) =>
    [...store.alarms.values()].filter((alarm) => states.includes(stateOf(alarm)))
  return {
    ...{ program, channel, directory, liveAlarms, posts, counts, listener },
    faults: new NodeFaults(options as unknown as NodeFaultsOptions),
    ringing: () => inState('ringing').map((alarm) => reportOf(alarm)?.text),
    keys: () => inState('ringing', 'taken').map(({ alarmKey }) => alarmKey),
    acknowledge: () => {
      for (const { id } of inState('ringing'))
        rules.acknowledge(id, { personNo: 2, at: clock.now(), site: null })
    },
    dropStates: () => {
      for (const alarm of inState('ringing', 'taken'))
        store.update({ ...alarm, state: null, fault: null }, 'changed')
    },
    /** Cancels the active alarms, as the deletion of their messages does. */
    remove: () => {
      for (const { id } of inState('ringing', 'taken')) {
        rules.close(id, 'cancelled', clock.now(), 2)
        listener.changed(id)
      }
    },
  }
}
