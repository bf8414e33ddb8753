import { createHash } from 'node:crypto'
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { openDatabase } from '@holdfast/db'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { openDataFolder } from '../../../data/data-folder.ts'
import { outgoingFolder } from '../../../peer/snapshot-maker.ts'
import { systemClock } from '../../../platform/clock.ts'
import { createLogger } from '../../../platform/logger.ts'
import { proveBackup } from '../../../roles/restore/prove.ts'
import { restoreBackup } from '../../../roles/restore/restore.ts'
import { readParts } from './backup-files.ts'
import { TestFacility } from './backup-fixture.ts'
import { listBackups, retain, sweepTemporary } from './backup-folder.ts'
import type { writeInThread } from './create-backup.ts'
import { BackupError } from './errors.ts'
import { trailer, trailerBytes } from './format.ts'
import { KeptBackups } from './kept-backups.ts'
import { checkOuter, readHead } from './read-backup.ts'
import { newRecoveryKey, parseRecoveryKey } from './recovery-key.ts'
import { unpack } from './unpack-backup.ts'
import { writeBackup } from './write-backup.ts'

let facility: TestFacility
/** A good backup, and its bytes. */
let good: { path: string; content: Buffer }
let altered = ''

beforeAll(async () => {
  facility = await TestFacility.make()
  const { file } = await facility.create()
  const path = join(facility.backups, file)
  good = { path, content: readFileSync(path) }
  altered = join(facility.path, 'altered.hfbackup')
})
afterAll(() => facility[Symbol.asyncDispose]())

const faultOf = async (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'accepted',
    (error) => (error instanceof BackupError ? error.fault : `not refused as a backup: ${error}`),
  )

/** The file with its last line recomputed, as an attacker would do. */
function resealed(content: Buffer): Buffer {
  const body = content.subarray(0, content.length - trailerBytes)
  const sha256 = createHash('sha256').update(body).digest('hex')
  return Buffer.concat([body, Buffer.from(trailer(sha256, body.length))])
}

test('a backup holds the whole facility and can be proven; nothing is left behind', async () => {
  const work = facility.folder('work')
  const proven = await proveBackup({ file: good.path, key: facility.key, workFolder: work })
  expect(proven.manifest).toMatchObject({ facility: 'Mill', generation: '', caughtUp: true })
  expect(proven.people).toBe(1)
  expect(proven.audit).toMatchObject({ ok: true, events: proven.manifest.audit.seq + 1 })
  expect(proven.nodeId).not.toBe(facility.nodeId)
  expect(readdirSync(work)).toEqual([])
  expect(readdirSync(outgoingFolder(facility.dataDir))).toEqual([])
})

test('nothing of the content stands in the file unencrypted', () => {
  for (const text of ['SQLite format', 'PRIVATE KEY', 'facility.created', 'olga'])
    expect(good.content.includes(text)).toBe(false)
})

test('a file that was cut off anywhere is refused', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: good.content.length - 1 }), async (length) => {
      writeFileSync(altered, good.content.subarray(0, length))
      expect(['cut-off', 'not-a-backup']).toContain(await faultOf(checkOuter(altered)))
    }),
    { numRuns: 60 },
  )
  writeFileSync(altered, good.content)
  appendFileSync(altered, 'x')
  expect(await faultOf(checkOuter(altered))).toBe('cut-off')
})

test('a changed byte is found without the key', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: good.content.length - 1 }),
      fc.integer({ min: 1, max: 255 }),
      async (at, change) => {
        const content = Buffer.from(good.content)
        content[at] = (content[at] ?? 0) ^ change
        writeFileSync(altered, content)
        expect(['altered', 'cut-off', 'not-a-backup', 'newer']).toContain(await faultOf(checkOuter(altered)))
      },
    ),
    { numRuns: 60 },
  )
})

