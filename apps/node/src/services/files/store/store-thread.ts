/** Encrypts, stores and reads files, away from the sockets and the writer. */
import type { KeyObject } from 'node:crypto'
import { existsSync, mkdirSync } from 'node:fs'
import { readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { workerData } from 'node:worker_threads'
import { openDatabase } from '@holdfast/db'
import { lowerPriority } from '../../../platform/background.ts'
import { syncFolder } from '../../../platform/files.ts'
import { answerCalls } from '../../../platform/thread-calls.ts'
import { identityOf } from '../../../trust/age-format.ts'
import { FileLog } from './file-log.ts'
import { FileQueries } from './file-queries.ts'
import { OpenFiles } from './open-files.ts'
import { headEnding, SegmentFile } from './segment-file.ts'
import {
  type Appended,
  type FileSize,
  incomingEnding,
  type StoreCalls,
  type StoreData,
} from './store-protocol.ts'
import { type KeyPair, secretOf, storedKeysSql } from './stored-keys.ts'
import { putWhole } from './whole-files.ts'

lowerPriority()
const { databaseFile, keyHolder, folder, uploadFolder, logFolder } = workerData as StoreData
for (const each of [folder, uploadFolder, logFolder]) mkdirSync(each, { recursive: true, mode: 0o700 })
const database = openDatabase(databaseFile, { role: 'reader' })
const keys = database.prepare<[], KeyPair>(storedKeysSql)

const queries = new FileQueries(database)

/** What is done with an upload happens one after the other. */
const turns = new Map<string, Promise<unknown>>()

/** Making a key of its text costs more than all else that is done for a small file. */
const made = new Map<string, KeyObject>()
function identities(): KeyObject[] {
  return keys
    .all()
    .map((key) =>
      made.getOrInsertComputed(key.recipient, () => identityOf(secretOf(key, database, keyHolder))),
    )
}
const files = new OpenFiles(identities)
const log = await FileLog.open(folder, logFolder)
const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code
const isFull = (error: unknown) => ['ENOSPC', 'EDQUOT', 'disk-full'].includes(codeOf(error) ?? '')
const filesHere = async () =>
  (await readdir(folder)).filter((name) => !name.startsWith('.') && !name.endsWith(headEnding))
/** Stops the copy of a large file at shutdown. */
const closing = new AbortController()

async function inTurn<T>(id: string, work: () => Promise<T>): Promise<T> {
  const before = turns.get(id)
  const done = (async () => {
    await before?.catch(() => {})
    return work()
  })()
  turns.set(id, done)
  try {
    return await done
  } finally {
    if (turns.get(id) === done) turns.delete(id)
  }
}

async function put({
  id,
  recipients,
  bytes,
}: StoreCalls['put']['question']): Promise<StoreCalls['put']['answer']> {
  try {
    const { digest, key } = await putWhole(folder, log, { id, recipients, content: bytes })
    files.remember(join(folder, id), key)
    return { digest }
  } catch (error) {
    if (isFull(error)) return 'full'
    throw error
  }
}

async function append({ id, size, from, bytes }: StoreCalls['append']['question']): Promise<Appended> {
  try {
    return await files.grow(join(uploadFolder, id), async (file) => {
      const offset = file.offset(size)
      return offset === from ? { offset: await file.append(size, bytes) } : { refused: 'moved', offset }
    })
  } catch (error) {
    if (isFull(error)) return { refused: 'full' }
    if (codeOf(error) === 'ENOENT') return { refused: 'unknown' }
    throw error
  }
}

async function offset({ id, size }: FileSize): Promise<number | null> {
  if (existsSync(join(folder, id))) return size
  const path = join(uploadFolder, id)
  return existsSync(path) ? files.grow(path, (file) => file.offset(size)) : null
}

async function finish({ id, size, recipients }: StoreCalls['finish']['question']): Promise<string> {
  const [from, to] = [join(uploadFolder, id), join(folder, id)]
  if (existsSync(to)) return files.read(to, (file) => file.digest(size))
  const digest = await files.grow(from, async (file) => {
    await file.flush()
    files.remember(to, file.key)
    return file.digest(size)
  })
  files.leave(from)
  await SegmentFile.rewrap(from, identities(), recipients)
  await rename(from, to)
  await syncFolder(folder)
  return digest
}

async function check(
  path: string,
  { size, digest }: { size: number; digest: string },
): Promise<StoreCalls['check']['answer']> {
  if (!existsSync(path)) return 'missing'
  // Throws if this node cannot decrypt the keys yet, which says nothing about the file.
  identities()
  // Its head is looked at too.
  files.leave(path)
  try {
    return await files.read(path, async (file) => ((await file.isSound(size, digest)) ? 'sound' : 'damaged'))
  } catch {
    return 'damaged'
  }
}

async function adopt({ id, size, digest, recipients }: StoreCalls['adopt']['question']): Promise<boolean> {
  const from = join(uploadFolder, id + incomingEnding)
  const isSound = (await check(from, { size, digest })) === 'sound'
  if (isSound) {
    const to = join(folder, id)
    await files.read(from, (file) => file.flush())
    files.leave(from)
    await SegmentFile.rewrap(from, identities(), recipients)
    await rename(from, to)
    // Who reads it next reads the new one.
    files.leave(to)
    await syncFolder(folder)
  } else {
    files.leave(from)
    await rm(from, { force: true })
  }
  return isSound
}

async function remove(ids: readonly string[]): Promise<null> {
  for (const id of ids) {
    log.forget(id)
    for (const path of [join(folder, id), join(uploadFolder, id), join(uploadFolder, id + incomingEnding)]) {
      files.leave(path)
      await rm(path, { force: true })
    }
  }
  return null
}

async function rewrap({
  ids,
  recipients,
}: StoreCalls['rewrap']['question']): Promise<StoreCalls['rewrap']['answer']> {
  const own = identities()
  let postponed = 0
  // What it puts back after a power cut has the former heads.
  await log.settle()
  for (const id of ids)
    try {
      await inTurn(id, () => SegmentFile.rewrap(join(folder, id), own, recipients, closing.signal))
    } catch (error) {
      if (isFull(error)) postponed += 1
      // One that was deleted meanwhile, or that no key opens, which the next check of all files finds.
      else if (![undefined, 'ENOENT'].includes(codeOf(error))) throw error
    }
  return { postponed }
}

/** What a process left that ended while it wrote a new head. */
async function finishRewraps(): Promise<void> {
  for (const name of await readdir(folder))
    if (name.startsWith('.')) await rm(join(folder, name), { force: true })
    else if (name.endsWith(headEnding))
      await SegmentFile.finishRewrap(join(folder, name.slice(0, -headEnding.length))).catch(
        (error: unknown) => {
          // The other files must stay readable. The next start tries again.
          if (!isFull(error)) throw error
        },
      )
}

await finishRewraps()
answerCalls<StoreCalls>({
  answers: {
    put,
    create: ({ id, recipients }) => {
      const path = join(uploadFolder, id)
      try {
        files.remember(path, SegmentFile.create(path, recipients))
        return 'created'
      } catch (error) {
        if (isFull(error)) return 'full'
        throw error
      }
    },
    offset: (question) => inTurn(question.id, () => offset(question)),
    append: (question) => inTurn(question.id, () => append(question)),
    finish: (question) => inTurn(question.id, () => finish(question)),
    read: async ({ id, size, start, end }) => {
      try {
        return await files.read(join(folder, id), (file) => file.read(size, start, end))
      } catch {
        return null
      }
    },
    sha256: async ({ id, size }) => {
      try {
        return await files.read(join(folder, id), (file) => file.sha256(size))
      } catch {
        return null
      }
    },
    check: ({ id, ...known }) => check(join(folder, id), known),
    adopt: (question) => inTurn(question.id, () => adopt(question)),
    remove: ({ ids }) => remove(ids),
    list: async () => ({
      files: await filesHere(),
      uploads: [...new Set((await readdir(uploadFolder)).map((name) => name.replace(/\..*/, '')))],
    }),
    largest: (question) => queries.largest(question),
    sums: () => queries.sums(),
    compare: async () => queries.compare(await filesHere()),
    rewrap,
  },
  close: () => {
    closing.abort()
    database.close()
    files.leaveAll()
  },
})
