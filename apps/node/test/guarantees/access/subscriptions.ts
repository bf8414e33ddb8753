/** Subscribes a connection to the live queries that can show content, in every conversation, whether or not the reader is in it. */
import type { RawClient } from '../../raw-client.ts'
import type { Facility } from './facility.ts'

interface Query {
  path: string
  input: object
  /** Stands for a result that has no free text. */
  marker?: string
}

function queriesOf(f: Facility): Query[] {
  const { channels, messages, dutyRoles } = f.model
  const alarm = messages.findLast((message) => message.alarm)
  const file = messages.findLast((message) => message.file)?.file
  return [
    ...['messages.mentions', 'silences.list', 'storedFiles.list'].map((path) => ({ path, input: {} })),
    { path: 'alarms.list', input: { state: 'all' } },
    ...[{}, { state: 'ended' }].map((input) => ({ path: 'alarms.faults', input })),
    ...(alarm
      ? ['alarms.recipients', 'alarms.timeline'].map((path) => ({
          path,
          input: { channel: f.id(alarm.channel), seq: alarm.seq },
        }))
      : []),
    ...(file ? [{ path: 'storedFiles.get', input: { id: file } }] : []),
    ...[...channels.keys()].map((name) => ({ path: 'files.list', input: { channel: f.id(name) } })),
    ...[...dutyRoles.values()].map(({ name, marker }) => ({
      path: 'duty.calendar',
      input: { role: name, days: 1 },
      marker,
    })),
  ]
}

/** @returns a function that gives all `result` frames so far, as text */
export function subscribe(f: Facility, client: RawClient): () => string {
  const queries = queriesOf(f)
  if (client.closedWith === null)
    client.send(...queries.map(({ path, input }, id) => ({ t: 'query', id, path, input, subscribe: true })))
  return () =>
    JSON.stringify(
      client.all('result').map((frame) => [frame, frame.data !== undefined && queries[frame.id]?.marker]),
    )
}
