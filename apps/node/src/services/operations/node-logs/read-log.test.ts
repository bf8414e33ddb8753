import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type LogPage, logLineText, logQuery } from '@holdfast/api/contract/node-logs'
import { expect, onTestFinished, test } from 'vitest'
import { LogFiles, logFile, logFileLimits, logsFolder } from '../../../platform/log-files.ts'
import { createLogger } from '../../../platform/logger.ts'
import { readLog } from './read-log.ts'

function newFolder(): string {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-logs-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  return dataDir
}

async function start(dataDir: string, limits: Partial<typeof logFileLimits> = {}) {
  const files = new LogFiles({ ...logFileLimits, ...limits })
  await files.open(dataDir)
  const logger = createLogger({ level: 'debug', destination: { write: () => {} }, copy: files })
  const folder = logsFolder(dataDir)
  const read = async (query: object = {}): Promise<LogPage> => {
    await files.flush()
    return await readLog(folder, logQuery.parse(query))
  }
  return { files, logger, folder, read }
}

const messages = ({ lines }: LogPage): string[] => lines.map(({ message }) => message)

test('cursors yield each line once across rotation, and only the newest files are kept', async () => {
  const { logger, folder, read } = await start(newFolder(), { fileBytes: 300, files: 3 })
  const written = Array.from({ length: 40 }, (_, number) => `line ${number} ü`)
  const followed: string[] = []
  let after = (await read()).newer
  for (const message of written) {
    logger.info(message)
    const page = await read({ after })
    followed.push(...messages(page))
    after = page.newer
  }
  expect(followed).toEqual(written)
  const stats = readdirSync(folder).map((name) => statSync(join(folder, name)))
  expect(stats.map(({ size, mode }) => [size <= 300, mode & 0o777])).toEqual(Array(3).fill([true, 0o600]))

  const paged: string[] = []
  for (let before: number | null | undefined; before !== null;) {
    const page = await read({ before, limit: 3 })
    paged.unshift(...messages(page))
    before = page.older
  }
  expect(paged).toEqual(written.slice(-12))
  expect(messages(await read({ after: 0, limit: 2 }))).toEqual(paged.slice(0, 2))
  expect(messages(await read({ after: Number.MAX_SAFE_INTEGER }))).toEqual(paged)
})

test('the filter matches levels, messages and fields, and secrets are redacted', async () => {
  const { logger, read } = await start(newFolder())
  logger.debug('detail')
  logger.warn({ code: 'disk-full', password: 'hunter2' }, 'refused\nFORGED line')
  logger.error({ err: new Error('Broken "pipe"') }, 'failed')
  expect(messages(await read({ level: 'error' }))).toEqual(['failed'])
  expect(messages(await read({ search: 'broken "PIPE"' }))).toEqual(['failed'])
  const { lines } = await read({ search: 'code=disk-full' })
  expect(lines.map(logLineText)).toEqual([
    expect.stringMatching(/^\S+ WARN {2}refused.+ code=disk-full password=\[redacted\]$/),
  ])
})

test('a restart continues after a torn line, and lines queued at exit are kept', async () => {
  const dataDir = newFolder()
  const first = await start(dataDir)
  first.logger.info('before')
  first.files.flushAtExit()
  appendFileSync(logFile(first.folder, 1), '{"level":"info","ti\0\0')
  const second = await start(dataDir)
  second.logger.info('after')
  expect(messages(await second.read())).toEqual(['before', 'after'])
})

test('lines wait while the folder is unwritable, and the excess is counted', async () => {
  const dataDir = newFolder()
  writeFileSync(logsFolder(dataDir), '')
  const { logger, read } = await start(dataDir, { queueBytes: 150 })
  for (const message of ['a', 'b', 'c', 'd', 'e']) logger.info(message)
  expect(messages(await read())).toEqual([])
  rmSync(logsFolder(dataDir))
  expect((await read()).lines).toMatchObject([{ message: 'a' }, { message: 'b' }, { fields: { lines: 3 } }])
})

test('long lines are truncated, and a page stays below 256 KB', async () => {
  const { logger, read } = await start(newFolder())
  for (let count = 0; count < 30; count++) logger.info('x'.repeat(15_000))
  logger.info({ detail: 'x'.repeat(100_000) }, 'huge')
  const page = await read({ limit: 1000 })
  expect(page).toMatchObject({ isFull: true, older: expect.any(Number) })
  expect(page.lines.at(-1)).toMatchObject({ message: 'huge', fields: { truncated: expect.any(String) } })
  expect(JSON.stringify(page).length).toBeLessThan(256 * 1024)
})
