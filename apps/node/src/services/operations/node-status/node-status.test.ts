import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type ChartRange, chartMetrics, chartRanges } from '@holdfast/api/contract/node-status'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { type ChartSample, ChartStore, chartFileBytes } from './chart-store.ts'
import { readErrorCounters } from './disk-health.ts'
import { measureDiskUsage } from './disk-usage.ts'

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-status-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

function write(path: string, content: string | Buffer): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), content)
}

describe('chart storage', () => {
  const start = Date.UTC(2030, 0, 1)
  const dayMs = 86_400_000
  const file = () => join(folder, 'charts.bin')
  const sample = (at: number, value: number) =>
    ({ ...Object.fromEntries(chartMetrics.map((name) => [name, value])), ackP50Ms: null, at }) as ChartSample
  const cpu = (store: ChartStore, range: ChartRange, at: number) => store.read(range, at).series.cpuPercent
  async function load(): Promise<ChartStore> {
    const store = new ChartStore(file())
    await store.load()
    return store
  }

  test('averages each interval, shows downtime as a gap, and continues after a restart', async () => {
    const first = await load()
    first.add(sample(start, 10))
    await first.save()
    first.add(sample(start + 1000, 20))
    await first.save()
    const second = await load()
    second.add(sample(start + 30_000, 60))
    expect(cpu(second, 'hour', start + 30_000).slice(-5)).toEqual([null, 15, null, null, 60])
    expect(second.read('year', start)).toMatchObject({ from: start - 365 * dayMs, stepMs: dayMs })
    expect(cpu(second, 'year', start).at(-1)).toBe(30)
    expect(new Set(second.read('day', start).series.ackP50Ms)).toEqual(new Set([null]))
  })

  test('keeps its size over years, and never shows an earlier lap of the ring', async () => {
    const store = await load()
    for (let day = 0; day < 800; day++) store.add(sample(start + day * dayMs, day))
    await store.save()
    expect(statSync(file()).size).toBe(180 * 1024)
    expect(cpu(store, 'year', start + 799 * dayMs)).toEqual(
      Array.from({ length: 366 }, (_, day) => 434 + day),
    )
    for (const range of chartRanges)
      expect(new Set(cpu(store, range, start + 2000 * dayMs))).toEqual(new Set([null]))
  })

  test('keeps the history when the clock jumps and returns', async () => {
    const store = await load()
    for (const day of [0, 1, 2]) store.add(sample(start + day * dayMs, day))
    for (const wrong of [Date.UTC(2099, 5, 1), 0, -dayMs]) store.add(sample(wrong, 99))
    expect(cpu(store, 'year', start + 2 * dayMs).filter((value) => value !== null)).toEqual([0, 1, 2])
  })

  test('loses only a damaged record, and repairs a truncated file', async () => {
    const store = await load()
    for (const day of [0, 1, 2]) store.add(sample(start + day * dayMs, 100 + day))
    await store.save()
    const content = readFileSync(file())
    const sum = Buffer.alloc(8)
    sum.writeDoubleLE(101)
    writeFileSync(file(), content.fill(0xff, content.lastIndexOf(sum), content.lastIndexOf(sum) + 1))
    expect(cpu(await load(), 'year', start + 2 * dayMs).slice(-3)).toEqual([100, null, 102])
    truncateSync(file(), 1000)
    await (await load()).save()
    expect(statSync(file()).size).toBe(chartFileBytes)
  })
})

test('disk use is counted by kind, and an attachment linked into a backup counts once', async () => {
  const sizes = { 'cluster.db': 1, 'cluster.db-wal': 1, 'files/a': 3, 'saved/b.hfbackup': 4, 'logs/c': 1 }
  for (const [path, size] of Object.entries(sizes)) write(path, Buffer.alloc(size * 2 ** 20, 1))
  linkSync(join(folder, 'files/a'), join(folder, 'saved/a'))
  const usage = Object.entries(await measureDiskUsage(folder, join(folder, 'saved')))
  const mebibytes = Object.fromEntries(usage.map(([kind, bytes]) => [kind, Math.round(bytes / 2 ** 20)]))
  expect(mebibytes).toEqual({ database: 2, files: 3, backups: 4, logs: 1, audit: 0, other: 0 })
})

test('error counters are found through partitions and device-mapper', async () => {
  write('devices/sda/device/ioerr_cnt', '0x1a\n')
  write('devices/sda/sda3/partition', '3\n')
  write('fs/ext4/dm-0/errors_count', '2\n')
  for (const path of ['dev/block', 'devices/dm-0/slaves']) mkdirSync(join(folder, path), { recursive: true })
  symlinkSync('../../devices/dm-0', join(folder, 'dev/block/254:0'))
  symlinkSync('../../sda/sda3', join(folder, 'devices/dm-0/slaves/sda3'))
  expect(await readErrorCounters(folder, 254 << 8)).toEqual({
    device: 'dm-0',
    ioErrors: 26,
    fileSystemErrors: 2,
  })
  expect(await readErrorCounters(folder, 42)).toEqual({
    device: null,
    ioErrors: null,
    fileSystemErrors: null,
  })
})