test('a changed byte whose check sum was made to fit is found with the key', async () => {
  const { start, end } = (await readHead(good.path)).content
  let n = 0
  await fc.assert(
    fc.property(fc.integer({ min: start, max: end - 1 }), async (at) => {
      const content = Buffer.from(good.content)
      content[at] = (content[at] ?? 0) ^ 1
      writeFileSync(altered, resealed(content))
      const head = await checkOuter(altered)
      n += 1
      const folder = facility.folder(`unpacked-${n}`)
      expect(['altered', 'wrong-key', 'unsound']).toContain(
        await faultOf(unpack(altered, { head, key: facility.key, folder })),
      )
    }),
    { numRuns: 25 },
  )
})

test('a head that says something else than the manifest is refused', async () => {
  const text = good.content.toString('latin1').replace('"version":"0.0.1"', '"version":"0.0.0"')
  writeFileSync(altered, resealed(Buffer.from(text, 'latin1')))
  const proving = proveBackup({ file: altered, key: facility.key, workFolder: facility.path })
  await expect(proving).rejects.toThrow(
    'version is "0.0.0" in its header but "0.0.1" in its encrypted manifest',
  )
})

describe('regression: what somebody made who knows the public key alone', () => {
  const forged = async (name: string, signingKey: string | null) => {
    const folder = facility.folder(name)
    return join(folder, (await facility.create({ folder, signingKey })).file)
  }
  const restore = (file: string, allowUnsigned: boolean) =>
    faultOf(restoreBackup({ file, key: facility.key, dataDir: `${file}.data`, allowUnsigned }))

  test('is refused with the signature of another key, whatever the person allows', async () => {
    const file = await forged('by-a-stranger', (await newRecoveryKey()).signingKey)
    expect(await restore(file, true)).toBe('forged')
    expect(readdirSync(`${file}.data`)).not.toContain('cluster.db')
  })

  test('passes no trial without a signature, unless the person allows it', async () => {
    const trial = { file: await forged('tried', null), key: facility.key, workFolder: facility.path }
    expect(await faultOf(proveBackup(trial))).toBe('unsigned')
    expect(await faultOf(proveBackup({ ...trial, allowUnsigned: true }))).toBe('accepted')
  })

  test('is restored without a signature only when the person allows it', async () => {
    const file = await forged('unsigned', null)
    expect(await restore(file, false)).toBe('unsigned')
    const claimed = readFileSync(file, 'latin1').replace('"signed":false', '"signed":true')
    writeFileSync(altered, resealed(Buffer.from(claimed, 'latin1')))
    expect(await restore(altered, true)).toBe('forged')
    expect(await restore(file, true)).toBe('accepted')
  })
})

test('another key is refused, and named', async () => {
  const other = await newRecoveryKey()
  const proving = proveBackup({ file: good.path, key: other, workFolder: facility.path })
  await expect(proving).rejects.toMatchObject({ fault: 'wrong-key' })
  await expect(proving).rejects.toThrow(other.recipient)
})

test('a backup of a later version is refused', async () => {
  const { file } = await facility.create({ version: '99.1.0', folder: facility.folder('newer') })
  const proving = proveBackup({
    file: join(facility.path, 'newer', file),
    key: facility.key,
    workFolder: facility.path,
  })
  await expect(proving).rejects.toThrow(/was created by version 99\.1\.0.*Install that version/)
})

test('a backup whose database does not match its manifest is refused', async () => {
  const forge: typeof writeBackup = async (request) => {
    const db = openDatabase(request.copy.file, { role: 'writer' })
    db.exec("UPDATE audit_event SET event = replace(event, 'olga', 'oleg')")
    db.pragma('wal_checkpoint(TRUNCATE)')
    db.close()
    const bytes = readFileSync(request.copy.file)
    const sha256 = createHash('sha256').update(bytes).digest('hex')
    return writeBackup({ ...request, copy: { ...request.copy, bytes: bytes.length, sha256 } })
  }
  const { file } = await facility.create({
    folder: facility.folder('forged'),
    write: (request) => forge(request),
  })
  const path = join(facility.path, 'forged', file)
  const proving = proveBackup({ file: path, key: facility.key, workFolder: facility.path })
  await expect(proving).rejects.toThrow(/The audit log in .* failed verification/)
})

