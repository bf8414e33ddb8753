/** A disk that runs full: a tmpfs of its own holds the data folder. Mounting it takes root. */
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { services } from '../../src/config/config.ts'
import { makeRoomToStart } from '../../src/platform/disk-guard.ts'
import { perform } from '../../src/services/alarms/runtime/runtime-fixture.ts'
import { announce, ask, patch, upload } from '../file-client.ts'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'
import { Daemon, holdfast } from '../node-process.ts'
import { nextId } from '../raw-client.ts'
import { Volume } from '../volume.ts'

const mib = 1024 * 1024
const volumeMib = 96
/** Its reserve of 2 % holds a checkpoint of the whole WAL, as on a real disk. The periodic purge can cause one at any time. */
const reserveVolumeMib = 640
/**
 * Room left for the node by the file that fills the volume. The WAL stays well below its checkpoint at 16 MB, which
 * would use up the 2 MB reserve of so small a volume.
 */
const leftMib = 8
/** Many different words, so that the full-text index needs room too. */
const bodyOf = (n: number) => Array.from({ length: 3000 }, (_, i) => `w${n}x${i}`).join(' ')

test('the alert about a full disk rings, and can be acknowledged', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), reserveVolumeMib)
  await using node = await startNode({ dataDir: volume.dataDir })
  const anna = await node.newPerson()
  const target = { kind: 'channel', channel: await node.newChannel([anna]) } as const
  const rule = { name: 'On call', minLevel: 'alert', delaySeconds: 0, ackWithinMs: 600_000, target } as const
  await node.owner.api.alerts.saveRule.mutate({ version: 0, rule })
  const client = await node.connect(anna)
  volume.fill(0)
  const { alarm } = await client.next('alarm', ({ alarm }) => alarm.text.startsWith('Alert: disk on'))
  perform(client, 'acknowledge', alarm)
  await expect
    .poll(async () => (await anna.api.alarms.list.query({})).alarms.map(({ id }) => id))
    .not.toContain(alarm.id)
  await expect(
    anna.api.messages.post.mutate({ channel: target.channel, id: nextId(), text: 'On my way' }),
  ).rejects.toThrow('is full')
})

test('an alarm at a worker process rings while the disk is full, and is then stored once', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), reserveVolumeMib)
  const env = { HOLDFAST_SERVICES: services.filter((name) => name !== 'messaging').join() }
  await using node = await startNode({ dataDir: volume.dataDir, env })
  await using cleanup = new AsyncDisposableStack()
  const worker = new Daemon(volume.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  cleanup.defer(async () => void (await worker.end('SIGKILL')))
  await worker.started()
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([anna, ben])
  const [sender, recipient] = [await node.connect(anna), await node.connect(ben)]
  volume.fill(0)
  await sender.next('notice', ({ code, level }) => code === 'disk' && level === 'alert')
  const call = { t: 'send', channel, id: nextId(), body: 'Fire', ack: { withinMs: 600_000, from: 'any' } }
  await eventually('the sender learns that it rings', async () => (await sender.refused(call)).spooled)
  expect((await recipient.next('unstored')).alarms).toMatchObject([{ text: 'Fire', rings: true }])

  volume.clear()
  await recipient.next('unstored', ({ alarms }) => alarms.length === 0)
  expect((await ben.api.alarms.list.query({})).alarms).toMatchObject([{ id: call.id, from: anna.id }])
})

