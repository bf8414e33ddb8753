/** Records a facility's content as the release reports it. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Manifest, RecordedQuery } from '../fixture.ts'
import { unusualNames } from './facility.ts'
import { ownerName, type Recording } from './recording.ts'

interface Rows {
  rows: { id: string }[]
}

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
  const { people, channel: port } = unusualNames(recording)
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
  if (recording.isAtLeast('0.2.0')) {
    await record('files.list', { channel: await channelId(recording, 'harbour') })
    await record('tokens.list')
  }
  const { events } = await recording.mutate<{ events: number }>('audit.verify')
  await record('audit.export', { fromSeq: 1, limit: events })
  return queries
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
  const { people, channel, group } = unusualNames(recording)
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
