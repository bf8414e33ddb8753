/** Messages, alarms, uploads and presence across a crash and an orderly restart of a node. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import {
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { download } from '@holdfast/api/client/node-files'
import type { Entry } from '@holdfast/api/contract/frames'
import { hookAddress } from '@holdfast/api/contract/tokens'
import { describe, expect } from 'vitest'
import { announce, ask, patch, upload } from '../file-client.ts'
import { eventually, type TestNode } from '../harness.ts'
import { type Scenario, testOutage } from '../outage.ts'
import { sharedNode, uniqueName } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { reusedPeople } from './pair.ts'

const shared = sharedNode()
const content = randomBytes(700_000)
const photo = { name: 'pump.jpg', type: 'image/jpeg' }
const idOf = (path: string) => path.split('/').at(-1) ?? ''

async function webhook(node: TestNode) {
  const { tokens, messages } = node.owner.api
  const channel = await node.newChannel([])
  const { token, program } = await tokens.create.mutate({
    name: uniqueName('hook'),
    channels: [channel],
    can: ['post'],
  })
  const entries = async () => (await messages.page.query({ channel })).entries
  return { path: hookAddress('', channel, token), program, entries }
}

const sdkMessages: Scenario = async function* (node) {
  const { anna, ben } = await reusedPeople(node)
  const channel = await node.newChannel([anna, ben])
  const backoff = { baseMs: 20, maxMs: 200 }
  const sender = node.sdk(anna, { backoff })
  const reader = node.sdk(ben, { backoff, begin: 'oldest' })
  const seen: Entry[] = []
  reader.on('entry', (entry) => {
    if (entry.channel === channel) seen.push(entry)
  })
  await reader.live()
  const bodies = Array.from({ length: 400 }, (_, i) => `message ${i}`)
  const sends = bodies.slice(0, 300).map((body) => sender.send(channel, body))
  await sends[20]
  yield 'down'
  sends.push(...bodies.slice(300).map((body) => sender.send(channel, body)))
  yield 'up'
  const acks = await Promise.all(sends)
  expect(acks.map(({ seq }) => seq)).toEqual(bodies.map((_, i) => i + 1))
  await eventually('the last message', async () => reader.positions()[channel] === bodies.length)
  expect(seen.map(({ seq, id, body }) => ({ seq, id, body }))).toEqual(
    acks.map(({ seq, id }, i) => ({ seq, id, body: bodies[i] })),
  )
  sender.close()
  reader.close()
}

describe('a node is killed', () => {
  testOutage(shared, 'SIGKILL', {
    async *'an upload that breaks off continues where it stopped'(node) {
      const { anna } = await reusedPeople(node)
      const path = await announce(node, anna, { ...photo, size: content.length })
      const offset = async () => {
        const answer = await ask(node, anna, path, { method: 'HEAD' })
        return Number(answer?.headers['upload-offset'])
      }
      await patch(node, anna, path, { from: 0, body: content, cutAfter: 300_000 })
      const cut = await offset()
      expect(cut).toBeGreaterThan(0)
      expect(cut).toBeLessThanOrEqual(300_000)
      await patch(node, anna, path, { from: cut, body: content.subarray(cut), cutAfter: 200_000 })
      yield 'up'
      const later = await offset()
      expect(later).toBeGreaterThanOrEqual(Math.floor(cut / 65536) * 65536)
      expect((await patch(node, anna, path, { from: later, body: content.subarray(later) }))?.status).toBe(
        204,
      )
      expect(await offset()).toBe(content.length)
      expect((await ask(node, anna, `/files/${idOf(path)}`))?.body.equals(content)).toBe(true)
    },

    async *'confirmed files are whole after a power cut, and a download continues'(node) {
      const { owner } = node
      // More than the socket buffers hold.
      const video = randomBytes(16_000_000)
      const id = await upload(node, owner, video, photo)
      const confirmed = new Map<string, Buffer>()
      const sending = Array.from({ length: 8 }, async () => {
        for (;;) {
          const small = randomBytes(20_000)
          const about = { name: 'small', size: small.length }
          const path = await announce(node, owner, about, small).catch(() => null)
          if (path === null) return
          confirmed.set(path.replace('/uploads', ''), small)
        }
      })
      const downloading = download({ urls: [node.url], ca: node.ca, token: owner.token, id })
      const parts = [(await downloading.next()).value as Buffer]
      await eventually('50 files', async () => confirmed.size > 50)
      yield 'down'
      await Promise.all(sending)
      // A power cut loses the system's unwritten data: of a small file, the content or even the name.
      for (const [n, path] of [...confirmed.keys()].entries()) {
        const there = join(node.dataDir, path)
        if (n % 2 === 0) truncateSync(there, 0)
        else rmSync(there)
      }
      yield 'up'
      for await (const part of downloading) parts.push(part)
      expect(Buffer.concat(parts).equals(video)).toBe(true)
      for (const [path, small] of confirmed)
        expect((await ask(node, owner, path))?.body.equals(small)).toBe(true)
      // An unfinished upload is no file.
      const { people } = await owner.api.storedFiles.usage.query()
      const own = people.find((person) => person.id === owner.id)
      expect(own?.files).toBeLessThanOrEqual(confirmed.size + 1 + sending.length)
    },

    'the SDK stores and delivers every message once and in order': sdkMessages,

    async *'an alarm that is posted until it is confirmed arrives once'(node) {
      const { path, entries } = await webhook(node)
      const http = node.http()
      const insist = (n: number) =>
        eventually(`alarm ${n}`, async () => {
          const headers = { 'content-type': 'application/x-www-form-urlencoded' }
          const post = { method: 'POST', headers, body: `alarm ${n}` }
          const answer = await http.call(`${path}?id=alarm-${n}`, post).catch(() => null)
          return answer?.status === 200 && JSON.parse(answer.body)
        })
      const numbers = Array.from({ length: 40 }, (_, n) => n)
      const alarms = numbers.map(insist)
      await Promise.race(alarms)
      yield 'up'
      const answers = await Promise.all(alarms)
      expect(await Promise.all(numbers.map(insist))).toMatchObject(
        answers.map(({ seq }) => ({ seq, duplicate: true })),
      )
      const bodies = (await entries()).map(({ body }) => body)
      expect(bodies.toSorted()).toEqual(numbers.map((n) => `alarm ${n}`).toSorted())
    },
  })
})

describe('a node is stopped and started', () => {
  testOutage(shared, 'SIGTERM', {
    async *'an abandoned upload expires, and a continued or finished one stays'(node) {
      const { anna } = await reusedPeople(node)
      const [path, other] = [
        await announce(node, anna, { ...photo, size: content.length }),
        await announce(node, anna, { ...photo, size: content.length }),
      ]
      await patch(node, anna, path, { from: 0, body: content.subarray(0, 300_000) })
      const told = (await ask(node, anna, path, { method: 'HEAD' }))?.headers
      expect(told?.['upload-metadata']).toMatch(/^filename [\w+/=]+,filetype [\w+/=]+$/)
      expect(Date.parse(String(told?.['upload-expires']))).toBeGreaterThan(Date.now())
      const file = await upload(node, anna, content, photo)
      yield 'down'
      const uploads = join(node.dataDir, 'uploads')
      const recordOf = (of: string) => join(uploads, `${idOf(of)}.json`)
      const change = (of: string, more: object, to = of) =>
        writeFileSync(
          recordOf(to),
          JSON.stringify({ ...JSON.parse(readFileSync(recordOf(of), 'utf8')), ...more }),
        )
      change(path, { expiresAt: 1 })
      change(other, { expiresAt: Date.now() + 3600_000 })
      // A process leaves this if it is killed just after the log has stored the file.
      change(path, { id: file }, file)
      yield 'up'
      await eventually('the removal', async () =>
        readdirSync(uploads).every((name) => !name.startsWith(idOf(path)) && !name.startsWith(file)),
      )
      expect((await ask(node, anna, path, { method: 'HEAD' }))?.status).toBe(404)
      expect((await ask(node, anna, `/files/${file}`))?.body.equals(content)).toBe(true)
      const continued = await patch(node, anna, other, { from: 0, body: content.subarray(0, 300_000) })
      expect(Date.parse(String(continued?.headers['upload-expires']))).toBeGreaterThan(
        Date.now() + 23 * 3600_000,
      )
    },

    async *'the time at which a person was last seen is kept'(node) {
      const { eve } = await reusedPeople(node)
      const presence = async () =>
        (await node.owner.api.presence.list.query()).find(({ person }) => person === eve.id)
      const client = await node.connect(eve)
      await eventually('the state online', async () => (await presence())?.state === 'online')
      await client.close()
      await eventually('the state offline', async () => (await presence())?.state === 'offline')
      const before = await presence()
      expect(before?.lastSeenAt).toBeGreaterThan(0)
      yield 'up'
      expect(await presence()).toMatchObject({ state: 'offline', lastSeenAt: before?.lastSeenAt })
    },

    async *'examples/alarm.sh posts its alarm once, although it starts during the outage'(node) {
      const { path, program, entries } = await webhook(node)
      using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-alarm-'))
      writeFileSync(join(folder.path, 'ca.pem'), node.ca)
      yield 'down'
      const script = join(repoRoot, 'examples/alarm.sh')
      const posting = promisify(execFile)(script, ['Pump 3 is hot', `${node.url}${path}`], {
        cwd: folder.path,
      })
      yield 'up'
      expect((await posting).stdout).toContain('"seq"')
      expect(await entries()).toMatchObject([{ body: 'Pump 3 is hot', priority: 'urgent', from: program.id }])
    },

    'the SDK stores and delivers every message once and in order': sdkMessages,
  })
})
