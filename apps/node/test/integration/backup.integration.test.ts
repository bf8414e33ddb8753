/** Backups of real nodes: downloaded, killed in the middle, and scheduled. */
import { randomBytes } from 'node:crypto'
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { setupCodeHeader } from '@holdfast/api/contract/upload-receiver'
import { expect, test } from 'vitest'
import { restoredFolder } from '../../src/data/install-restored.ts'
import { LocalNode } from '../../src/machine/local-node.ts'
import { appliancePaths } from '../../src/machine/paths.ts'
import {
  newRecoveryKey,
  parseRecoveryKey,
  type RecoveryKey,
} from '../../src/services/operations/backup/recovery-key.ts'
import { ask, upload } from '../file-client.ts'
import { eventually, ownerName, startNode } from '../harness.ts'
import { Clock } from '../lab/clock.ts'
import { holdfast, keepQuiet } from '../node-process.ts'
import { backUp, done, entriesOf, folder, withKey } from './backup-steps.ts'

test('a backup leaves its node by download, and comes back in the set-up of a new one', async () => {
  const dataDir = folder()
  let backup: Buffer
  let key: RecoveryKey
  let channel: string
  let photo: string
  const content = randomBytes(300_000)
  {
    await using node = await startNode()
    key = await parseRecoveryKey(node.secretBackupKey)
    channel = await node.newChannel([])
    await node.sdk(node.owner).send(channel, 'kept')
    photo = await upload(node, node.owner, content, { name: 'pump.jpg', type: 'image/jpeg' })
    await (await node.connect(node.owner)).say(channel, 'the pump', { files: [photo] })
    const { backups } = node.owner.api
    const fresh = await backups.status.query()
    expect(fresh).toMatchObject({ settings: { recipient: key.recipient, signed: true }, isKeySaved: false })
    const unknown = { file: 'other.hfbackup', sha256: 'a'.repeat(64), index: 1 }
    await expect(backups.testFailed.mutate({ ...unknown, fault: 'damaged', lostFiles: 0 })).rejects.toThrow(
      'not a backup of this facility',
    )
    await expect(backups.proven.mutate({ ...unknown, auditSeq: 1 })).rejects.toThrow(
      'not a backup of this facility',
    )
    // The last step of set-up in the browser.
    await backups.markKeySaved.mutate()
    await eventually('the first backup', async () => (await backups.status.query()).running === null)
    expect((await backups.status.query()).isKeySaved).toBe(true)
    const file = await eventually('its file', async () => (await backups.list.query()).files[0])
    expect(file.files).toEqual({ count: 1, bytes: content.length, missing: 0 })
    const get = (headers: Record<string, string>) =>
      node.http().call(`/backups/${file.file}`, {
        headers: { authorization: `Bearer ${node.owner.token}`, ...headers },
      })
    const path = `/backups/${file.file}`
    const alone = await ask(node, node.owner, `${path}?files=no`)
    expect(alone?.body.equals(readFileSync(join(node.dataDir, path)))).toBe(true)
    const { headers: about, status } = await get({ range: 'bytes=0-99' })
    const bytes = Number(about['content-range']?.split('/')[1])
    expect(status).toBe(206)
    expect(bytes).toBeGreaterThan(file.bytes + content.length)
    // A download that broke off goes on where it was, and is over with the last byte.
    const [first, rest] = [
      await ask(node, node.owner, path, { headers: { range: `bytes=0-${file.bytes + 999}` } }),
      await ask(node, node.owner, path, {
        headers: { range: `bytes=${file.bytes + 1000}-`, 'if-range': about.etag ?? '' },
      }),
    ]
    expect([first?.status, rest?.status]).toEqual([206, 206])
    backup = Buffer.concat([first?.body ?? Buffer.of(), rest?.body ?? Buffer.of()])
    expect(backup.length).toBe(bytes)
    expect((await get({ range: 'bytes=0-99', 'if-range': '"another"' })).status).toBe(200)
    await eventually('the note of it', async () => (await backups.status.query()).outside)
    await backups.remove.mutate({ file: file.file })
    expect((await backups.list.query()).files).toEqual([])
    expect((await backups.status.query()).last).toEqual([])
    expect(readdirSync(join(node.dataDir, 'backups'))).toEqual([])
  }
  {
    await using node = await startNode({ setUp: false, dataDir })
    const { restore, setup } = node.api()
    const code = node.setupCode ?? ''
    const size = backup.length
    const give = (bytes: Buffer) => node.upload(bytes, { purpose: 'restore', setupCode: code })
    await expect(node.upload(backup, { purpose: 'restore', setupCode: 'AAAA-AAAA' })).rejects.toThrow(
      'code is wrong',
    )
    await expect(node.upload(backup, { purpose: 'restore' })).rejects.toThrow('code is wrong')
    for (const purpose of ['updates', 'siteUpdates', 'imports'] as const)
      await expect(node.upload(backup, { purpose, setupCode: code })).rejects.toThrow('Sign in first')
    const create = (length: number, own = {}, body = '') =>
      node.http().call('/files/uploads/restore', {
        method: 'POST',
        headers: { [setupCodeHeader]: code, 'upload-length': String(length), ...own },
        body,
      })
    expect((await create(2 ** 47)).body).toContain('Use a larger disk')
    expect((await create(2 ** 49)).status).toBe(413)
    expect((await create(3, { 'content-type': 'application/offset+octet-stream' }, 'more')).status).toBe(413)
    expect((await create(3, { origin: 'https://other.example' })).status).toBe(403)

    // Damaged on its way: its ends are well, the rest is not.
    await give(Buffer.concat([backup.subarray(0, 5000), Buffer.alloc(1000), backup.subarray(6000)]))
    await restore.begin.mutate({ code, key: key.secret })
    const failure = await eventually('its end', async () => (await restore.progress.mutate({ code })).failure)
    expect(failure).toBe('The backup is damaged: its SHA-256 differs. Use another copy of it.')

    // As root hands over a backup from a USB stick.
    const local = new LocalNode({ ...appliancePaths(), node: dataDir }, node.port)
    await local.uploadBackup(code, size, Readable.from([backup.subarray(0, 1000), backup.subarray(1000)]))
    const facts = { facility: 'Testbed', nodeName: 'node1', bytes: size, signed: true }
    expect(await restore.look.mutate({ code })).toMatchObject(facts)
    const another = (await newRecoveryKey()).secret
    await expect(restore.begin.mutate({ code, key: another })).rejects.toThrow('Wrong backup key')
    expect((await setup.state.query()).setUp).toBe(false)
    await restore.begin.mutate({ code, key: key.secret })
    // The power fails when all is ready: the next start puts the restored node into place.
    const ready = restoredFolder(dataDir)
    await eventually('the restored node', async () => existsSync(ready))
    await node.kill('SIGKILL')
    keepQuiet(existsSync(ready) ? ready : dataDir)
  }
  await using node = await startNode({ setUp: false, dataDir })
  expect((await node.api().setup.state.query()).restored?.upTo).toBeGreaterThan(0)
  const owner = await node.signIn(ownerName)
  expect(await owner.api.backups.status.query()).toMatchObject({ last: [], restoredFrom: expect.any(Number) })
  expect(await entriesOf(owner.api, channel)).toHaveLength(2)
  expect((await ask(node, owner, `/files/${photo}`))?.body.equals(content)).toBe(true)
})

