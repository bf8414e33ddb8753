/** Maintains the search index, and answers searches and other scans, at low priority. */
import { rmSync } from 'node:fs'
import { workerData } from 'node:worker_threads'
import { databaseLimits, openDatabase } from '@holdfast/db'
import { lowerPriority } from '../platform/background.ts'
import { answerCalls } from '../platform/thread-calls.ts'
import { alarmStatistics } from './alarm-statistics.ts'
import { isDamage, isFull } from './index-faults.ts'
import { indexPauseMs } from './index-pace.ts'
import { MentionReader } from './mentions.ts'
import type { Dirty, SearchCalls, SearchData, StatsAnswer } from './protocol.ts'
import { OutdatedIndexError, SearchIndex } from './search-index.ts'

/** A checkpoint flushes all that the index wrote since the last one, and messages wait for the same disk: 1 MB at a time. */
const checkpointPages = 256

const { databaseFile, searchFile } = workerData as SearchData
const cluster = openDatabase(databaseFile, { role: 'reader' })
let index = openRepaired()
const mentions = new MentionReader(cluster)
const pageCount = cluster
  .prepare('SELECT page_count * page_size FROM pragma_page_count(), pragma_page_size()')
  .pluck()
const entryCount = cluster.prepare('SELECT coalesce(sum(head - floor + 1), 0) FROM channel').pluck()
const fileSums = cluster.prepare(
  'SELECT coalesce(sum(files), 0) AS count, coalesce(sum(bytes), 0) AS bytes FROM file_sum',
)
let stepping = false
let closing = false
let busy = false
let paused = false
/** The channels with new entries since the index was last complete; null: all must be compared. */
let changed: Set<number> | null = null

function openIndex(): SearchIndex {
  const cacheBytes = databaseLimits.readerCacheBytes
  const db = openDatabase(searchFile, { role: 'writer', synchronous: 'NORMAL', checkpointPages, cacheBytes })
  const opened = new SearchIndex(cluster, db)
  try {
    opened.open()
    return opened
  } catch (error) {
    opened.close()
    throw error
  }
}

function openRepaired(): SearchIndex {
  try {
    return openIndex()
  } catch (error) {
    if (!isDamage(error) && !(error instanceof OutdatedIndexError)) throw error
    removeIndex()
    return openIndex()
  }
}

function removeIndex(): void {
  for (const suffix of ['', '-wal', '-shm']) rmSync(`${searchFile}${suffix}`, { force: true })
}

/** Uses the index; a damaged one is deleted and rebuilt, because everything in it comes from cluster.db. */
function withRepair<T>(use: () => T): T {
  try {
    return use()
  } catch (error) {
    if (!isDamage(error)) throw error
    index.close()
    removeIndex()
    index = openIndex()
    changed = null
    stepSoon()
    return use()
  }
}

/** One chunk at a time, so that questions are answered in between. */
function stepSoon(afterMs = 0): void {
  if (stepping || closing) return
  stepping = true
  if (afterMs > 0) setTimeout(stepNow, afterMs).unref()
  else setImmediate(stepNow)
}

function step(): void {
  if (closing || paused) return
  const startedAt = performance.now()
  if (busy && indexPauseMs(index.lag(), 0) === null) return
  if (!withRepair(() => index.step(changed))) {
    changed = new Set()
    return
  }
  stepSoon(busy ? (indexPauseMs(index.lag(), performance.now() - startedAt) ?? 0) : 0)
}

function stepNow(): void {
  stepping = false
  try {
    step()
  } catch (error) {
    // Searches go on without the newest entries in the index; what it lacks is shown as its lag.
    if (!isFull(error)) throw error
  }
}

lowerPriority()
answerCalls<SearchCalls>({
  answers: {
    search: (question) => {
      const startedAt = performance.now()
      return { ...withRepair(() => index.search(question)), ms: performance.now() - startedAt }
    },
    mentions: (question) => mentions.newest(question),
    alarmStatistics: (question) => {
      const startedAt = performance.now()
      return { statistics: alarmStatistics(cluster, question), ms: performance.now() - startedAt }
    },
    stats: () => ({
      messages: entryCount.get() as number,
      files: fileSums.get() as StatsAnswer['files'],
      databaseBytes: pageCount.get() as number,
      searchLag: index.lag(),
    }),
    maintainIndex: () => {
      changed = null
      if (!stepping) step()
      return null
    },
    pauseIndex: (wanted) => {
      paused = wanted
      changed = null
      stepSoon()
      return null
    },
  },
  onTold: (message) => {
    const dirty = message as Dirty
    busy = dirty.busy
    if (dirty.channels === null) changed = null
    else for (const no of dirty.channels) changed?.add(no)
    stepSoon()
  },
  close: () => {
    closing = true
    index.close()
    cluster.close()
  },
})
stepSoon()