test('a key file is read with its comments, and a mistyped key is told from none', async () => {
  const { key } = facility
  expect(await parseRecoveryKey(recoveryKeyText(key, 'Mill', 0))).toEqual(key)
  expect(await parseRecoveryKey(key.secret.toLowerCase())).toEqual(key)
  await expect(parseRecoveryKey('# nothing')).rejects.toThrow('contains no backup key')
  const last = key.secret.endsWith('Q') ? 'P' : 'Q'
  await expect(parseRecoveryKey(key.secret.slice(0, -1) + last)).rejects.toThrow('checksum does not match')
})

test('regression: a key is read with the spaces and line breaks of a copy from paper', async () => {
  const { key } = facility
  const groups = key.secret.match(/.{1,5}/g) ?? []
  for (const gap of [' ', '\n', '\r\n', '\t', '\u00a0'])
    expect(await parseRecoveryKey(groups.join(gap))).toEqual(key)
  expect(await parseRecoveryKey(`Our key:\n${key.secret}\nKeep it in the safe`)).toEqual(key)
  await expect(parseRecoveryKey(`${key.secret}\n${facility.fileKey.secret}`)).rejects.toThrow('several keys')
})

describe('the folder', () => {
  test('unfinished files are not listed, and only this node’s are swept', async () => {
    const folder = facility.folder('shared')
    writeFileSync(join(folder, `.hfbackup-${facility.nodeId}-a.tmp`), 'half')
    writeFileSync(join(folder, '.hfbackup-n_other-b.tmp'), 'half')
    expect((await listBackups(folder)).files).toEqual([])
    await sweepTemporary(folder, facility.nodeId)
    expect(readdirSync(folder)).toEqual(['.hfbackup-n_other-b.tmp'])
  })

  test('a damaged file is listed with what is wrong', async () => {
    const folder = facility.folder('damaged')
    writeFileSync(join(folder, 'x.hfbackup'), good.content.subarray(0, 500))
    const { files } = await listBackups(folder)
    expect(files).toMatchObject([{ file: 'x.hfbackup', problem: expect.stringContaining('truncated') }])
  })

  test('the newest are kept; what is not this node’s own is never removed', async () => {
    const folder = facility.folder('kept')
    for (let n = 1; n <= 4; n += 1)
      await facility.create({ folder, createdAt: Date.UTC(2026, 2, n), keep: 2 })
    writeFileSync(join(folder, 'other.hfbackup'), 'something else')
    const about = {
      facility: 'Mill',
      node: { id: 'n_other', name: 'mill-2' },
      version: '0.0.1',
      createdAt: 1,
      recipient: facility.key.recipient,
    }
    await facility.create({ folder, about, keep: 1 })
    const names = readdirSync(folder).toSorted()
    expect(names).toEqual([
      expect.stringMatching(/^mill-mill-1-20260303T000000Z-\w{12}\.hfbackup$/),
      expect.stringMatching(/^mill-mill-1-20260304T000000Z-\w{12}\.hfbackup$/),
      expect.stringMatching(/^mill-mill-2-19700101T000000Z-\w{12}\.hfbackup$/),
      'other.hfbackup',
    ])
    await retain(folder, { nodeId: facility.nodeId, facility: 'Mill', keep: 1 })
    expect(readdirSync(folder)).toHaveLength(3)
  })

  test.each(['Mill', 'Copy Shop'])('%s: copies in a shared folder do not count as backups', async (name) => {
    const folder = facility.folder(`copies of ${name}`)
    const node = { id: facility.nodeId, name: 'mill-1' }
    const about = { facility: name, node, version: '0.0.1', recipient: facility.key.recipient }
    const files: string[] = []
    for (const day of [1, 2, 3]) {
      const createdAt = Date.UTC(2026, 2, day)
      const { file } = await facility.create({ folder, about: { ...about, createdAt }, keep: 2 })
      copyFileSync(join(folder, file), join(folder, `copy-${file}`))
      files.push(file)
    }
    const expected = [...files.slice(1), ...files.map((file) => `copy-${file}`)]
    expect(readdirSync(folder).toSorted()).toEqual(expected.toSorted())
  })

  test('a backup and a copy with the names of an earlier release are listed and pruned as before', async () => {
    const folder = facility.folder('earlier names')
    const [old, copy] = ['', 'copy-'].map((prefix) => `${prefix}mill-mill-1-20260301T000000Z.hfbackup`)
    renameSync(join(folder, (await facility.create({ folder })).file), join(folder, old!))
    copyFileSync(join(folder, old!), join(folder, copy!))
    expect((await listBackups(folder)).files.map(({ problem }) => problem)).toEqual([null, null])
    const { removed } = await facility.create({ folder, createdAt: Date.UTC(2026, 2, 2), keep: 1 })
    expect(removed).toEqual([old])
  })

  test('a damaged database makes no backup, and the earlier ones stay', async () => {
    const folder = facility.folder('corrupt')
    const { file } = await facility.create({ folder })
    // An index that no longer matches its table, which the backup's own queries do not notice.
    const write: typeof writeBackup = (request) => {
      const db = openDatabase(request.copy.file, { role: 'writer' })
      const sql = "SELECT rootpage FROM sqlite_schema WHERE type = 'index' AND tbl_name = 'recovery_code'"
      const page = db.prepare(sql).pluck().get() as number
      const pageBytes = db.pragma('page_size', { simple: true }) as number
      db.close()
      const cellCount = (page - 1) * pageBytes + 3
      writeFileSync(request.copy.file, readFileSync(request.copy.file).fill(0, cellCount, cellCount + 2))
      return writeBackup(request)
    }
    const creating = facility.create({
      folder,
      createdAt: Date.UTC(2026, 2, 2),
      keep: 1,
      write: (request) => write(request),
    })
    await expect(creating).rejects.toThrow('The database of this node is damaged')
    expect(readdirSync(folder)).toEqual([file])
  })

  test('regression: backups from a clock that was ahead do not push out the one that was just made', async () => {
    const folder = facility.folder('ahead')
    for (const day of [1, 2]) await facility.create({ folder, createdAt: Date.UTC(2036, 2, day), keep: 2 })
    const { file } = await facility.create({ folder, createdAt: Date.UTC(2026, 2, 3), keep: 2 })
    expect(readdirSync(folder).toSorted()).toEqual([file, expect.stringContaining('-20360302T')])
  })

  test('regression: a backup that is being downloaded stays until the next one after that', async () => {
    const folder = facility.folder('downloaded')
    const logger = createLogger({ level: 'silent' })
    const kept = new KeptBackups({ folder, nodeId: facility.nodeId, proposer: {} as never, logger })
    const create = (day: number) =>
      facility.create({
        folder,
        createdAt: Date.UTC(2026, 2, day),
        keep: 1,
        isInUse: (name) => kept.isInUse(name),
      })
    const { file, bytes } = await create(1)
    const [slow, quick] = [await kept.find(file), await kept.find(file)]
    quick[Symbol.dispose]()
    expect((await create(2)).removed).toEqual([])
    expect(await buffer(readParts(slow.parts))).toHaveLength(bytes)
    slow[Symbol.dispose]()
    expect((await create(3)).removed).toContain(file)
  })

  test('two backups of one second have two names', async () => {
    const folder = facility.folder('twice')
    const first = await facility.create({ folder })
    const second = await facility.create({ folder })
    expect(second.file).toBe(first.file.replace('.hfbackup', '-2.hfbackup'))
  })
})