test('a node that is restored without files says of each that it is missing, until it is put back', async () => {
  const content = randomBytes(100_000)
  await using node = await startNode()
  const { keyFile, path } = await withKey(node)
  const { backups } = node.owner.api
  const { version } = (await backups.status.query()).settings
  await backups.configure.mutate({ version, files: false })
  const photo = await upload(node, node.owner, content, { name: 'pump.jpg', type: 'image/jpeg' })
  await (await node.connect(node.owner)).say(await node.newChannel([]), 'the pump', { files: [photo] })
  const { file, files } = await backUp(node)
  expect(files).toBeNull()
  const dataDir = join(path, 'data')
  const from = join(node.dataDir, 'backups', file)
  const [clock, dayMs] = [new Clock(join(folder(), 'clock')), 86_400_000]
  const { env } = clock
  clock.jump(200 * dayMs)
  const restore = await holdfast(['backup', 'restore', from, '--data', dataDir, '--key-file', keyFile], {
    env,
  })
  expect(done(restore)).toContain('Restored without its 1 file.')
  await using restored = await startNode({ setUp: false, dataDir, env })
  // The clock of the new machine is ahead: nothing is deleted by it.
  const { certain } = await (await restored.signIn(ownerName)).api.time.read.query()
  expect(certain).toBeLessThan(Date.now() + dayMs)
  expect((await restored.api().setup.state.query()).restored).toMatchObject({ missingFiles: 1 })
  const owner = await restored.signIn(ownerName)
  const answer = await ask(restored, owner, `/files/${photo}`)
  expect([answer?.status, String(answer?.body)]).toEqual([404, expect.stringContaining('is missing')])
  copyFileSync(join(node.dataDir, 'files', photo), join(dataDir, 'files', photo))
  expect((await ask(restored, owner, `/files/${photo}`))?.body.equals(content)).toBe(true)
})

