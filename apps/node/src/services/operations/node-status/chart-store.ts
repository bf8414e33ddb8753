/**
 * Round-robin storage for the charts, in memory and in a file of the same fixed size.
 *
 * Each range is a ring of records, one per interval. A record holds its interval's number (time divided by the step), a sum and
 * a count for each metric, and a CRC-32. There is no head pointer: a record counts only if its checksum and its number match.
 * Downtime and damaged records therefore read as gaps, and a wrong clock costs only the records written while it was wrong.
 */
import { constants } from 'node:fs'
import { open } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import {
  type ChartMetric,
  type ChartRange,
  type ChartsView,
  chartMetrics,
  chartRanges,
} from '@holdfast/api/contract/node-status'

const rings: Record<ChartRange, { stepMs: number; records: number }> = {
  // Twice the sampling interval, so that timer drift leaves no interval empty.
  live: { stepMs: 2000, records: 150 },
  hour: { stepMs: 10_000, records: 360 },
  day: { stepMs: 300_000, records: 288 },
  month: { stepMs: 7_200_000, records: 372 },
  year: { stepMs: 86_400_000, records: 366 },
}
const numberBytes = 8
const metricBytes = 12
const checkedBytes = numberBytes + chartMetrics.length * metricBytes
const recordBytes = checkedBytes + 4

const recordsOf = (ranges: readonly ChartRange[]): number =>
  ranges.reduce((sum, range) => sum + rings[range].records, 0)
export const chartFileBytes = recordsOf(chartRanges) * recordBytes

export type ChartSample = Record<ChartMetric, number | null> & { at: number }

export class ChartStore {
  readonly #path: string
  readonly #content = Buffer.alloc(chartFileBytes)
  /** Offsets of the records that changed since the last save. */
  readonly #changed = new Set<number>()

  constructor(path: string) {
    this.#path = path
  }

  /** A missing or unreadable file leaves the charts empty. */
  async load(): Promise<void> {
    try {
      await using file = await open(this.#path)
      await file.read(this.#content, 0, chartFileBytes, 0)
    } catch {
      this.#content.fill(0)
    }
  }

  add(sample: ChartSample): void {
    for (const range of chartRanges) {
      const interval = Math.floor(sample.at / rings[range].stepMs)
      const offset = offsetOf(range, interval)
      const record = this.#content.subarray(offset, offset + recordBytes)
      if (!holds(record, interval)) record.fill(0).writeDoubleLE(interval)
      for (const [index, metric] of chartMetrics.entries()) {
        const value = sample[metric]
        if (value === null || !Number.isFinite(value)) continue
        const at = numberBytes + index * metricBytes
        record.writeDoubleLE(record.readDoubleLE(at) + value, at)
        record.writeUInt32LE(record.readUInt32LE(at + 8) + 1, at + 8)
      }
      record.writeUInt32LE(checksum(record), checkedBytes)
      this.#changed.add(offset)
    }
  }

  /** The range whose last interval contains `untilMs`. */
  read(range: ChartRange, untilMs: number): ChartsView {
    const { stepMs, records } = rings[range]
    const first = Math.floor(untilMs / stepMs) - records + 1
    const found = Array.from({ length: records }, (_, index) => {
      const offset = offsetOf(range, first + index)
      const record = this.#content.subarray(offset, offset + recordBytes)
      return holds(record, first + index) ? record : null
    })
    const series = chartMetrics.map((metric, index) => [metric, found.map((record) => mean(record, index))])
    return { from: first * stepMs, stepMs, series: Object.fromEntries(series) }
  }

  /**
   * Writes the changed records in place, which needs no free space.
   * @returns the duration of the flush in ms
   * @throws the system's error; the next save repeats the records
   */
  async save(): Promise<number> {
    const changed = [...this.#changed]
    this.#changed.clear()
    try {
      await using file = await open(this.#path, constants.O_RDWR | constants.O_CREAT, 0o600)
      // Copies are written, because samples keep arriving meanwhile.
      if ((await file.stat()).size !== chartFileBytes) {
        await file.truncate(0)
        await file.writeFile(Buffer.from(this.#content))
      } else
        for (const offset of changed)
          await file.write(Buffer.copyBytesFrom(this.#content, offset, recordBytes), 0, recordBytes, offset)
      const began = performance.now()
      await file.datasync()
      return performance.now() - began
    } catch (error) {
      for (const offset of changed) this.#changed.add(offset)
      throw error
    }
  }
}

function offsetOf(range: ChartRange, interval: number): number {
  const { records } = rings[range]
  const before = recordsOf(chartRanges.slice(0, chartRanges.indexOf(range)))
  // The interval is negative when the clock is near 1970.
  return (before + (((interval % records) + records) % records)) * recordBytes
}

const checksum = (record: Buffer): number => crc32(record.subarray(0, checkedBytes))

const holds = (record: Buffer, interval: number): boolean =>
  record.readDoubleLE(0) === interval && record.readUInt32LE(checkedBytes) === checksum(record)

/** Rounded to 4 digits, which keeps the answer short on a slow link. */
function mean(record: Buffer | null, metricIndex: number): number | null {
  const at = numberBytes + metricIndex * metricBytes
  const count = record?.readUInt32LE(at + 8) ?? 0
  return record === null || count === 0 ? null : Number((record.readDoubleLE(at) / count).toPrecision(4))
}
