/** Each way in which a data folder's state is replaced, up to the node's next start. */
import { hash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Authority } from '../../../data/authority.ts'
import { openDataFolder } from '../../../data/data-folder.ts'
import { pendingAudits } from '../../../data/displaced-audit.ts'
import { restoredFolder } from '../../../data/install-restored.ts'
import { readLeftMessages } from '../../../data/left-messages.ts'
import { previousFolder } from '../../../data/previous-node.ts'
import { renewalRequest } from '../../../machine/paths.ts'
import { incomingPaths, type ReadySnapshot } from '../../../peer/snapshot-receiver.ts'
import { systemClock } from '../../../platform/clock.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { workOffline } from '../../../roles/offline.ts'
import { restoreBackup } from '../../../roles/restore/restore.ts'
import { type Actor, commandTypes } from '../../../state/commands.ts'
import { idOf } from '../../../state/machine-fixture.ts'
import { verifyAudit } from '../../audit/verify.ts'
import { TestFacility } from '../backup/backup-fixture.ts'
import { LostChanges } from './lost-changes.ts'

const [anna, ben] = [idOf('p', 2), idOf('p', 3)]
let facility: TestFacility
let backup = ''
/** The database at the time of the backup. */
let older = ''

const open = (dataDir: string) =>
  openDataFolder({ dataDir, facility: 'Holdfast', nodeName: null, publicNames: [], clock: systemClock })
const running = async <T>(dataDir: string, work: (core: Authority) => Promise<T>): Promise<T> =>
  workOffline(await open(dataDir), { logger: createLogger({ level: 'silent' }) }, work)
const ownerOf = ({ directory }: Authority): Actor => ({
  id: directory.peopleByName.get('olga')?.id ?? '',
  name: 'olga',
  remote: '',
})

beforeAll(async () => {
  facility = await TestFacility.make()
  await running(facility.dataDir, async (core) => {
    for (const [id, name] of [
      [anna, 'anna'],
      [ben, 'ben'],
    ] as const) {
      const person = { id, name, displayName: name, role: 'member', kind: 'person' } as const
      await core.proposer.propose('person.add', ownerOf(core), {
        ...person,
        passwordHash: 'old',
        mustChange: false,
      })
    }
    const channel = { id: idOf('c', 1), kind: 'group', name: 'ops', topic: '', directKey: null } as const
    await core.proposer.propose('channel.create', ownerOf(core), {
      ...channel,
      retentionDays: null,
      members: [],
      groups: [],
    })
  })
  backup = join(facility.backups, (await facility.create()).file)
  older = join(facility.path, 'older.db')
  await running(facility.dataDir, async (core) => {
    const { proposer, db, directory } = core
    await db.backup(older)
    await proposer.propose('person.suspend', ownerOf(core), { id: anna })
    const password = { id: ben, passwordHash: 'new', mustChange: false, keepSession: null }
    await proposer.propose('person.setPassword', { id: ben, name: 'ben', remote: '' }, password)
    await proposer.propose('group.create', ownerOf(core), {
      id: idOf('g', 1),
      name: 'g',
      description: '',
      members: [],
    })
    const no = directory.channels.get(idOf('c', 1))?.no
    await proposer.proposeEncoded(JSON.stringify([commandTypes.message, no, 1, 'm1', 'only here', 0, null]))
  })
})
afterAll(() => facility[Symbol.asyncDispose]())

function copyOfNode(name: string): string {
  const dataDir = join(facility.path, name)
  cpSync(facility.dataDir, dataDir, { recursive: true })
  return dataDir
}

