/** Copies of backups on real SMB and SFTP servers, and on another node. */
import { randomBytes } from 'node:crypto'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeAll, expect, test } from 'vitest'
import { upload } from '../file-client.ts'
import { serverPassword, serverUser, startSamba, startSshd } from '../file-servers.ts'
import { eventually, ownerName, type TestNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { sharedNode } from '../shared-facility.ts'
import { Volume } from '../volume.ts'
import { backUp, done, folder, withKey } from './backup-steps.ts'

const login = { host: '127.0.0.1', user: serverUser, password: serverPassword }

const shared = sharedNode()

beforeAll(async () => {
  const { node } = shared
  const file = await upload(node, node.owner, randomBytes(1_500_000), { name: 'plan.bin' })
  await (await node.connect(node.owner)).say(await node.newChannel([]), 'the plan', { files: [file] })
})
afterEach(async () => {
  const { status, set } = shared.node.owner.api.backupTarget
  const { version, target } = await status.query()
  if (target !== null) await set.mutate({ version, target: null })
})

const copied = ({ owner: { api } }: TestNode, file: string) =>
  eventually('the copy', async () => {
    const { copying, failure } = await api.backupTarget.status.query()
    return copying === null && failure === null && (await api.backups.status.query()).outside?.file === file
  })

const copyAlert = async (node: TestNode) =>
  (await node.owner.api.overview.status.query()).alerts.find(({ code }) => code === 'backup-copy')

const verify = async (file: string, keyFile: string) =>
  done(await holdfast(['backup', 'verify', file, '--no-record', '--key-file', keyFile]))

// It comes first, because a new target would receive a copy of the newest backup.
test('the command sets up SFTP with the facility’s SSH key, and pins the host key', async () => {
  await using server = await startSshd(folder())
  const { node } = shared
  const [place, core] = [folder(), folder()]
  const run = (...args: string[]) => holdfast(args, { env: { HOME: core, XDG_CONFIG_HOME: core } })
  writeFileSync(join(core, 'password'), testPassword, { mode: 0o600 })
  writeFileSync(join(core, 'ca.pem'), node.ca)
  const who = ['--url', node.url, '--user', ownerName, '--password-file', join(core, 'password')]
  done(await run('login', ...who, '--ca', join(core, 'ca.pem')))
  const publicKey = done(await run('backup', 'target', 'ssh-key'))
  const set = () =>
    run('backup', 'target', 'set', `sftp://${serverUser}@127.0.0.1:${server.port}${place}`, '--ssh-key')
  expect((await set()).stderr).toContain('rejected the SSH key')
  server.authorize(publicKey)
  expect(done(await set())).toContain(server.hostKey)
  expect(done(await run('backup', 'target', 'test'))).toContain('works')
  expect(readdirSync(place)).toEqual([])
  const replacement = done(await run('backup', 'target', 'ssh-key', '--replace'))
  expect((await run('backup', 'target', 'test')).stderr).toContain('rejected the SSH key')
  server.authorize(replacement)
  expect(done(await run('backup', 'target', 'test'))).toContain('works')
})

test('the first recovery key turns daily backups on', async () => {
  await withKey(shared.node)
  const { settings } = await shared.node.owner.api.backups.status.query()
  expect(settings.schedule).toEqual({ kind: 'daily', at: '02:30' })
})

test.each(['smb', 'sftp'] as const)('%s: copies survive a full and an unreachable target', async (kind) => {
  using volume = new Volume(join(folder(), 'volume'), 16)
  const place = join(volume.path, 'site a')
  mkdirSync(place)
  writeFileSync(join(place, 'other.hfbackup'), 'not ours')
  await using server = await (kind === 'smb' ? startSamba(folder(), volume.path) : startSshd(folder()))
  const { node } = shared
  const { api } = node.owner
  const { keyFile } = await withKey(node)
  const { settings } = await api.backups.status.query()
  await api.backups.configure.mutate({ version: settings.version, keep: 1, schedule: { kind: 'off' } })
  const first = await backUp(node)

  const common = { ...login, port: server.port }
  const target =
    kind === 'smb'
      ? { kind, ...common, share: 'backups', folder: 'site a' }
      : { kind, ...common, folder: place }
  const problem = async (change: object) =>
    (await api.backupTarget.test.mutate({ target: { ...target, ...change } })).problem
  expect(await problem({})).toBeNull()
  expect(await problem({ password: 'wrong' })).toContain('rejected the user name or password')
  expect(await problem({ folder: `${target.folder}/none` })).toContain('Create it first')
  if (kind === 'smb') {
    expect(await problem({ share: 'none' })).toContain('no share named none')
    expect(await problem({ share: 'archive' })).toContain('lacks permission')
  } else expect(await problem({ hostKey: `SHA256:${'A'.repeat(43)}` })).toContain('is pinned')

  const changes = async () => (await api.audit.search.query({ action: 'backup.target-changed' })).rows
  const earlierChanges = (await changes()).length
  const { version } = await api.backupTarget.status.query()
  const saved = await api.backupTarget.set.mutate({ version, target })
  await copied(node, first.file)
  expect((await api.backups.status.query()).lastCopy?.location).toMatch(new RegExp(`^${kind}://.*/site a$`))
  await expect(api.backupTarget.set.mutate({ version, target: null })).rejects.toThrow('Someone else')
  expect(await problem({ password: undefined })).toBeNull()
  await expect(problem({ password: undefined, user: 'other' })).rejects.toThrow('password: is required')

  volume.fill(200_000)
  const second = await backUp(node)
  expect((await eventually('the alert', () => copyAlert(node))).message).toContain('The target is full')
  expect(readdirSync(place).toSorted()).toEqual(['other.hfbackup', first.file])

  await server.stop()
  await expect(api.backupTarget.set.mutate({ version: version + 1, target })).rejects.toThrow(
    'refused the connection',
  )
  await api.backupTarget.retry.mutate()
  await expect.poll(async () => (await copyAlert(node))?.message).toContain('refused the connection')
  expect((await api.backupTarget.status.query()).target).toEqual(saved.target)

  volume.clear()
  await server.restart()
  await api.backupTarget.retry.mutate()
  await copied(node, second.file)
  expect(await copyAlert(node)).toBeUndefined()
  expect(readdirSync(place).toSorted()).toEqual(['other.hfbackup', second.file])
  expect(await verify(join(place, second.file), keyFile)).toContain('Restored with 1 file')
  const audit = await changes()
  expect(audit).toHaveLength(earlierChanges + 1)
  expect(JSON.stringify([audit, saved]) + node.log).not.toContain('%word')

  if (kind === 'smb') return
  const operator = await node.newPerson({ role: 'operator' })
  await operator.api.ownership.takeOver.mutate({ ids: ['backup-target'] })
  await api.people.suspend.mutate({ id: operator.id })
  const third = await backUp(node)
  expect(await api.backupTarget.retry.mutate()).toMatchObject({ isPaused: true, copying: null })
  expect(readdirSync(place)).not.toContain(third.file)
  await api.ownership.takeOver.mutate({ ids: ['backup-target'] })
  await copied(node, third.file)
})

test('an edge node receives a copy that can be restored', async () => {
  const { node } = shared
  const { keyFile } = await withKey(node)
  const edge = await shared.edge()
  const { api } = node.owner
  const self = await api.backupTarget.test.mutate({ target: { kind: 'node', node: 'node1' } })
  expect(self.problem).toContain('its own backup target')
  const target = { kind: 'node', node: edge.name } as const
  await expect.poll(async () => (await api.backupTarget.test.mutate({ target })).problem).toBeNull()
  await api.backupTarget.set.mutate({ version: (await api.backupTarget.status.query()).version, target })
  const { file } = await backUp(node)
  await copied(node, file)
  const copy = join(edge.node.dataDir, 'backups', `copy-${file}`)
  expect(await verify(copy, keyFile)).toContain('Restored with 1 file')
})