test('a full disk refuses messages, keeps reads and logins, and all goes on once there is room', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), reserveVolumeMib)
  await using node = await startNode({ dataDir: volume.dataDir })
  // On a slow machine the alert would ring the owner, and add to the count of messages.
  await node.owner.api.alerts.setDefault.mutate({ isOn: false })
  const anna = await node.newPerson({ name: 'anna' })
  const channel = await node.newChannel([anna])
  const client = await node.connect(anna)
  const acknowledged: string[] = []
  const send = async (): Promise<string | null> => {
    const id = nextId()
    client.send({ t: 'send', channel, id, body: bodyOf(acknowledged.length) })
    const answer = await Promise.race([
      client.next('ack', (ack) => ack.id === id),
      client.next('error', (error) => error.id === id),
    ])
    if (answer.t === 'error') return answer.code
    acknowledged.push(id)
    return null
  }
  expect(await send()).toBeNull()
  const file = await upload(node, anna, Buffer.from('plan'), { name: 'plan.txt' })
  const ballast = join(volume.dataDir, 'ballast')
  expect(existsSync(ballast)).toBe(true)
  const { token } = await node.owner.api.tokens.create.mutate({
    name: 'ups',
    channels: [channel],
    can: ['post'],
  })
  volume.fill(leftMib * mib)

  // 1. Messages fill what is left; then they are refused, and an alert stands.
  let refusal: string | null = null
  while (refusal === null) refusal = await send()
  expect(refusal).toBe('disk-full')
  const { alerts } = await node.status()
  expect(alerts).toContainEqual(expect.objectContaining({ level: 'alert', code: 'disk' }))
  expect(await client.next('notice')).toMatchObject({ level: 'alert', code: 'disk' })

  // 2. Signing in, reading and revoking go on, for longer than the watch needs to look twice. The reserve is freed
  // after the current indexing step, which may use up the rest of so small a volume.
  await eventually('the reserve is free', () => !existsSync(ballast))
  for (let i = 0; i < 6; i++) {
    const session = await node.signIn(ownerName, testPassword)
    await node.owner.api.auth.endSession.mutate({ id: session.sessionId })
    const page = await client.history(channel, { limit: 1 })
    expect(page.head).toBe(acknowledged.length)
    expect(await send()).toBe('disk-full')
    await new Promise((resolve) => setTimeout(resolve, 1000))
  }

  // 3. Not a byte is left: whatever needs one is refused, and the node stands.
  volume.fill(0)
  // Who fetched a file is written down a second later.
  expect(String((await ask(node, anna, `/files/${file}`))?.body)).toBe('plan')
  for (let i = 0; i < 3; i++) {
    expect(await send()).toBe('disk-full')
    const page = await node.owner.api.channels.list.query({})
    expect(page.total).toBeGreaterThan(0)
    expect((await client.history(channel, { limit: 1 })).head).toBe(acknowledged.length)
    await new Promise((resolve) => setTimeout(resolve, 1000))
  }
  expect((await node.http().call('/healthz')).status).toBe(200)
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
  const post = { method: 'POST', headers, body: JSON.stringify({ channel, text: 'Fire' }) }
  for (const path of [`/hooks/${channel}?ack=60m`, '/api/v1/messages.post', '/trpc/messages.post'])
    expect((await node.http().call(path, post)).body).toContain('disk-full')
  const refused = (await node.status()).alerts.find(({ code }) => code === 'webhook-refused:ups')
  expect(refused?.message).toMatch(/refused: 3\..*the disk is full/)

  // 4. With room, messages are taken again by themselves, and the alert is gone.
  const refusedUntilNow = acknowledged.length
  volume.clear()
  await eventually('messages are taken again', async () => (await send()) === null)
  expect(acknowledged.length).toBe(refusedUntilNow + 1)
  await client.next('entry', ({ body }) => body.startsWith('Fire'))
  // The alert about refused posts outlasts its cause, but not the token.
  await node.owner.api.tokens.revoke.mutate({ program: 'ups' })
  await eventually(
    'the alert is gone',
    async () => !(await node.status()).alerts.some((a) => a.level === 'alert'),
  )
  await eventually('the index has caught up', async () => {
    const { lag, hits } = await anna.api.messages.search.query({ text: `w${acknowledged.length - 1}x7` })
    return lag === 0 && hits.length > 0
  })

  // 5. Nothing acknowledged is missing, nothing refused is there except the webhook's spooled alarm, and everything is whole.
  const stored = []
  for (let after = 0, more = true; more;) {
    const page = await client.history(channel, { after, limit: 100 })
    stored.push(...page.entries)
    after = page.entries.at(-1)?.seq ?? after
    more = page.more
  }
  // Revoking the token has posted a notice.
  const texts = stored.filter(({ kind }) => kind === 'text')
  const idsOf = (isAlarm) => texts.filter(({ data }) => Boolean(data?.ack) === isAlarm).map(({ id }) => id)
  expect(idsOf(false)).toEqual(acknowledged)
  expect(idsOf(true)).toHaveLength(1)
  expect(node.log).not.toMatch(/died|crashed|fatal/)
  await node.restart()
  expect((await node.status()).messages).toBe(stored.length)
  await node.stop()
  const db = openDatabase(join(node.dataDir, 'cluster.db'), { role: 'reader' })
  expect(db.pragma('integrity_check', { simple: true })).toBe('ok')
  db.close()
  const verified = await holdfast(['audit', 'verify', '--data', node.dataDir, '--json'])
  expect({ code: verified.code, out: verified.stdout }).toMatchObject({
    code: 0,
    out: expect.stringContaining('"ok":true'),
  })
})

