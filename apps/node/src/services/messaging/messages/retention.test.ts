import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { channelId, personId, TestLog } from '../../../log/log-fixture.ts'
import { Pages } from '../../../reader/pages.ts'
import { SearchIndex } from '../../../reader/search-index.ts'
import { retentionRows } from '../../../state/apply/messages.ts'
import { sequenceFault } from '../../../state/machine-fixture.ts'
import { previewDirectRetention } from '../../operations/settings/retention-preview.ts'
import { Retention } from './retention.ts'

const dayMs = 86_400_000

async function facility(retentionDays: number | null) {
  const test = await TestLog.start({ isSetUp: true })
  await test.populate(retentionDays)
  const { directory, proposer, db, logger } = test
  return { test, retention: new Retention({ directory, proposer, db, logger }) }
}

test('what is older than the policy goes, what is younger stays, and sequences go on', async () => {
  const { test, retention } = await facility(7)
  await using log = test
  await log.send(1, 1, 'old')
  log.clock.advance(5 * dayMs)
  await log.send(1, 1, 'young')
  log.clock.advance(1.9 * dayMs)
  await log.look()
  await retention.sweep()
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: 1, head: 2 })
  log.clock.advance(0.2 * dayMs)
  await log.look()
  await retention.sweep()
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: 2, head: 2 })
  log.clock.advance(30 * dayMs)
  await log.look()
  await retention.sweep()
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: 3, head: 2 })
  expect(await log.send(1, 1, 'new')).toBe(3)
  expect(sequenceFault(log.db)).toBeNull()
  const page = new Pages(log.db).page({ channelNo: 1, channelId, from: 1, after: 0, limit: 10 })
  expect(JSON.parse(`[${page.text}]`)).toMatchObject([{ seq: 3, body: 'new' }])
})

test("an existing direct conversation follows the facility's retention only while that is turned on", async () => {
  const { test, retention } = await facility(null)
  await using log = test
  const id = `c_${'d'.repeat(20)}`
  const setPolicy = (policy: object) =>
    log.control('settings.update', {
      version: log.directory.settings.version('policy'),
      policy,
      facility: null,
    })
  const floorAfter = async (days: number) => {
    log.clock.advance(days * dayMs)
    await log.look()
    await retention.sweep()
    return log.directory.channels.get(id)?.floor
  }
  await log.control('channel.direct', { id, people: [personId, personId], retentionDays: null })
  const no = log.directory.channels.get(id)?.no ?? 0
  for (const clientId of ['a', 'b']) await log.send(no, 1, clientId)
  await log.send(1, 1, 'in a channel')
  await setPolicy({ defaultRetentionDays: 1 })
  expect(await floorAfter(3)).toBe(1)
  await log.send(no, 1, 'young')

  const preview = (days: number | null) => previewDirectRetention(log, days, log.clock.now())
  expect(await preview(1)).toEqual({ messages: 2, conversations: 1 })
  for (const days of [4, null]) expect(await preview(days)).toEqual({ messages: 0, conversations: 0 })
  await setPolicy({ directRetention: true })
  expect(await floorAfter(0)).toBe(3)
  expect(log.directory.channels.get(channelId)?.floor).toBe(1)

  await setPolicy({ directRetention: false })
  expect(await floorAfter(3)).toBe(3)
})

test('files go before their messages, by the shorter time of channel and facility', async () => {
  const { test, retention } = await facility(null)
  await using log = test
  const file = { size: 9, digest: 'aa'.repeat(32), type: 'image/jpeg' }
  const send = async (n: number) => {
    const [small, whole] = [`f_${n}a`, `f_${n}b`]
    await log.control('file.add', { ...file, id: small, name: 'small' })
    await log.control('file.add', { ...file, id: whole, name: 'pump.jpg', preview: small })
    return log.send(1, 1, `m${n}`, 'the pump', [whole])
  }
  const files = () => log.db.prepare('SELECT id FROM file ORDER BY id').pluck().all()
  const carried = () => log.db.prepare('SELECT files FROM message ORDER BY key').pluck().all() as string[]
  await send(1)
  log.clock.advance(10 * dayMs)
  await send(2)
  await log.look()
  await retention.sweep()
  expect(files()).toHaveLength(4)
  await log.control('channel.update', { id: channelId, fileRetentionDays: 7 })
  await retention.sweep()
  expect(files()).toEqual(['f_2a', 'f_2b'])
  const view = { id: 'f_1b', name: 'pump.jpg', size: 9, type: 'image/jpeg', expired: true }
  expect(carried().map((text) => JSON.parse(text))).toMatchObject([[view], [{ id: 'f_2b', preview: 'f_2a' }]])
  const version = log.directory.settings.version('policy')
  await log.control('settings.update', { version, policy: { fileRetentionDays: 1 }, facility: null })
  log.clock.advance(2 * dayMs)
  await log.look()
  await retention.sweep()
  expect(files()).toEqual([])
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: 1, head: 2 })
})

test('a channel without a policy keeps everything', async () => {
  const { test, retention } = await facility(null)
  await using log = test
  await log.send(1, 1, 'kept')
  log.clock.advance(5000 * dayMs)
  await log.look()
  await retention.sweep()
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: 1, head: 1 })
})

test('much that is due goes in bounded commands, each told in the audit log', async () => {
  const { test, retention } = await facility(1)
  await using log = test
  const count = retentionRows * 2 + 100
  await Promise.all(Array.from({ length: count }, (_, i) => log.send(1, 1, `m${i}`)))
  log.clock.advance(2 * dayMs)
  await log.send(1, 1, 'now')
  await log.look()
  await retention.sweep()
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: count + 1, head: count + 1 })
  const events = log.db
    .prepare("SELECT event FROM audit_event WHERE action = 'channel.expired'")
    .pluck()
    .all() as string[]
  const removed = events.map((event) => (JSON.parse(event) as { detail: { entries: number } }).detail.entries)
  expect(removed).toEqual([retentionRows, retentionRows, 100])
})

test('the index forgets what has expired', async () => {
  const { test, retention } = await facility(1)
  await using log = test
  const index = new SearchIndex(log.db, openDatabase(`${log.databaseFile}.search`, { role: 'writer' }))
  index.open()
  const search = () => {
    while (index.step());
    return index.search({
      text: 'zebra',
      channels: [{ no: 1, id: channelId, from: 1 }],
      offset: 0,
      limit: 10,
    }).hits
  }
  await log.send(1, 1, 'a', 'a zebra')
  expect(search()).toHaveLength(1)
  log.clock.advance(2 * dayMs)
  await log.send(1, 1, 'b', 'another zebra')
  await log.look()
  await retention.sweep()
  expect(search().map((hit) => JSON.parse(hit.entry))).toMatchObject([{ seq: 2 }])
  expect(index.lag()).toBe(0)
  index.close()
})

test('sessions past their end are swept', async () => {
  const { test, retention } = await facility(null)
  await using log = test
  const session = (n: number, expiresAt: number) => ({
    id: `s_${String(n).padStart(20, '0')}`,
    personId,
    tokenHash: `h${n}`,
    deviceId: null,
    userAgent: '',
    remote: '',
    expiresAt,
  })
  await log.control('session.create', session(1, log.clock.now() + dayMs))
  await log.control('session.create', session(2, log.clock.now() + 3 * dayMs))
  log.clock.advance(2 * dayMs)
  await log.look()
  await retention.sweep()
  expect([...log.directory.sessions.keys()]).toEqual([session(2, 0).id])
})
