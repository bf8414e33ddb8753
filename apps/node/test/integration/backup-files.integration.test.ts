/** The attached files of a backup, on a real node and with the real command. */
import { randomBytes } from 'node:crypto'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { filesFolder } from '../../src/services/operations/backup/backup-files.ts'
import { hashesIn } from '../../src/services/operations/backup/backup-fixture.ts'
import { newRecoveryKey } from '../../src/services/operations/backup/recovery-key.ts'
import { ask, upload } from '../file-client.ts'
import { eventually, startNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { sharedNode } from '../shared-facility.ts'
import { Volume } from '../volume.ts'
import { backUp, done, folder as newFolder, withKey } from './backup-steps.ts'

const shared = sharedNode()

test('regression: a backup survives new keys, deletions and a crash; verify fails once it lacks a file', async () => {
  const { node } = shared
  const { keyFile } = await withKey(node)
  const { owner } = node
  const content = randomBytes(700_000)
  const preview = await upload(node, owner, randomBytes(2000), { name: 'small.jpg', type: 'image/jpeg' })
  const photo = await upload(node, owner, content, { name: 'pump.jpg', type: 'image/jpeg', preview })
  const empty = await upload(node, owner, Buffer.alloc(0), { name: 'empty' })
  await (await node.connect(owner)).say(await node.newChannel([]), 'the pump', { files: [photo, empty] })
  const folder = join(node.dataDir, 'backups')
  const backup = join(folder, (await backUp(node)).file)
  const before = hashesIn(folder)
  expect(Object.keys(before)).toHaveLength(4)

  const rotations = (total: number) =>
    eventually(
      'the rotation',
      async () => (await owner.api.audit.search.query({ action: 'file.rewrapped' })).rows.length === total,
    )
  await owner.api.files.renewKey.mutate()
  await rotations(1)
  const { recipient, signingKey } = await newRecoveryKey()
  const { version } = (await owner.api.backups.status.query()).settings
  await owner.api.backups.setKey.mutate({ version, recipient, signingKey })
  await rotations(2)
  expect((await ask(node, owner, `/files/${photo}`))?.body.equals(content)).toBe(true)
  await node.kill('SIGKILL')
  await node.startAgain()
  for (const id of [photo, empty]) await owner.api.files.remove.mutate({ id })
  await eventually('the deletion', async () => readdirSync(join(node.dataDir, 'files')).length === 0)
  expect(hashesIn(folder)).toEqual(before)

  const verify = (...flags: string[]) => holdfast(['backup', 'verify', backup, '--no-record', ...flags])
  expect(done(await verify('--key-file', keyFile))).toContain('Restored with 3 files')
  rmSync(join(filesFolder(backup), preview))
  const lacking = await verify('--key-file', keyFile, '--json')
  expect(lacking).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`1 file missing: small.jpg (${preview})`),
  })
  expect(JSON.parse(lacking.stdout)).toMatchObject({
    proven: false,
    lostFiles: [{ cause: 'missing', count: 1 }],
  })
  rmSync(filesFolder(backup), { recursive: true })
  expect(await verify()).toMatchObject({ code: 1, stderr: expect.stringContaining('.files is missing') })
  expect(await verify('--without-files')).toMatchObject({ code: 0 })
})

test('a key rotation without space to copy linked files raises an alert, and finishes when there is space', async () => {
  using volume = new Volume(join(newFolder(), 'disk'), 200)
  await using node = await startNode({ dataDir: volume.dataDir })
  await withKey(node)
  const { owner } = node
  const content = randomBytes(15 * 1024 ** 2)
  const id = await upload(node, owner, content, { name: 'video.mp4' })
  await (await node.connect(owner)).say(await node.newChannel([]), 'the pump', { files: [id] })
  const { file } = await backUp(node)
  volume.fill(28 * 1024 ** 2)
  await owner.api.files.renewKey.mutate()
  await eventually('the alert', async () =>
    (await owner.api.overview.status.query()).alerts.some(({ code }) => code === 'file-key'),
  )
  expect((await ask(node, owner, `/files/${id}`))?.body.equals(content)).toBe(true)
  await owner.api.backups.remove.mutate({ file })
  await node.kill('SIGKILL')
  await node.startAgain()
  await eventually(
    'the rotation',
    async () => (await owner.api.audit.search.query({ action: 'file.rewrapped' })).rows.length === 1,
  )
})

test('a backup has its files although both keys are replaced while it runs', async () => {
  const { node } = shared
  const { api } = node.owner
  const first = await withKey(node)
  const file = await upload(node, node.owner, randomBytes(1000), { name: 'plan.bin' })
  await (await node.connect(node.owner)).say(await node.newChannel([]), 'the plan', { files: [file] })
  const logged = node.log.length
  const backup = backUp(node)
  await eventually('the snapshot', async () => node.log.includes('created a database snapshot', logged))
  const [second] = await Promise.all([withKey(node), api.files.renewKey.mutate()])
  const made = await backup
  // A backup that finished before the replacement has the first key.
  const { keyFile } = made.recipient === first.key.recipient ? first : second
  const path = join(node.dataDir, 'backups', made.file)
  expect(done(await holdfast(['backup', 'verify', path, '--no-record', '--key-file', keyFile]))).toContain(
    'with 1 file',
  )
})
