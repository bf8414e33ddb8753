/** Records a facility's content as the release reports it. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { Profile } from '@holdfast/api/contract/profiles'
import type { Manifest, RecordedQuery } from '../fixture.ts'
import { initialState } from '../operations.ts'
import { unusualNames } from './facility.ts'
import { ownerName, type Recording } from './recording.ts'

interface Rows {
  rows: { id: string }[]
}

type RecordQuery = <T>(procedure: string, input?: unknown, as?: string) => Promise<T>

const chatUsers = [ownerName, 'anna', 'ben', 'σοφία']

const searches = [
  'pilot',
  'corrected',
  'misspelled',
  'withdrawn',
  'буксир',
  'السفينة',
  'הספינה',
  'λιμάνι',
  '東京',
]

export async function recordQueries(recording: Recording): Promise<RecordedQuery[]> {
  const queries: RecordedQuery[] = []
  const record = async <T>(procedure: string, input?: unknown, as = ownerName): Promise<T> => {
    const result = await recording.query<T>(procedure, input, as)
    queries.push({ as, procedure, input, result })
    return result
  }
  await record('settings.get')
  await record('groups.list')
  await record('devices.list')
  for (const { id } of (await record<Rows>('people.list')).rows) await record('people.get', { id })
  for (const { id } of (await record<Rows>('channels.listAll')).rows) await record('channels.get', { id })
  const { people, channel: port } = unusualNames
  for (const reader of [ownerName, 'anna', ...people.slice(0, 1)])
    for (const { id: channel } of (await record<Rows>('channels.list', undefined, reader)).rows) {
      // Open channels are listed for non-members too.
      if (!(await isMember(recording, reader, channel))) continue
      await record('messages.page', { channel, limit: 200 }, reader)
      await record('messages.marks', { channel }, reader)
    }
  while ((await recording.query<{ lag: number }>('messages.search', { text: 'pilot' })).lag > 0)
    await sleep(100)
  for (const text of searches) await record('messages.search', { text }, 'anna')
  await record('messages.search', { text: port })
  await record('files.list', { channel: await channelId(recording, 'harbour') })
  await record('tokens.list')
  await recordChatAndAlarms(record)
  await recordAdministration(record)
  await recordDuty(recording, record)
  await recordFaults(record)
  const { events } = await recording.mutate<{ events: number }>('audit.verify')
  await record('audit.export', { fromSeq: 1, limit: events })
  return queries
}

async function recordChatAndAlarms(record: RecordQuery): Promise<void> {
  for (const name of chatUsers) {
    await record('messages.mentions', {}, name)
    await record('messages.setAside', undefined, name)
    await record('alarmPolicy.templates', undefined, name)
    const { alarms } = await record<{ alarms: AlarmView[] }>('alarms.list', { state: 'all' }, name)
    for (const { channel, channelName, seq, canManage } of alarms)
      if (canManage && channelName !== 'flood') await record('alarms.recipients', { channel, seq }, name)
  }
  await record('alarms.list', { channel: 'flood', seqs: [21] })
  await record('alarmPolicy.get', { channel: 'gas' })
  await record('pagers.mine', undefined, 'ben')
  await record('profiles.list')
  await record('messages.page', { channel: 'bridge', kinds: ['text', 'edit', 'reaction'] })
  await record('messages.thread', { channel: 'bridge', seq: 1 })
  await record('messages.search', { text: 'winch has:file', filters: true })
}

async function recordDuty(recording: Recording, record: RecordQuery): Promise<void> {
  await record('duty.list')
  await record('duty.calendar', { role: 'Duty electrician', from: recording.date(3), days: 28 })
  await record('silences.list')
  for (const channel of ['muster', 'repairs', 'cranes', 'electrical'])
    await record('alarmPolicy.get', { channel })
  await record('alarms.list', { state: 'taken' })
  await record('alarms.report', { from: recording.date(-1), to: recording.date(1) })
  await record('messages.thread', { channel: 'mess', seq: 1 })
  await record('certificate.status')
}

async function recordFaults(record: RecordQuery): Promise<void> {
  await record('equipment.rules', { source: 'switchgear' })
  await record('duty.plan', { role: 'Lookout' })
  for (const channel of ['turbines', 'power']) {
    const { alarms } = await record<{ alarms: AlarmView[] }>('alarms.list', { channel, state: 'all' })
    for (const { seq } of alarms) await record('alarms.timeline', { channel, seq })
  }
}

async function recordAdministration(record: RecordQuery): Promise<void> {
  for (const procedure of [
    'identities.list',
    'ldap.get',
    'ldapSync.status',
    'oidc.get',
    'alerts.config',
    'auditForwarding.status',
    'backupTarget.status',
    'offlineSignIn.sites',
  ])
    await record(procedure)
  for (const { id } of (await record<Rows>('devices.list', { status: 'approved' })).rows)
    await record('devices.connections', { id })
}

export async function recordLocalQueries(recording: Recording): Promise<RecordedQuery[]> {
  const [{ id }] = await recording.query<[{ id: string }]>('imports.list')
  const queries: RecordedQuery[] = []
  for (const [procedure, input] of [
    ['imports.status', { id }],
    ['imports.report', { id }],
    ['grants.list'],
  ] as const) {
    const result = await recording.query(procedure, input)
    queries.push({ as: ownerName, procedure, input, result, isLocal: true })
  }
  return queries
}

export async function recordClientState(recording: Recording): Promise<Partial<Manifest>> {
  const initialStates: Manifest['initialStates'] = {}
  for (const name of chatUsers)
    initialStates[name] = await initialState(recording.core, await recording.token(name))
  const profiles = await recording.query<{ rows: Profile[] }>('profiles.list')
  const imported = await recording.run<{ id: string }>(ownerName, 'files', 'list', 'workshop')
  const downloads: Manifest['downloads'] = {}
  for (const path of [
    ...profiles.rows.flatMap(({ picture }) => (picture === null ? [] : `/pictures/${picture}`)),
    ...imported.map(({ id }) => `/files/${id}`),
  ])
    downloads[path] = await recording.core.get(path, `Bearer ${await recording.token(ownerName)}`)
  return { initialStates, downloads }
}

async function channelsOf(recording: Recording, name: string) {
  const { id } = recording.account(name)
  return (await recording.query<{ channels: { id: string; name: string | null }[] }>('people.get', { id }))
    .channels
}

const isMember = async (recording: Recording, name: string, channel: string) =>
  (await channelsOf(recording, name)).some(({ id }) => id === channel)

const channelId = async (recording: Recording, channel: string) =>
  (await channelsOf(recording, ownerName)).find(({ name }) => name === channel)?.id

export async function recordCommands(recording: Recording): Promise<Manifest['commands']> {
  const { people, channel, group } = unusualNames
  const commands: Manifest['commands'] = []
  for (const args of [
    // First, because it sends a delivery receipt that later results show.
    ['tail', channel, '--since', '0', '--no-follow'],
    ...people.map((name) => ['person', 'show', name]),
    ['channel', 'show', channel],
    // Changes nothing: the person is in the group already.
    ['group', 'add', group, ...people.slice(0, 1)],
  ])
    commands.push({ args, output: await recording.run(ownerName, ...args) })
  return commands
}

export async function recordFiles(recording: Recording): Promise<Manifest['files']> {
  const files: Manifest['files'] = []
  for (const { id } of await recording.run<{ id: string }>(ownerName, 'files', 'list', 'harbour')) {
    const path = recording.scratchFile(id, '')
    await recording.run(ownerName, 'files', 'get', id, '--out', path)
    files.push({ id, sha256: createHash('sha256').update(readFileSync(path)).digest('hex') })
  }
  return files
}