test('files are refused well before messages are, for want of bytes or of inodes, and go on with room', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), 128, 4000)
  await using node = await startNode({ dataDir: volume.dataDir })
  const { owner } = node
  const channel = await node.newChannel([])
  const client = await node.connect(owner)
  const content = randomBytes(6 * mib)
  const path = await announce(node, owner, { name: 'log', size: content.length })
  const offset = async () =>
    Number((await ask(node, owner, path, { method: 'HEAD' }))?.headers['upload-offset'])
  await patch(node, owner, path, { from: 0, body: content.subarray(0, mib) })
  const shortages = [
    { fill: () => volume.fill(11 * mib), reason: 'the remaining space is reserved for messages' },
    { fill: () => volume.fillFiles(390), reason: 'the remaining inodes are reserved for messages' },
  ]
  for (const { fill, reason } of shortages) {
    fill()
    const from = await offset()
    const refused = await patch(node, owner, path, { from, body: content.subarray(from) })
    expect([refused?.status, String(refused?.body)]).toEqual([507, expect.stringContaining(reason)])
    await expect(announce(node, owner, { name: 'photo', size: 1 })).rejects.toThrow(reason)
    expect(await offset()).toBe(from)
    expect(await client.say(channel, 'messages go on')).toMatchObject({ seq: expect.any(Number) })
    volume.clear()
  }
  const from = await offset()
  expect((await patch(node, owner, path, { from, body: content.subarray(from) }))?.status).toBe(204)
  expect((await ask(node, owner, `/files/${path.split('/').at(-1)}`))?.body.equals(content)).toBe(true)
})

test('regression: whatever one person announces, others have room for their files', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), 256)
  await using node = await startNode({ dataDir: volume.dataDir })
  const [greedy, other] = [await node.newPerson(), await node.newPerson()]
  const begun: string[] = []
  for (let size = 256 * mib; size >= mib; size /= 2)
    for (let refused = false; !refused;)
      await announce(node, greedy, { name: 'promise', size }).then(
        (path) => begun.push(path),
        (error: Error) => {
          expect(error.message).toMatch('507')
          refused = true
        },
      )
  const content = randomBytes(8 * mib)
  const send = async () => {
    const path = await announce(node, other, { name: 'photo', size: content.length })
    return (await patch(node, other, path, { from: 0, body: content }))?.status
  }
  expect(await send()).toBe(204)
  // What has come is not counted twice.
  const [first = ''] = begun
  await patch(node, greedy, first, { from: 0, body: Buffer.alloc(32 * mib) })
  expect(await send()).toBe(204)
})

test('regression: a node starts where not a byte is left, on what it kept back', async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), volumeMib)
  const ballast = join(volume.dataDir, 'ballast')
  writeFileSync(ballast, Buffer.alloc(2 * mib))
  await makeRoomToStart(volume.dataDir)
  expect(existsSync(ballast)).toBe(true)
  volume.fill(0)
  await using node = await startNode({ dataDir: volume.dataDir })
  expect(existsSync(ballast)).toBe(false)
  expect(await node.signIn(ownerName, testPassword)).toBeTruthy()
})