test('a node killed while it makes backups lists none that is broken, and leaves no copy of the database', async () => {
  await using node = await startNode()
  const { keyFile } = await withKey(node)
  const [channel, client] = [await node.newChannel([]), await node.connect(node.owner)]
  for (let n = 0; n < 30; n += 1) {
    const id = await upload(node, node.owner, randomBytes(70_000), { name: `${n}` })
    await client.say(channel, `${n}`, { files: [id] })
  }
  const made = await backUp(node)
  for (const delayMs of [0, 20, 60, 120, 240]) {
    await node.owner.api.backups.create.mutate()
    await new Promise((resolve) => setTimeout(resolve, delayMs))
    await node.kill('SIGKILL')
    await node.startAgain()
    await eventually('the sweep', async () => {
      const names = readdirSync(join(node.dataDir, 'backups'))
      return names.every(
        (name) => names.includes(name.replace(/\.files$/, '.hfbackup')) && !name.endsWith('.tmp'),
      )
    })
    const { files } = await node.owner.api.backups.list.query()
    expect(files.filter((file) => file.problem !== null || file.files?.count !== 30)).toEqual([])
    expect(files.map((file) => file.file)).toContain(made.file)
    const outgoing = join(node.dataDir, 'outgoing')
    expect(existsSync(outgoing) ? readdirSync(outgoing) : []).toEqual([])
  }
  for (const { file } of (await node.owner.api.backups.list.query()).files)
    done(
      await holdfast([
        'backup',
        'verify',
        join(node.dataDir, 'backups', file),
        '--key-file',
        keyFile,
        '--no-record',
      ]),
    )
})

test('a schedule makes up what was missed, and its failure is an alert', async () => {
  await using node = await startNode()
  const { api } = node.owner
  const { version } = (await api.backups.status.query()).settings
  await api.backups.configure.mutate({ version, schedule: { kind: 'hours', every: 1 }, keep: 2 })
  const { nextAt } = await api.backups.status.query()
  expect(nextAt).toBeGreaterThan(Date.now())
  await node.stop()
  // As if the schedule had been set, and nothing been made, hours ago.
  const { changeClusterDb } = await import('../node-process.ts')
  changeClusterDb(
    node.dataDir,
    "UPDATE setting SET value = json_set(value, '$.scheduledAt', ?) WHERE key = 'backup'",
    Date.now() - 5 * 3600_000,
  )
  await node.startAgain()
  // Its file and an alert are there before the log has their events.
  const audited = (action: string) =>
    eventually(action, async () => {
      const { rows } = await api.audit.search.query({ action })
      return rows.length > 0 && rows
    })
  const scheduled = await audited('backup.created')
  await eventually('it is over', async () => (await api.backups.status.query()).running === null)
  expect((await api.backups.list.query()).files).toHaveLength(1)
  expect(scheduled).toMatchObject([{ actorName: 'system', detail: { scheduled: true } }])
  expect((await api.backups.status.query()).nextAt).toBeGreaterThan(Date.now())

  // A folder that cannot be: a file is in its place.
  rmSync(join(node.dataDir, 'backups'), { recursive: true })
  writeFileSync(join(node.dataDir, 'backups'), '')
  await api.backups.create.mutate()
  await eventually('the alert', async () =>
    (await node.status()).alerts.some(
      ({ code, message }) => code === 'backup' && message.includes('backups'),
    ),
  )
  expect(await audited('backup.failed')).toHaveLength(1)
})
