import { open } from 'node:fs/promises'
import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  type LogLine,
  type LogLineLevel,
  type LogPage,
  type LogQuery,
  logFieldsText,
  logLineLevels,
} from '@holdfast/api/contract/node-logs'
import { logFile, logFileLimits, logFileNumbers } from '../../../platform/log-files.ts'

/** A position is a file's number times this, plus a byte offset. It exceeds the size of any log file. */
const fileSpan = 2 ** 22
/** With the JSON around the lines, a page stays below the 256 KB that a call between nodes may return. */
const pageBytes = 160 * 1024
/** Lines parsed before other work gets a turn. */
const sliceLines = 500
const lineEnd = 0x0a

/** A line of a file, between 2 positions. */
interface Span {
  start: number
  end: number
  bytes: Buffer
}

/** Reads a page forwards from `after`, or backwards from `before` or the end. */
export async function readLog(folder: string, query: LogQuery): Promise<LogPage> {
  const numbers = await logFileNumbers(folder)
  const { after, before = Number.POSITIVE_INFINITY } = query
  const isForward = after !== undefined
  // A cursor beyond the newest file dates from before the folder was emptied.
  const from = isForward && after < ((numbers.at(-1) ?? 0) + 1) * fileSpan ? after : 0
  const files = numbers.filter((number) => (number + 1) * fileSpan > from && number * fileSpan < before)
  const matches = matcher(query)
  const page: LogPage = { lines: [], older: null, newer: from, isFull: false }
  let bytes = 0
  let scanned = 0
  for (const number of isForward ? files : files.toReversed()) {
    const spans = await readSpans(folder, number, from, before)
    for (const span of isForward ? spans : spans.reverse()) {
      if (++scanned % sliceLines === 0) await nextTurn()
      page.newer = Math.max(page.newer, span.end)
      const line = parseLine(span)
      if (line === null || !matches(line)) continue
      page.lines.push(line)
      bytes += span.bytes.length
      page.isFull = page.lines.length === query.limit || bytes >= pageBytes
      if (page.isFull) break
    }
    if (page.isFull) break
  }
  if (isForward) return page
  page.lines.reverse()
  return { ...page, older: page.isFull ? (page.lines[0]?.position ?? null) : null }
}

/** The complete lines of one file between 2 positions. A line that is still being written is left for the next call. */
async function readSpans(folder: string, number: number, from: number, before: number): Promise<Span[]> {
  await using file = await open(logFile(folder, number)).catch((error: NodeJS.ErrnoException) => {
    // Rotation may have removed it since it was listed.
    if (error.code === 'ENOENT') return null
    throw error
  })
  if (file === null) return []
  const base = number * fileSpan
  const first = Math.max(from, base)
  const last = Math.min(before, base + Math.min((await file.stat()).size, fileSpan - 1))
  if (last <= first) return []
  const { buffer, bytesRead } = await file.read(Buffer.alloc(last - first), 0, last - first, first - base)
  const content = buffer.subarray(0, bytesRead)
  const spans: Span[] = []
  for (let start = 0, end = content.indexOf(lineEnd); end >= 0; end = content.indexOf(lineEnd, start)) {
    spans.push({ start: first + start, end: first + end + 1, bytes: content.subarray(start, end) })
    start = end + 1
  }
  return spans
}

/** Null for a damaged line. */
function parseLine({ start, bytes }: Span): LogLine | null {
  if (bytes.length === 0 || bytes.length > logFileLimits.lineBytes) return null
  try {
    const { level, time, msg = '', ...fields } = JSON.parse(bytes.toString()) as Record<string, unknown>
    const at = Date.parse(String(time))
    if (Number.isNaN(at) || !logLineLevels.includes(level as LogLineLevel)) return null
    return { position: start, at, level: level as LogLineLevel, message: String(msg), fields }
  } catch {
    return null
  }
}

function matcher({ level = 'trace', search = '' }: LogQuery): (line: LogLine) => boolean {
  const levels = logLineLevels.slice(logLineLevels.indexOf(level))
  const wanted = search.trim().toLowerCase()
  return (line) =>
    levels.includes(line.level) &&
    (wanted === '' || `${line.message}${logFieldsText(line)}`.toLowerCase().includes(wanted))
}
