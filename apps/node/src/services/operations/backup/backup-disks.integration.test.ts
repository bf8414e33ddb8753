/** Backups onto a small disk of their own. Mounting one needs root. */
import { randomBytes } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Volume } from '../../../../test/volume.ts'
import { outgoingFolder } from '../../../peer/snapshot-maker.ts'
import { identityOf } from '../../../trust/age-format.ts'
import { SegmentFile } from '../../files/store/segment-file.ts'
import { filesFolder } from './backup-files.ts'
import { TestFacility } from './backup-fixture.ts'
import { discard } from './backup-folder.ts'
import { writeInThread } from './create-backup.ts'
import { readHead } from './read-backup.ts'

test('a disk that becomes full leaves nothing, and says so', async () => {
  await using facility = await TestFacility.make()
  using volume = new Volume(join(facility.path, 'volume'), 1)
  facility.grow(4 * 1024 * 1024)
  const space = () => Promise.resolve({ freeBytes: 1e12, totalBytes: 1e12 })
  const creating = facility.create({ folder: volume.dataDir, space, write: writeInThread })
  await expect(creating).rejects.toMatchObject({ code: 'disk-full' })
  await expect(creating).rejects.toThrow('is out of space or inodes')
  expect(readdirSync(volume.dataDir)).toEqual([])
  // The copy is removed behind the answer.
  await expect.poll(() => readdirSync(outgoingFolder(facility.dataDir))).toEqual([])
})

test('on another disk a file is copied once, and without room the backup is made without files', async () => {
  await using facility = await TestFacility.make()
  const first = await facility.addFile(randomBytes(200_000))
  for (const bytes of [65_536, 0]) await facility.addFile(randomBytes(bytes))
  using volume = new Volume(join(facility.path, 'disk'), 80)
  const folder = volume.dataDir
  const space = () => Promise.resolve({ freeBytes: 1e12, totalBytes: 1e12 })
  const names: string[] = []
  for (const day of [1, 2]) {
    const { file, files } = await facility.create({ folder, space, createdAt: Date.UTC(2026, 4, day) })
    expect(files).toMatchObject({ count: 3, missing: 0 })
    names.push(file)
  }
  const inodes = names.map((name) => statSync(join(filesFolder(join(folder, name)), first)).ino)
  expect(new Set(inodes).size).toBe(1)
  expect(inodes[0]).not.toBe(statSync(join(facility.dataDir, 'files', first)).ino)
  // After a key rotation, the earlier copy would still open with the replaced key.
  const own = identityOf(facility.fileKey.secret)
  await SegmentFile.rewrap(join(facility.dataDir, 'files', first), [own], [facility.key.recipient])
  const rotated = (await facility.create({ folder, space })).file
  expect(
    [...names, rotated].map((name) => SegmentFile.isFor(join(filesFolder(join(folder, name)), first), [own])),
  ).toEqual([true, true, false])
  for (const name of [...names, rotated]) await discard(folder, name, facility.nodeId)
  expect(readdirSync(folder)).toEqual([])
  volume.fill(10 * 1024 ** 2)
  const { files, isShortOfRoom, file } = await facility.create({ folder, space })
  expect({ files, isShortOfRoom }).toEqual({ files: null, isShortOfRoom: true })
  expect(readdirSync(folder)).toEqual([file])
  expect((await readHead(join(folder, file))).about.filesOmitted).toBe('disk-full')
})
