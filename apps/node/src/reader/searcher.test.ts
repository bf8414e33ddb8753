import { readdirSync, readFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createLogger } from '../platform/logger.ts'
import { idOf, TestMachine } from '../state/machine-fixture.ts'
import { Reader } from './reader.ts'
import { Searcher } from './searcher.ts'

function nicenessOf(name: string): number | undefined {
  const thread = readdirSync('/proc/self/task').find(
    (id) => readFileSync(`/proc/self/task/${id}/comm`, 'utf8').trim() === name,
  )
  return thread === undefined ? undefined : getPriority(Number(thread))
}

test('searches run at low priority, and pages in another thread at normal priority', async () => {
  using machine = new TestMachine().setUp().populate()
  const databaseFile = machine.file
  const logger = createLogger({ level: 'silent' })
  const reader = new Reader({ databaseFile }, logger)
  const searcher = new Searcher(
    { databaseFile, searchFile: join(dirname(databaseFile), 'search.db') },
    logger,
  )
  onTestFinished(async () => void (await Promise.all([reader.stop(), searcher.stop()])))

  await reader.askFor('anna', 'page', { channelNo: 1, channelId: idOf('c', 1), from: 1, limit: 1 })
  await searcher.askFor('anna', 'search', { text: 'pump', channels: [], offset: 0, limit: 1 })
  expect(nicenessOf('holdfast-reader')).toBe(getPriority())
  expect(nicenessOf('holdfast-search')).toBeGreaterThanOrEqual(10)
})
