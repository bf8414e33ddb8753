/** The results of backup tests, and the backups that still count, over a real state machine. */
import type { BackupTestFault } from '@holdfast/api/contract/backup-test'
import type { BackupList } from '@holdfast/api/contract/backups'
import { expect, test } from 'vitest'
import { TestMachine } from '../../../state/machine-fixture.ts'
import { testStatus, withTestResults } from './test-history.ts'
import { lastUsableCopy } from './usable-backups.ts'

function facility() {
  const machine = new TestMachine().setUp()
  const { db } = machine
  const { directory } = machine.machine
  const [node = ''] = directory.nodes.keys()
  const backups: { file: string; sha256: string; index: number; auditSeq: number }[] = []
  type Backup = (typeof backups)[number]
  return {
    [Symbol.dispose]: () => machine[Symbol.dispose](),
    setKey(recipient: string) {
      machine.control('backup.key', {
        version: directory.settings.version('backup'),
        recipient,
        signingKey: '',
      })
    },
    backUp(file: string): Backup {
      const index = backups.length + 1
      const identity = { file, sha256: String(index).repeat(64), index }
      const backup = {
        ...identity,
        auditSeq: db.prepare('SELECT max(seq) FROM audit_event').pluck().get() as number,
      }
      machine.control('backup.made', {
        ...identity,
        node,
        nodeName: 'one',
        bytes: 1,
        caughtUp: true,
        scheduled: false,
      })
      backups.push(backup)
      return backup
    },
    download({ file, sha256, index }: Backup) {
      machine.control('backup.copied', { file, sha256, index, createdAt: index, to: 'download', place: '' })
    },
    test({ file, sha256, index, auditSeq }: Backup, fault?: BackupTestFault['fault']) {
      machine.control('backup.testStarted', { node, file })
      const result = fault === undefined ? { sha256, index, auditSeq } : { fault, lostFiles: 0 }
      machine.control('backup.testEnded', { node, result, backup: { sha256, index } })
    },
    status: () => testStatus(db, directory),
    rows() {
      const files = backups.map((backup) => ({ ...backup, provenAt: null }))
      return withTestResults({ files } as unknown as BackupList, directory).files.map(
        ({ failedTest, provenAt }) => failedTest?.fault ?? (provenAt === null ? 'untested' : 'passed'),
      )
    },
    copy: () => lastUsableCopy(db, directory)?.file,
  }
}

test('a failure stays until that backup or a newer one passes, and each backup keeps its own result', () => {
  using site = facility()
  const [a, b] = [site.backUp('a'), site.backUp('b')]
  site.test(b)
  site.test(b, 'damaged')
  site.test(a)
  expect([site.status().failedTest?.file, site.rows()]).toEqual(['b', ['passed', 'damaged']])
  site.test(site.backUp('c'))
  expect([site.status().failedTest, site.rows()]).toEqual([null, ['passed', 'damaged', 'passed']])
  site.test(a, 'forged')
  expect(site.status().failedTest?.file).toBe('a')
  site.test(a)
  expect([site.status().failedTest, site.rows()]).toEqual([null, ['passed', 'damaged', 'passed']])
})

test.each(['interrupted', 'disk-full', 'newer', 'error'] as const)(
  'the fault "%s" changes no result',
  (fault) => {
    using site = facility()
    const [a, b] = [site.backUp('a'), site.backUp('b')]
    site.test(a)
    site.test(b, 'damaged')
    site.test(b, fault)
    site.test(a, fault)
    expect(site.rows()).toEqual(['passed', 'damaged'])
    expect(site.status()).toMatchObject({ failedTest: { file: 'b' }, incompleteTest: { file: 'a', fault } })
    site.test(a)
    expect(site.status().incompleteTest).toBeNull()
  },
)

test('a damaged backup is not the off-node copy', () => {
  using site = facility()
  const [a, b] = [site.backUp('a'), site.backUp('b')]
  site.download(b)
  site.test(b, 'files-missing')
  expect(site.copy()).toBe('b')
  site.test(b, 'damaged')
  expect(site.copy()).toBeUndefined()
  site.download(a)
  site.download(b)
  expect(site.copy()).toBe('a')
  site.test({ ...a, sha256: 'f'.repeat(64) }, 'damaged')
  expect(site.copy()).toBeUndefined()
})

test('a new key is untested until a backup that was created with it passes', () => {
  using site = facility()
  site.setKey('first')
  const a = site.backUp('a')
  site.test(a)
  expect(site.status().isKeyTested).toBe(true)
  site.setKey('second')
  const b = site.backUp('b')
  site.test(a)
  expect(site.status().isKeyTested).toBe(false)
  site.test(b)
  expect(site.status().isKeyTested).toBe(true)
})
