import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateX25519Identity, identityToRecipient } from 'age-encryption'
import { expect, onTestFinished, test } from 'vitest'
import { identityOf } from '../../../trust/age-format.ts'
import { FileLog, hasFiles } from './file-log.ts'
import { SegmentFile } from './segment-file.ts'
import { putWhole } from './whole-files.ts'

const secret = await generateX25519Identity()
const recipients = [await identityToRecipient(secret)]

function folders() {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-whole-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const [folder, logFolder] = [join(root, 'files'), join(root, 'log')]
  for (const each of [folder, logFolder]) mkdirSync(each)
  return { folder, logFolder }
}

/** Stores random files of these sizes at once. @returns their content by id, without those that failed */
async function store(folder: string, log: FileLog, sizes: readonly number[], prefix = 'f') {
  const contents = sizes.map((size, n) => [`${prefix}${n}`, randomBytes(size)] as const)
  const stored = new Map<string, { content: Buffer; digest: string }>()
  await Promise.all(
    contents.map(async ([id, content]) => {
      const result = await putWhole(folder, log, { id, recipients, content: Buffer.from(content) }).catch(
        () => null,
      )
      if (result !== null) stored.set(id, { content, digest: result.digest })
    }),
  )
  return stored
}

async function demandAll(folder: string, stored: Awaited<ReturnType<typeof store>>): Promise<void> {
  for (const [id, { content, digest }] of stored) {
    const file = SegmentFile.open(join(folder, id), [identityOf(secret)])
    expect(await file.isSound(content.length, digest)).toBe(true)
    expect(file.read(content.length, 0, content.length).equals(content)).toBe(true)
    await file.close()
  }
}

test('files that come together are stored each by itself, and one that fails leaves the others alone', async () => {
  const { folder, logFolder } = folders()
  const log = await FileLog.open(folder, logFolder)
  writeFileSync(join(folder, 'f3'), 'of somebody else')
  const stored = await store(folder, log, [0, 1, 70_000, 5, 200_000])
  expect([...stored.keys()].toSorted()).toEqual(['f0', 'f1', 'f2', 'f4'])
  await demandAll(folder, stored)
  expect(readdirSync(folder)).toHaveLength(5)
  expect(hasFiles(logFolder)).toBe(true)
  await log.settle()
  expect(hasFiles(logFolder)).toBe(false)
})

test('what a power cut takes from the places of files is put back from the log', async () => {
  const { folder, logFolder } = folders()
  // Three logs full of them, so that the first ones are flushed in their places and the log is used again.
  const log = await FileLog.open(folder, logFolder, 300_000)
  const first = await store(folder, log, [200_000, 150_000], 'a')
  const later = [
    await store(folder, log, [200_000, 0, 150_000], 'b'),
    await store(folder, log, [200_000, 16_384], 'c'),
  ]
  const stored = new Map([first, ...later].flatMap((each) => [...each]))
  for (const id of later.flatMap((each) => [...each.keys()]))
    if (id.endsWith('0')) rmSync(join(folder, id))
    else truncateSync(join(folder, id), 0)
  const again = await FileLog.open(folder, logFolder)
  await demandAll(folder, stored)
  // Another power cut, before they were flushed in their places.
  await store(folder, again, [9], 'd')
  rmSync(join(folder, 'c1'))
  await FileLog.open(folder, logFolder)
  await demandAll(folder, stored)
})

test('a file that was deleted is not put back', async () => {
  const { folder, logFolder } = folders()
  const log = await FileLog.open(folder, logFolder)
  const stored = await store(folder, log, [10, 20, 30])
  rmSync(join(folder, 'f1'))
  log.forget('f1')
  stored.delete('f1')
  rmSync(join(folder, 'f2'))
  await FileLog.open(folder, logFolder)
  await demandAll(folder, stored)
  expect(existsSync(join(folder, 'f1'))).toBe(false)
})

test('a record that was not written to its end is no file', async () => {
  const { folder, logFolder } = folders()
  const log = await FileLog.open(folder, logFolder)
  const stored = await store(folder, log, [1000])
  await store(folder, log, [5000], 'torn')
  rmSync(join(folder, 'torn0'))
  truncateSync(join(logFolder, 'first'), 6000)
  await FileLog.open(folder, logFolder)
  await demandAll(folder, stored)
  expect(existsSync(join(folder, 'torn0'))).toBe(false)
})