describe('writing that fails', () => {
  test('too little room is refused before anything is written', async () => {
    const folder = facility.folder('small')
    const space = () => Promise.resolve({ freeBytes: 1000, totalBytes: 10_000 })
    await expect(facility.create({ folder, space })).rejects.toMatchObject({ code: 'disk-full' })
    expect(readdirSync(folder)).toEqual([])
  })

  test('a folder that the node may not write to is named, with what to do', async () => {
    const write = () => Promise.reject(Object.assign(new Error('read-only file system'), { code: 'EROFS' }))
    const creating = facility.create({ folder: facility.folder('closed'), write })
    await expect(creating).rejects.toMatchObject({ code: 'conflict' })
    await expect(creating).rejects.toThrow(/cannot write to .*closed \(EROFS\)\. .*read-only/)
  })

  test('a process that dies while it writes leaves no backup', async () => {
    const folder = facility.folder('dying')
    const write: typeof writeInThread = async ({ target }) => {
      writeFileSync(target, good.content.subarray(0, 2000))
      // After a kill the file stays, and nothing removes it.
      throw new Error('dead')
    }
    await expect(facility.create({ folder, write })).rejects.toThrow('dead')
    expect((await listBackups(folder)).files).toEqual([])
  })

  test('without a quorum a backup is made, and says that it may lack something', async () => {
    const { caughtUp, file } = await facility.create({
      folder: facility.folder('alone'),
      readIndex: () => Promise.reject(new Error('no quorum')),
    })
    expect(caughtUp).toBe(false)
    const proven = await proveBackup({
      file: join(facility.path, 'alone', file),
      key: facility.key,
      workFolder: facility.path,
    })
    expect(proven.manifest.caughtUp).toBe(false)
  })
})

