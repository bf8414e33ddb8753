/** Files of messages in backups: beside them, with them as one file, and in the node that is restored. */
import { randomBytes } from 'node:crypto'
import {
  createWriteStream,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { openDatabase } from '@holdfast/db'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { proveBackup } from '../../../roles/restore/prove.ts'
import { restoreBackup } from '../../../roles/restore/restore.ts'
import { identityOf } from '../../../trust/age-format.ts'
import { SegmentFile } from '../../files/store/segment-file.ts'
import { filesFolder, lengthOfAll, readParts, wholeBackup } from './backup-files.ts'
import { TestFacility } from './backup-fixture.ts'
import { listBackups, sweepTemporary, temporaryName } from './backup-folder.ts'
import { readHead } from './read-backup.ts'
import { newRecoveryKey } from './recovery-key.ts'

let facility: TestFacility
const contents = [randomBytes(200_000), randomBytes(65_536), Buffer.alloc(0)]
const ids: string[] = []
const bytes = contents.reduce((sum, each) => sum + each.length, 0)

beforeAll(async () => {
  facility = await TestFacility.make()
  for (const content of contents) ids.push(await facility.addFile(content))
})
afterAll(() => facility[Symbol.asyncDispose]())

const live = (id: string) => join(facility.dataDir, 'files', id)

/** The backup as one file, as it leaves the node. */
async function carriedAway(path: string, name: string): Promise<string> {
  const copy = join(facility.path, name)
  await pipeline(readParts(await wholeBackup(path, await readHead(path))), createWriteStream(copy))
  return copy
}

async function restored(file: string, name: string) {
  const dataDir = join(facility.path, name)
  const { files } = await restoreBackup({ file, key: facility.key, dataDir })
  return { files, dataDir }
}

async function contentsIn(dataDir: string, keys = [facility.fileKey.secret]): Promise<Buffer[]> {
  const all: Buffer[] = []
  for (const [i, id] of ids.entries()) {
    const file = await SegmentFile.open(join(dataDir, 'files', id), keys.map(identityOf))
    all.push(await file.read(contents[i]?.length ?? 0, 0, contents[i]?.length ?? 0))
    await file.close()
  }
  return all
}

test('files are links beside the backup, and come back from there and from the one file that leaves the node', async () => {
  const folder = facility.folder('with')
  const { file, files } = await facility.create({ folder })
  const path = join(folder, file)
  expect(files).toEqual({ count: 3, bytes, missing: 0 })
  const [first = ''] = ids
  expect(statSync(join(filesFolder(path), first)).ino).toBe(statSync(live(first)).ino)
  expect((await listBackups(folder)).files).toMatchObject([{ file, files }])
  const fromFolder = await restored(path, 'from-folder')
  expect(fromFolder.files).toEqual(files)
  expect(await contentsIn(fromFolder.dataDir)).toEqual(contents)
  const one = await restored(await carriedAway(path, 'one.hfbackup'), 'from-one')
  expect(one.files).toEqual(files)
  expect(await contentsIn(one.dataDir)).toEqual(contents)
})

test('a backup that left its files behind says so, and everything else is restored', async () => {
  const folder = facility.folder('alone')
  const { file } = await facility.create({ folder })
  renameSync(filesFolder(join(folder, file)), join(facility.path, 'elsewhere'))
  expect((await listBackups(folder)).files).toMatchObject([{ files: null, problem: null }])
  expect((await restored(join(folder, file), 'from-alone')).files).toEqual({ count: 0, bytes: 0, missing: 3 })
  const without = await facility.create({ folder: facility.folder('without'), filesFolder: null })
  expect(without).toMatchObject({ files: null, isShortOfRoom: false })
  expect(readdirSync(join(facility.path, 'without'))).toEqual([without.file])
})

test('an upload that no message carries is in no backup, and forgotten by who is restored from it', async () => {
  const draft = await facility.addFile(randomBytes(1000), false)
  const folder = facility.folder('draft')
  const { file, files } = await facility.create({ folder })
  expect(files).toEqual({ count: 3, bytes, missing: 0 })
  const { dataDir, files: back } = await restored(join(folder, file), 'from-draft')
  expect(back).toEqual(files)
  const db = openDatabase(join(dataDir, 'cluster.db'), { role: 'reader' })
  const known = db.prepare('SELECT id FROM file').pluck().all()
  db.close()
  expect(known).not.toContain(draft)
  expect(known).toHaveLength(3)
})

test('what is damaged or cut off is found by the trial, and not taken for the file', async () => {
  const folder = facility.folder('damaged-files')
  const { file } = await facility.create({ folder })
  const path = join(folder, file)
  const whole = await carriedAway(path, 'damaged.hfbackup')
  const content = readFileSync(whole)
  const at = (await readHead(path)).bytes + 100_000
  content[at] = (content[at] ?? 0) ^ 1
  writeFileSync(whole, content)
  const trial = { key: facility.key, workFolder: facility.path }
  expect((await proveBackup({ file: whole, ...trial })).files).toMatchObject({ count: 2, missing: 1 })
  writeFileSync(whole, content.subarray(0, -100))
  await expect(proveBackup({ file: whole, ...trial })).rejects.toMatchObject({ fault: 'cut-off' })
})

test('any range of the one file is what it has there', async () => {
  const folder = facility.folder('ranges')
  const path = join(folder, (await facility.create({ folder })).file)
  const parts = await wholeBackup(path, await readHead(path))
  const whole = readFileSync(await carriedAway(path, 'ranges.hfbackup'))
  expect(lengthOfAll(parts)).toBe(whole.length)
  const place = fc.nat(whole.length)
  await fc.assert(
    fc.property(place, place, async (a, b) => {
      const [start, end] = [Math.min(a, b), Math.max(a, b)]
      const chunks: Buffer[] = []
      for await (const chunk of readParts(parts, { start, end })) chunks.push(chunk)
      expect(Buffer.concat(chunks).equals(whole.subarray(start, end))).toBe(true)
    }),
    { numRuns: 50 },
  )
})

test('files of a backup that was cut off while it was made or deleted go with the next sweep', async () => {
  const folder = facility.folder('cut-off')
  const { file } = await facility.create({ folder })
  const kept = await facility.create({ folder })
  renameSync(join(folder, file), join(folder, temporaryName(facility.nodeId, file)))
  await sweepTemporary(folder, facility.nodeId)
  expect(readdirSync(folder).toSorted()).toEqual([filesFolder(kept.file), kept.file].toSorted())
})

test('a file whose facility key came after the backup is opened with the key on paper', async () => {
  const folder = facility.folder('rotated')
  const { file } = await facility.create({ folder })
  const next = await newRecoveryKey()
  for (const id of ids)
    await SegmentFile.rewrap(
      live(id),
      [identityOf(facility.fileKey.secret)],
      [next.recipient, facility.key.recipient],
    )
  const { files, dataDir } = await restored(join(folder, file), 'from-rotated')
  expect(files.missing).toBe(0)
  expect(await contentsIn(dataDir)).toEqual(contents)
  rmSync(dataDir, { recursive: true })
})
