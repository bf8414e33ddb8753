import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { BackupDisk } from './backup-disk.ts'

test('regression: a backup on the disk of the data is told, when the folder had a disk of its own', () => {
  const kept = new Map<string, unknown>()
  const values = {
    read: (key: string) => (kept.has(key) ? { value: kept.get(key), writtenAt: 0 } : null),
    note: (key: string, value: unknown) => void kept.set(key, value),
  }
  const disks: Record<string, number> = { '/data': 1, '/mnt/backups': 1, '/srv/backups': 1 }
  const missing = (backups: string) =>
    new BackupDisk(values, { backups, data: '/data' }, (path) => disks[path] as number).missing

  // It never had one.
  expect(missing('/mnt/backups')).toBeNull()
  disks['/mnt/backups'] = 2
  expect(missing('/mnt/backups')).toBeNull()
  disks['/mnt/backups'] = 1
  expect(inEnglish(missing('/mnt/backups') ?? '')).toContain('the disk for /mnt/backups is not mounted')
  expect(missing('/srv/backups')).toBeNull()
  disks['/mnt/backups'] = 3
  expect(missing('/mnt/backups')).toBeNull()
})
