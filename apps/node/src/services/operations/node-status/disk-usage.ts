import { lstat, opendir, readdir, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { DiskUsage } from '@holdfast/api/contract/node-status'

/** A measurement is reused for 100 times its duration, and at least 10 s, so that an open page adds little disk load. */
const reuseFactor = 100
const reuseMs = 10_000
/** A caller gets the previous result if the measurement takes longer. */
const waitMs = 2000
const blockBytes = 512

function kindOf(name: string): keyof DiskUsage {
  if (/\.db(-wal|-shm|-journal)?$|^etcd$/.test(name)) return 'database'
  if (['files', 'file-log', 'uploads'].includes(name)) return 'files'
  if (name.startsWith('audit')) return 'audit'
  if (name === 'backups') return 'backups'
  return name === 'logs' || name === 'charts.bin' ? 'logs' : 'other'
}

/** Allocated bytes by kind. Only the data folder's own file system counts, so a backup folder on another disk adds nothing. */
export async function measureDiskUsage(
  dataDir: string,
  backupDir: string | null,
  signal?: AbortSignal,
): Promise<DiskUsage> {
  const { dev } = await stat(dataDir)
  const usage: DiskUsage = { database: 0, files: 0, backups: 0, audit: 0, logs: 0, other: 0 }
  const counted = new Set<number>()

  async function add(kind: keyof DiskUsage, path: string): Promise<void> {
    try {
      const entry = await lstat(path)
      if (entry.dev !== dev || counted.has(entry.ino)) return
      if (entry.nlink > 1 || entry.isDirectory()) counted.add(entry.ino)
      usage[kind] += entry.blocks * blockBytes
      if (!entry.isDirectory()) return
      for await (const { name } of await opendir(path)) {
        if (signal?.aborted) return
        await add(kind, join(path, name))
      }
    } catch {
      // The entry was deleted meanwhile, or is not readable, such as lost+found.
    }
  }

  // Backups hard-link attachments, which count as files while a message has them.
  await add('files', join(dataDir, 'files'))
  if (backupDir !== null && resolve(backupDir) !== dataDir) await add('backups', backupDir)
  for (const name of await readdir(dataDir)) await add(kindOf(name), join(dataDir, name))
  return usage
}

/** Measures on demand and caches the result. */
export class DiskUsageCache {
  readonly #measure: () => Promise<DiskUsage>
  #usage: DiskUsage | null = null
  #measuring: Promise<void> | null = null
  #freshUntil = 0

  constructor(measure: () => Promise<DiskUsage>) {
    this.#measure = measure
  }

  async read(): Promise<DiskUsage | null> {
    if (this.#measuring === null && performance.now() >= this.#freshUntil) {
      this.#measuring = this.#renew()
      await Promise.race([this.#measuring, sleep(waitMs, null, { ref: false })])
    }
    return this.#usage
  }

  async #renew(): Promise<void> {
    const began = performance.now()
    this.#usage = await this.#measure().catch(() => null)
    this.#freshUntil = performance.now() + Math.max(reuseMs, (performance.now() - began) * reuseFactor)
    this.#measuring = null
  }
}
