/** Client calls that both the scenario and the checks of a fixture make. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { type ImportView, isImportRunning } from '@holdfast/api/contract/imports'
import { supports } from '../../src/state/feature-gates.ts'
import { eventually } from '../harness.ts'
import type { RawClient } from '../raw-client.ts'
import type { FixtureNode } from './fixture-node.ts'

/** Sends an operation and returns its client ID once it is stored, or queued at an edge node. */
export async function perform(
  client: RawClient,
  frame: object,
  answer: 'ack' | 'pending' = 'ack',
): Promise<string> {
  const id = crypto.randomUUID()
  client.send({ ...frame, id })
  await client.next(answer, (each) => each.id === id)
  return id
}

/** Open and closed alarms, oldest first. */
export async function alarmsIn(node: FixtureNode, token: string, channel: string): Promise<AlarmView[]> {
  const { alarms } = await node.query<{ alarms: AlarmView[] }>(token, 'alarms.list', {
    channel,
    state: 'all',
  })
  return alarms.toSorted((a, b) => a.seq - b.seq)
}

/** The state that a chat client receives on connecting: channels, pins, mentions, preferences and queued operations. */
export async function initialState(node: FixtureNode, token: string) {
  const client = await node.connect(token)
  const { person, channels = [] } = client.all('ready')[0] ?? {}
  client.send({ t: 'sync', since: Object.fromEntries(channels.map(({ id, head }) => [id, head])) })
  await client.next('synced')
  await client.ping()
  await client.close()
  const pending = Object.groupBy(client.all('pending'), ({ channel }) => channel)
  return {
    person: { ...person, groups: person?.groups?.toSorted() },
    channels,
    preferences: client.all('preferences'),
    pending: { ...pending },
  }
}

/** Imports a small Mattermost export, also at a release that takes it through a procedure instead of tus. */
export async function importExport(node: FixtureNode, token: string, path: string): Promise<ImportView> {
  const data = readFileSync(path)
  const fingerprint = createHash('sha256').update(data).digest('hex')
  const { id } = await node.mutate<ImportView>(token, 'imports.create', {
    fileName: 'export.zip',
    size: data.length,
    fingerprint,
  })
  const { version } = await node.query<{ version: string }>(token, 'setup.state')
  if (supports(version, 'tusUploads')) {
    await node.upload(token, `/files/uploads/imports/${id}`, data)
  } else await node.mutate(token, 'imports.upload', { id, offset: 0, data: data.toString('base64') })
  await node.mutate(token, 'imports.start', { id, matchPeople: true, source: 'plant' })
  return eventually('the end of the import', async () => {
    const view = await node.query<ImportView>(token, 'imports.status', { id })
    return !isImportRunning(view.state) && view
  })
}
