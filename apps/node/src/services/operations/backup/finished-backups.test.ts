/** A finished backup shares inodes with the node's files. No writer may change it, and a damaged one must say what it lacks. */
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { fileProblems, outerFileProblems } from '../../../cli/backup/file-problems.ts'
import { createLogger } from '../../../platform/logger.ts'
import { proveBackup } from '../../../roles/restore/prove.ts'
import { restoreBackup } from '../../../roles/restore/restore.ts'
import { headBytes, identityOf, rewrap } from '../../../trust/age-format.ts'
import { RekeyedFiles } from '../../../upgrade/rekeyed-files.ts'
import { FileLog } from '../../files/store/file-log.ts'
import { FileStore } from '../../files/store/file-store.ts'
import { replaceWithHead } from '../../files/store/linked-file.ts'
import { headEnding, SegmentFile } from '../../files/store/segment-file.ts'
import { incomingEnding } from '../../files/store/store-protocol.ts'
import { filesFolder, linkedFiles } from './backup-files.ts'
import { hashesIn, TestFacility } from './backup-fixture.ts'
import { discard, listBackups } from './backup-folder.ts'
import { KeysReplacedError } from './create-backup.ts'
import { readHead } from './read-backup.ts'
import { newRecoveryKey } from './recovery-key.ts'

const [fileKey, recoveryKey] = [await newRecoveryKey(), await newRecoveryKey()]
const newRecipients = [fileKey.recipient, recoveryKey.recipient]

/** The bytes of a stored file with a header for other recipients. */
function rewrapped(facility: TestFacility, path: string, recipients = newRecipients): Buffer {
  const stored = readFileSync(path)
  const head = rewrap(stored.subarray(0, headBytes), [identityOf(facility.fileKey.secret)], recipients)
  return Buffer.concat([head, stored.subarray(headBytes)])
}

async function problemsOf(facility: TestFacility, file: string) {
  const trial = await proveBackup({ file, key: facility.key, workFolder: facility.path })
  return { ...trial, problems: fileProblems(file, trial.head, trial.manifest, trial.lostFiles) }
}

test('regression: no writer of the node changes a finished backup', async () => {
  await using facility = await TestFacility.make()
  const large = randomBytes(17 * 1024 ** 2)
  const rotated = await facility.addFile(large)
  const small = () => facility.addFile(randomBytes(70_000))
  const [interrupted, logged, repaired, deleted] = [
    await small(),
    await small(),
    await small(),
    await small(),
  ]
  const [folder, uploadFolder] = [join(facility.dataDir, 'files'), facility.folder('uploads')]
  const [databaseFile, logFolder] = [join(facility.dataDir, 'cluster.db'), facility.folder('file-log')]
  const live = (id: string) => join(folder, id)
  const backup = join(facility.backups, (await facility.create()).file)
  const before = hashesIn(facility.backups)
  expect(Object.keys(before)).toHaveLength(6)
  const pruned = await facility.create()

  const db = openDatabase(databaseFile, { role: 'writer' })
  db.prepare('INSERT INTO file_key (secret, recipient, at) VALUES (?, ?, 1)').run(
    fileKey.secret,
    fileKey.recipient,
  )
  const digestOf = db.prepare('SELECT lower(hex(digest)) FROM file WHERE id = ?').pluck()
  const [digest, largeDigest] = [digestOf.get(repaired) as string, digestOf.get(rotated) as string]
  db.close()
  // A crash left a header to install, and a log record with another header than the file.
  writeFileSync(live(interrupted) + headEnding, rewrapped(facility, live(interrupted)).subarray(0, headBytes))
  const log = await FileLog.open(folder, logFolder)
  await log.add({ id: logged, pieces: [new Uint8Array(rewrapped(facility, live(logged)))] })
  const store = new FileStore(
    {
      databaseFile,
      keyHolder: { kind: 'core', dataFolder: facility.dataDir },
      folder,
      uploadFolder,
      logFolder,
    },
    createLogger({ level: 'silent' }),
  )
  await using _ = { [Symbol.asyncDispose]: () => store.stop() }
  const file = { id: repaired, size: 70_000 }
  // A late client continues an upload that has become a file.
  expect(await store.ask('append', { ...file, from: 0, bytes: new Uint8Array(9) })).toEqual({
    refused: 'unknown',
  })
  expect(await store.ask('finish', { ...file, recipients: newRecipients })).toBe(digest)
  writeFileSync(join(uploadFolder, repaired + incomingEnding), readFileSync(live(repaired)))
  expect(await store.ask('adopt', { ...file, digest, recipients: newRecipients })).toBe(true)
  await store.ask('remove', { ids: [deleted] })
  const ids = [rotated, interrupted, logged, repaired]
  expect(await store.ask('rewrap', { ids, recipients: newRecipients })).toEqual({ postponed: 0 })
  expect(await store.ask('check', { id: rotated, size: large.length, digest: largeDigest })).toBe('sound')
  expect(readdirSync(folder).toSorted()).toEqual(ids.toSorted())
  const opens = (secret: string) => ids.filter((id) => SegmentFile.isFor(live(id), [identityOf(secret)]))
  expect([opens(recoveryKey.secret), opens(facility.key.secret)]).toEqual([ids, []])
  await discard(facility.backups, pruned.file, facility.nodeId)
  const dataDir = join(facility.path, 'restored')
  const restored = await restoreBackup({ file: backup, key: facility.key, dataDir })
  expect(restored.files).toMatchObject({ count: 5, missing: 0 })
  truncateSync(join(dataDir, 'files', rotated))

  expect(hashesIn(facility.backups)).toEqual(before)
})

