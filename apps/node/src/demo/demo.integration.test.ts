import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createApi } from '@holdfast/api/client/api'
import { login } from '@holdfast/api/client/login'
import { connectNode, createNodeFetch, fetchUntrustedCa } from '@holdfast/api/client/node'
import { idSchema } from '@holdfast/api/contract/names'
import { afterAll, expect, it, vi } from 'vitest'
import { parseRecoveryKey } from '../services/operations/backup/recovery-key.ts'
import { backupCopyPath } from './backup.ts'
import { runDemo } from './demo.ts'
import { DemoKeys } from './demo-keys.ts'
import { equipment, equipmentChannel, trialChannel, trialSource } from './equipment.ts'
import {
  channels,
  demoPassword,
  facilityName,
  groups,
  ownerName,
  pagerOwners,
  people,
  triggerEmoji,
} from './facility.ts'
import { deviceNames, fillDataFolder } from './history/fill.ts'

const folder = mkdtempSync(join(tmpdir(), 'holdfast-demo-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

async function visit(dataDir: string, keep = false) {
  const troubles: string[] = []
  const demo = await runDemo({
    dataDir,
    port: 0,
    keep,
    onTrouble: (error) => troubles.push(error.message),
  })
  const { url } = demo
  const ca = await fetchUntrustedCa(url)
  const fetch = createNodeFetch({ ca })
  const { token } = await login({ urls: [url], name: ownerName, password: demoPassword, fetch })
  const api = createApi({ urls: [url], token, fetch })
  return {
    api,
    troubles,
    backupKey: demo.backupKey,
    /** Resolves with the first text that one of the simulated people sends. */
    firstText: async () => {
      const client = connectNode({ urls: [url], token, ca, program: 'demo test' })
      for await (const entry of client.entries()) {
        if (entry.kind !== 'text') continue
        client.close()
        return entry
      }
      throw new Error('The client was closed before anybody said anything.')
    },
    channelId: async (text: string) => (await api.channels.list.query({ text })).rows[0]?.id ?? '',
    connect: () => connectNode({ urls: [url], token, ca, program: 'demo test' }),
    [Symbol.asyncDispose]: async () => {
      fetch[Symbol.dispose]()
      await demo.stop('the test is over')
    },
  }
}

type Visit = Awaited<ReturnType<typeof visit>>
const eventually = <T>(check: () => Promise<T>) => vi.waitFor(check, { timeout: 30_000, interval: 100 })

async function expectHealthy({ api, backupKey }: Visit, dataDir: string): Promise<void> {
  const { settings, last, outside, proven } = await api.backups.status.query()
  expect(outside).toMatchObject({ to: 'download', file: last[0]?.file })
  expect(readFileSync(backupCopyPath(dataDir)).length).toBeGreaterThanOrEqual(last[0]?.bytes ?? Number.NaN)
  const key = await parseRecoveryKey(backupKey ?? '')
  expect(settings.recipient).toBe(key.recipient)
  expect(proven).toMatchObject({ file: last[0]?.file })
  await eventually(async () => {
    expect(await api.alarms.health.query()).toMatchObject({
      open: 0,
      recipients: pagerOwners.length,
      unreachable: { total: 0 },
    })
    // The disk and the load are those of the test machine.
    const { alerts } = await api.alerts.list.query()
    expect(alerts.filter(({ code }) => /^(backup|clock|alarm|duty|program|device|pager)/.test(code))).toEqual(
      [],
    )
  })
  expect((await api.alerts.config.query()).rules).toHaveLength(1)
  const programs = await api.tokens.list.query()
  for (const { name, status } of equipment) {
    expect(programs.find((each) => each.name === name)?.heartbeat?.state, name).toBe('healthy')
    if (status) expect((await api.equipment.inputs.query({ source: name })).inputs, name).not.toEqual([])
  }
}

/** Triggers the alarm by a reaction or a message, takes it, and reads its timeline. */
async function tryAlarm({ api, channelId, connect }: Visit, trigger: 'reaction' | 'message'): Promise<void> {
  const channel = await channelId(trialChannel)
  const client = connect()
  await client.live()
  const { entries } = await api.messages.page.query({ channel, after: 0, limit: 50 })
  const seq = entries.find(({ body }) => body.startsWith('Welcome'))?.seq ?? 0
  if (trigger === 'reaction') await client.perform({ t: 'react', channel, seq, emoji: triggerEmoji })
  else await client.send(channel, 'Alarm, please')
  const alarm = await eventually(async () => {
    const found = (await api.alarms.list.query({})).alarms.find(({ state }) => state === 'ringing')
    if (found?.onDuty?.length !== 1) throw new Error('No alarm rings the person on duty.')
    return found
  })
  expect(alarm).toMatchObject({ channel, senderName: trialSource.displayName, mine: 'waiting' })
  expect(alarm.standby).toBeUndefined()
  await client.perform({ t: 'acknowledge', channel, seq: alarm.seq })
  client.close()
  await eventually(async () => {
    const { events } = await api.alarms.timeline.query({ channel, from: alarm.from, id: alarm.id })
    expect(events).toContainEqual(expect.objectContaining({ event: 'received', reason: 'source', rule: 1 }))
    expect(events.map(({ event }) => event)).toEqual(expect.arrayContaining(['sent', 'acknowledged']))
  })
}

it('shows a healthy site with its history, images, live talk and an alarm to try; --keep continues it', async () => {
  const dataDir = join(folder, 'whole')
  {
    await using demo = await visit(dataDir)
    const { api } = demo
    await expectHealthy(demo, dataDir)
    const status = await api.overview.status.query()
    expect(status).toMatchObject({
      facility: facilityName,
      people: people.length,
    })
    expect(status.messages).toBeGreaterThan(1500)
    expect(status.devices).toMatchObject({ approved: 19 + pagerOwners.length, pending: 3, offlineWatched: 0 })
    expect((await api.devices.list.query({ status: 'revoked' })).total).toBe(3)
    expect((await api.groups.list.query({})).total).toBe(groups.length)
    expect((await api.channels.listAll.query({})).total).toBe(channels.length)
    const { total } = await api.alarms.report.query()
    expect(total.acknowledged).toBeGreaterThan(80)
    expect(total.escalated).toBeGreaterThan(3)
    expect(await api.settings.node.query()).toMatchObject({ discovery: { enabled: false } })

    const traffic = (await api.channels.list.query({ text: 'traffic' })).rows[0]
    const { entries } = await api.messages.page.query({ channel: traffic?.id ?? '', after: 0, limit: 200 })
    expect(entries.map((entry) => entry.seq)).toEqual(entries.map((_, i) => i + 1))
    const times = entries.map((entry) => entry.at)
    expect(times).toEqual([...times].sort((a, b) => a - b))
    expect(Date.now() - (times[0] ?? 0)).toBeGreaterThan(7 * 86_400_000)
    expect(new Set(entries.map((entry) => entry.kind))).toContain('edit')

    const { files } = await api.files.list.query({ channel: traffic?.id ?? '' })
    expect(files).toMatchObject(Array(3).fill({ type: 'image/png', seq: files[0]?.seq }))
    const faults = await api.alarms.faults.query({ channels: [await demo.channelId(equipmentChannel)] })
    expect(faults.counts).toMatchObject({ ringing: 0, taken: 0, cleared: 0 })

    const output = await demo.firstText()
    expect(output.from).not.toBe((await api.auth.me.query()).personId)
    const { roles } = await api.duty.list.query()
    expect(roles).toMatchObject(Array(5).fill({ people: [expect.any(String)], warnings: [] }))
    expect((await api.silences.list.query()).silences).toHaveLength(1)
    const events = await api.audit.search.query({ limit: 500 })
    expect(events.rows.filter((event) => !Number.isSafeInteger(event.at))).toEqual([])
    const oldest = await api.audit.search.query({ limit: 500, offset: events.total - 500 })
    expect(oldest.rows.at(-1)).toMatchObject({ seq: 1, action: 'facility.created' })
    const devices = await api.devices.list.query({ limit: 100 })
    const strangeIds = devices.rows.filter((device) => !idSchema.safeParse(device.id).success)
    expect(strangeIds).toEqual([])

    await tryAlarm(demo, 'reaction')
    await tryAlarm(demo, 'message')

    expect(await api.audit.verify.mutate()).toMatchObject({ ok: true, faults: [] })
    expect(demo.troubles).toEqual([])
  }
  await using again = await visit(dataDir, true)
  const { rows } = await again.api.audit.search.query({ action: 'audit.verified' })
  expect(rows).toHaveLength(1)
  await expectHealthy(again, dataDir)
  await again.firstText()
  expect(again.troubles).toEqual([])
})

it('refuses to continue a demo whose folder lacks the credentials of its equipment, and keeps it', async () => {
  const dataDir = mkdtempSync(join(folder, 'old-'))
  writeFileSync(join(dataDir, 'demo.json'), JSON.stringify({ complete: true, keys: {} }))
  await expect(visit(dataDir, true)).rejects.toThrow('Start it without --keep')
  expect((await DemoKeys.load(dataDir))?.complete).toBe(true)
})

it('does not touch a folder that holds something else', async () => {
  const dataDir = mkdtempSync(join(folder, 'other-'))
  writeFileSync(join(dataDir, 'thesis.txt'), 'years of work')
  await expect(visit(dataDir)).rejects.toThrow('contains data that is not from a demo')
})

it('regression: fills a facility when a password reset falls between a message and its edit', async () => {
  const dataDir = mkdtempSync(join(folder, 'reset-'))
  const keys = await DemoKeys.create(dataDir, deviceNames)
  const now = new Date(2027, 0, 1, 9, 52, 50).getTime()
  await expect(fillDataFolder(dataDir, keys, now)).resolves.toBeUndefined()
})