describe('restoring', () => {
  const open = (dataDir: string) =>
    openDataFolder({ dataDir, facility: '', nodeName: null, publicNames: [], clock: systemClock })

  test('makes a node with the same CA and another id', async () => {
    const dataDir = join(facility.path, 'restored')
    const restored = await restoreBackup({ file: good.path, key: facility.key, dataDir, nodeName: 'mill-9' })
    const [old, made] = [await open(facility.dataDir), await open(dataDir)]
    expect(made.identity).toEqual({ nodeId: restored.nodeId, nodeName: 'mill-9', facility: 'Mill' })
    expect(made.caFingerprint).toEqual(old.caFingerprint)
    expect(made.identity.nodeId).not.toBe(old.identity.nodeId)
    expect(made.membership.read()).toBeNull()
    old.close()
    made.close()
  })

  test('refuses a folder that has something in it', async () => {
    const dataDir = facility.folder('full')
    writeFileSync(join(dataDir, 'letter.txt'), '')
    const refused = restoreBackup({ file: good.path, key: facility.key, dataDir })
    await expect(refused).rejects.toThrow('is not empty (letter.txt)')
    expect(readdirSync(dataDir)).toEqual(['letter.txt'])
  })

  test('refuses the folder of a node, and names the process that has it', async () => {
    const folder = await open(facility.dataDir)
    try {
      const { dataDir, key } = facility
      await expect(restoreBackup({ file: good.path, key, dataDir })).rejects.toThrow(/in use by another/)
    } finally {
      folder.close()
    }
  })

  test('leaves an empty folder behind when the backup is refused', async () => {
    const dataDir = join(facility.path, 'refused')
    writeFileSync(altered, good.content.subarray(0, -1))
    await expect(restoreBackup({ file: altered, key: facility.key, dataDir })).rejects.toThrow('truncated')
    expect(readdirSync(dataDir).filter((name) => !name.startsWith('holdfast.'))).toEqual([])
    await restoreBackup({ file: good.path, key: facility.key, dataDir })
  })

  test('that was cut off leaves nothing to serve, and starts again', async () => {
    const dataDir = facility.folder('cut')
    mkdirSync(join(dataDir, 'restoring'))
    writeFileSync(join(dataDir, 'cluster.db'), 'half moved')
    await expect(open(dataDir)).rejects.toThrow('was interrupted: run holdfast backup restore again')
    await restoreBackup({ file: good.path, key: facility.key, dataDir })
    expect(existsSync(join(dataDir, 'restoring'))).toBe(false)
    ;(await open(dataDir)).close()
  })
})