test('a copy that is cancelled leaves the file as it was, and no temporary file', async () => {
  await using facility = await TestFacility.make()
  const folder = join(facility.dataDir, 'files')
  const path = join(folder, await facility.addFile(randomBytes(1000)))
  const before = hashesIn(folder)
  await expect(replaceWithHead(path, Buffer.alloc(headBytes), AbortSignal.abort('stop'))).rejects.toBe('stop')
  expect(hashesIn(folder)).toEqual(before)
})

test('regression: a trial restore names each file that is lost, and the cause', async () => {
  await using facility = await TestFacility.make()
  const ids: string[] = []
  for (let n = 0; n < 6; n += 1) ids.push(await facility.addFile(randomBytes(1000)))
  const [missing = '', cut = '', emptied = '', both = '', one = ''] = ids
  const backup = join(facility.backups, (await facility.create({ version: '0.2.0' })).file)
  const [head, kept] = [await readHead(backup), (id: string) => join(filesFolder(backup), id)]
  expect(await outerFileProblems(backup, head)).toEqual([])

  // Version 0.2.0 wrote new headers in place.
  writeFileSync(kept(both), rewrapped(facility, kept(both)))
  writeFileSync(kept(one), rewrapped(facility, kept(one), [fileKey.recipient, facility.key.recipient]))
  const listed = new RekeyedFiles(
    () => [
      { ...facility.fileKey, at: 0 },
      { ...fileKey, at: head.about.createdAt + 1 },
    ],
    linkedFiles,
  )
  const { files } = await listed.correct(await listBackups(facility.backups))
  expect(files).toMatchObject([{ files: { count: 5, bytes: 5000, missing: 1 } }])

  truncateSync(kept(cut), statSync(kept(cut)).size - 1)
  expect(await outerFileProblems(backup, head)).toEqual([expect.stringContaining('1 file is damaged')])
  truncateSync(kept(emptied))
  rmSync(kept(missing))
  expect(await outerFileProblems(backup, head)).toEqual(['1 of 6 files missing.'])
  const { lostFiles, problems } = await problemsOf(facility, backup)
  const causes = lostFiles.map(({ cause, files: named }) => [cause, named.map(({ id }) => id).toSorted()])
  expect(Object.fromEntries(causes)).toEqual({
    missing: [missing],
    damaged: [cut, emptied].toSorted(),
    'wrong-key': [both],
  })
  expect(problems).toContainEqual(
    expect.stringMatching(`1 file encrypted for other keys: a \\(${both}\\). They were rewritten when both`),
  )
})

test('files that the node lacked are a problem; files that the schedule excludes are none', async () => {
  await using facility = await TestFacility.make()
  const id = await facility.addFile(randomBytes(1000))
  const excluded = join(facility.backups, (await facility.create({ filesFolder: null })).file)
  expect(existsSync(filesFolder(excluded))).toBe(false)
  expect(await problemsOf(facility, excluded)).toMatchObject({ files: { missing: 1 }, problems: [] })
  const head = await readHead(excluded)
  expect(await outerFileProblems(excluded, head)).toEqual([])
  expect(
    await outerFileProblems(excluded, { ...head, about: { ...head.about, filesOmitted: 'disk-full' } }),
  ).toEqual(['The backup disk had no space for the attached files.'])
  rmSync(join(facility.dataDir, 'files', id))
  const lacking = join(facility.backups, (await facility.create()).file)
  expect((await problemsOf(facility, lacking)).problems).toEqual([
    `1 file missing: a (${id}). The node lacked 1 file when it created the backup.`,
  ])
})

test('a backup during which both keys were replaced is discarded with its files', async () => {
  await using facility = await TestFacility.make()
  await facility.addFile(randomBytes(1000))
  await expect(facility.create({ areKeysReplaced: () => true })).rejects.toThrow(KeysReplacedError)
  expect(readdirSync(facility.backups)).toEqual([])
})
