/** Programs that use an earlier release's real SDK work against this version's node. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import semver from 'semver'
import { describe, expect, onTestFinished, test } from 'vitest'
import { eventually, ownerName, type Person, testPassword } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { useRelease } from './built-releases.ts'
import { releases } from './release-build.ts'

/** The modules that 0.1.0 documented. A release's modules have this version's types, by the compatibility promise. */
interface Modules {
  '@holdfast/api/client/api': typeof import('@holdfast/api/client/api')
  '@holdfast/api/client/login': typeof import('@holdfast/api/client/login')
  '@holdfast/api/client/node': typeof import('@holdfast/api/client/node')
  '@holdfast/api/client/node-key-file': typeof import('@holdfast/api/client/node-key-file')
}

const shared = sharedNode({ policy: { deviceApproval: 'auto' } })

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-old-sdk-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

describe.each(releases)('the SDK of $version', (release) => {
  const built = useRelease(release)
  const unique = (name: string) => `${name}-${release.version}`
  /** Node itself loads the release's files, with the release's packages. */
  const load = <Name extends keyof Modules>(name: Name): Modules[Name] =>
    createRequire(join(built().root, 'package.json'))(name)
  const fetchOf = () => {
    const fetch = load('@holdfast/api/client/node').createNodeFetch({ ca: shared.node.ca })
    onTestFinished(() => fetch[Symbol.dispose]())
    return fetch
  }
  const apiOf = ({ token }: Person) =>
    load('@holdfast/api/client/api').createApi({ urls: [shared.node.url], token, fetch: fetchOf() })
  /** Signs in again: building the releases can outlast the 5 minutes in which a sign-in authorises sensitive actions. */
  const ownerApi = async () => apiOf(await shared.node.signIn(ownerName))

  test('enrols a device, sends, edits, deletes, receives and resumes from stored positions', async () => {
    const { node } = shared
    const program = await node.newPerson({ name: unique('pump'), kind: 'service' })
    const channel = await node.newChannel([program])
    const urls = [node.url]
    const deviceKey = await load('@holdfast/api/client/node-key-file').createKeyFile(
      join(temporaryFolder(), 'key'),
    )
    const { token, binding } = await load('@holdfast/api/client/login').login({
      ...{ urls, name: program.name, password: testPassword, fetch: fetchOf() },
      ...{ deviceKey, enrolled: false, device: { name: 'Pump station', platform: 'plc gateway' } },
    })
    expect(binding).toBe('bound')
    const connect = (options: { since?: Record<string, number> } = {}) => {
      const { connectNode } = load('@holdfast/api/client/node')
      const client = connectNode({ urls, ca: node.ca, token, deviceKey, begin: 'oldest', ...options })
      onTestFinished(() => client.close())
      const entries: unknown[] = []
      client.on('entry', (entry) => void entries.push(entry))
      return { client, entries }
    }

    const { client, entries } = connect()
    expect(await client.send(channel, 'hot', { id: 'alarm', priority: 'urgent' })).toMatchObject({ seq: 1 })
    expect(await client.send(channel, 'hot', { id: 'alarm', priority: 'urgent' })).toMatchObject({
      duplicate: true,
    })
    await client.send(channel, 'cooling', { reply: 1 })
    await client.edit(channel, 1, 'warm')
    await client.delete(channel, 2)
    await expect(client.edit(channel, 99, 'missing')).rejects.toMatchObject({ code: 'not-found' })
    await expect
      .poll(() => entries)
      .toMatchObject(
        ['text', 'text', 'edit', 'delete'].map((kind, i) => ({ seq: i + 1, kind, from: program.id })),
      )
    expect((await client.history(channel, { limit: 10 })).entries[0]).toMatchObject({ seq: 1, body: 'warm' })
    client.markRead(channel, 4)
    await expect
      .poll(() => node.owner.api.messages.marks.query({ channel }))
      .toContainEqual(expect.objectContaining({ person: program.id, read: 4 }))

    const since = client.positions()
    client.close()
    await (await node.connect(node.owner)).say(channel, 'while it was away')
    const resumed = connect({ since })
    await expect.poll(() => resumed.entries).toMatchObject([{ seq: 5, body: 'while it was away' }])
  })

  test('administers people, groups and channels, and gets typed errors', async () => {
    const api = await ownerApi()
    const person = await api.people.add.mutate({ name: unique('sigrid'), password: testPassword })
    const group = await api.groups.create.mutate({ name: unique('crew'), members: [person.name] })
    const { id } = await api.channels.create.mutate({
      name: unique('quay'),
      kind: 'group',
      groups: [group.id],
    })
    await api.people.suspend.mutate({ id: person.id })
    expect(await api.people.get.query({ id: person.id })).toMatchObject({
      status: 'suspended',
      channels: [{ id }],
    })
    await expect(api.people.add.mutate({ name: person.name })).rejects.toMatchObject({ code: 'name-taken' })
    expect(await api.audit.verify.mutate()).toMatchObject({ ok: true })
  })

  test('people.importCsv adds people and returns the generated passwords', async () => {
    const [generated, given] = [unique('generated'), unique('given')]
    const csv = `name,password,role\n${generated},,\n${given},${testPassword},\nrefused,,captain\n`
    const { added, refused } = await (await ownerApi()).people.importCsv.mutate({ csv })
    expect(added).toEqual([
      { name: generated, password: expect.any(String) },
      { name: given, password: null },
    ])
    expect(refused).toEqual([{ line: 4, why: expect.any(String) }])
    expect(await shared.node.login(generated, added[0]?.password ?? '')).toMatchObject({ mustChange: true })
  })

  test('people.setPassword with mustChange: false works for a service and is refused for a person', async () => {
    const { node } = shared
    const { people } = await ownerApi()
    const change = { password: 'another-long-password', mustChange: false }
    const service = await node.newPerson({ kind: 'service' })
    await people.setPassword.mutate({ id: service.id, ...change })
    expect(await node.login(service.name, change.password)).toMatchObject({ mustChange: false })
    const person = await node.newPerson()
    await expect(people.setPassword.mutate({ id: person.id, ...change })).rejects.toThrow(/service/)
    expect(await node.login(person.name)).toMatchObject({ mustChange: false })
  })

  test('a batch takes 50 calls, and a search an offset of 10,000', async () => {
    const { node } = shared
    const person = await node.newPerson()
    const calls = Array.from({ length: 50 }, () => 'auth.me')
    const headers = { authorization: `Bearer ${person.token}` }
    const answer = await fetchOf()(`${node.url}/trpc/${calls.join(',')}?batch=1`, { headers })
    expect(await answer.json()).toMatchObject(
      calls.map(() => ({ result: { data: { personId: person.id } } })),
    )
    const search = apiOf(await node.newPerson()).messages.search.query({ text: 'pilot', offset: 10_000 })
    expect(await search).toMatchObject({ hits: [], more: false })
  })

  if (semver.gte(release.version, '0.2.0'))
    test('the package @holdfast/client answers a message, and uploads and downloads a file', async () => {
      const { node } = shared
      const folder = temporaryFolder()
      const archive = join(built().root, `apps/node/dist/sdk/holdfast-client-${release.version}.tgz`)
      execFileSync('tar', ['--extract', '--gzip', '--file', archive, '--directory', folder])
      const sdk: typeof import('@holdfast/api/sdk/node') = createRequire(import.meta.url)(
        join(folder, 'package/node.js'),
      )
      const channel = await node.newChannel([])
      const { token } = await node.owner.api.tokens.create.mutate({
        ...{ name: unique('bot'), channels: [channel], can: ['read', 'post'] },
      })
      const bot = await sdk.connect({
        url: node.url,
        ca: node.ca,
        token,
        store: sdk.fileStore(join(folder, 'state')),
      })
      onTestFinished(() => bot.close())
      bot.onMessage(/^status\?/, (message) => message.reply('All pumps run.'))
      const owner = await node.connect(node.owner)
      await owner.say(channel, 'status?')
      await owner.next('entry', ({ body }) => body === 'All pumps run.')

      const content = randomBytes(100_000)
      const id = await bot.upload(content, { name: 'gate.bin' })
      const { seq } = await bot.send(channel, 'Gate 4', { files: [id] })
      const sent = await eventually('the message', async () =>
        (await bot.history(channel)).find((m) => m.seq === seq),
      )
      expect(sent).toMatchObject({
        text: 'Gate 4',
        isOwn: true,
        files: [{ id, name: 'gate.bin', size: 100_000 }],
      })
      expect((await buffer(bot.download(id))).equals(content)).toBe(true)
    })
})