/** Starts the node, and expects the lost changes. @param password ben's hash afterwards */
async function expectReapplied(dataDir: string, password: string | null): Promise<void> {
  await running(dataDir, async (core) => {
    const part = new LostChanges(core)
    await part.start()
    expect(core.directory.people.get(anna)?.status).toBe('suspended')
    expect(core.db.prepare('SELECT passwordHash FROM person WHERE id = ?').pluck().get(ben)).toBe(password)
    const jobs = startJobs(part)
    for (const job of part.jobs) await job.runNow()
    await jobs.stop()
    const alert = core.alerts.list().find(({ code }) => code === 'changes-lost')?.message
    expect(alert).toContain('applied again: person.suspended (anna); person.password (ben).')
    expect(alert).toContain('repeat those that you need: group.created (g).')
  })
  expect(pendingAudits(dataDir)).toEqual([])
  const verdict = await verifyAudit({ folder: join(dataDir, 'audit'), database: join(dataDir, 'cluster.db') })
  expect(verdict).toMatchObject({ ok: true })
}

function receiveOlderSnapshot(dataDir: string): void {
  const paths = incomingPaths(dataDir)
  const content = readFileSync(older)
  mkdirSync(paths.folder)
  writeFileSync(paths.database, content)
  const ready: ReadySnapshot = {
    generation: '1-abcdef',
    revision: 1,
    index: 1,
    chain: '',
    bytes: content.length,
    sha256: hash('sha256', content),
    from: 'n_1',
    receivedAt: 0,
  }
  writeFileSync(paths.ready, JSON.stringify(ready))
}

async function setUpAgain(dataDir: string): Promise<void> {
  // Twice, as when somebody repeats it at the console.
  for (let i = 0; i < 2; i += 1) {
    writeFileSync(renewalRequest(dataDir), '')
    const folder = await open(dataDir)
    folder.close()
    expect(folder.identity.facility).toBe('')
  }
}

test('a single node whose database was put back', async () => {
  const dataDir = copyOfNode('put-back')
  for (const suffix of ['-wal', '-shm']) rmSync(join(dataDir, `cluster.db${suffix}`), { force: true })
  cpSync(older, join(dataDir, 'cluster.db'))
  await expectReapplied(dataDir, null)
})

test('a node that installs a snapshot without its newest changes', async () => {
  const dataDir = copyOfNode('snapshot')
  receiveOlderSnapshot(dataDir)
  await expectReapplied(dataDir, 'new')
})

test('a restore that is given the data folder of the lost node', async () => {
  const options = { file: backup, key: facility.key }
  await expect(restoreBackup({ ...options, dataDir: facility.dataDir })).rejects.toThrow('--previous')
  const dataDir = join(facility.path, 'restored')
  await restoreBackup({ ...options, dataDir, previous: facility.dataDir })
  await expectReapplied(dataDir, 'new')
})

test('an appliance that is set up again and joins its facility keeps its messages, files and withdrawals', async () => {
  const dataDir = copyOfNode('rejoined')
  mkdirSync(join(dataDir, 'files'), { recursive: true })
  writeFileSync(join(dataDir, 'files', 'f_1'), 'attachment')
  await setUpAgain(dataDir)
  receiveOlderSnapshot(dataDir)
  await expectReapplied(dataDir, 'new')
  expect(readLeftMessages(dataDir)).toMatchObject([{ body: 'only here' }])
  expect(existsSync(join(dataDir, 'files', 'f_1'))).toBe(true)
  expect(existsSync(previousFolder(dataDir))).toBe(false)
})

test('an appliance that is set up again and restores a backup', async () => {
  const dataDir = copyOfNode('restored-in-place')
  await setUpAgain(dataDir)
  await restoreBackup({ file: backup, key: facility.key, dataDir })
  expect(existsSync(restoredFolder(dataDir))).toBe(true)
  await expectReapplied(dataDir, 'new')
})

test("another facility's data is neither applied nor returned", async () => {
  await using other = await TestFacility.make()
  const options = { file: backup, key: facility.key, dataDir: join(facility.path, 'foreign') }
  await expect(restoreBackup({ ...options, previous: other.dataDir })).rejects.toThrow(
    'not those of the backup',
  )
  await setUpAgain(other.dataDir)
  receiveOlderSnapshot(other.dataDir)
  ;(await open(other.dataDir)).close()
  expect(pendingAudits(other.dataDir)).toEqual([])
  expect(existsSync(previousFolder(other.dataDir))).toBe(false)
})
