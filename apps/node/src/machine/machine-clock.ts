/**
 * The machine's clock: whether a time server keeps it, and how it is set. The daemon may not set it; it writes a request that
 * root's program takes up, as for updates.
 */

import { existsSync, readFileSync, rmSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { readTime } from '@holdfast/api/contract/date-text'
import { type TimeView, timeInput } from '@holdfast/api/contract/time'
import { atomicWriteFile } from '../platform/files.ts'
import type { AppliancePaths } from './paths.ts'
import type { RunTool } from './tools.ts'

const readableFile = 0o644
const programTimeoutMs = 5000
/** systemd-timesyncd asks its server every 34 minutes at the latest. */
const longestSilenceMs = 2 * 3600_000

/** Where the programs that follow a time server say how they are. */
export const timeServerPaths = { timesyncd: '/run/systemd/timesync', chrony: '/run/chrony' }

/** Whether a time server keeps this machine's clock. */
export async function timeServerState(
  run: RunTool,
  nowMs: number,
  paths = timeServerPaths,
): Promise<TimeView['timeServer']> {
  if (existsSync(paths.timesyncd)) {
    // Touched at each answer of the server.
    const answered = statSync(`${paths.timesyncd}/synchronized`, { throwIfNoEntry: false })?.mtimeMs
    if (answered !== undefined)
      return Math.abs(nowMs - answered) < longestSilenceMs ? 'reached' : 'not-reached'
  }
  if (existsSync(paths.chrony)) {
    // Values with commas between them; the last one says whether the clock follows a server.
    const values = await run('chronyc', ['-c', 'tracking'], { timeoutMs: programTimeoutMs }).catch(() => '')
    return /,Normal\s*$/.test(values) ? 'reached' : 'not-reached'
  }
  return existsSync(paths.timesyncd) ? 'not-reached' : 'none'
}

/** Sets the clock, and the one that runs while the machine is off; called by root. */
export async function setMachineClock(atMs: number, run: RunTool): Promise<void> {
  await run('date', ['--utc', '--set', `@${(atMs / 1000).toFixed(3)}`])
  await run('busybox', ['hwclock', '--systohc', '--utc'])
}

/** Sets the clock for somebody at the machine; the node takes it for confirmed. */
export async function setClockAtMachine(paths: AppliancePaths, atMs: number, run: RunTool): Promise<void> {
  await setMachineClock(atMs, run)
  await atomicWriteFile(paths.clockSet, `${JSON.stringify({ at: atMs })}\n`, readableFile)
}

/** What somebody at the machine set the clock to; null: nobody did since it started. */
export function clockSetAtMachine(paths: AppliancePaths): number | null {
  try {
    return timeInput.parse(JSON.parse(readFileSync(paths.clockSet, 'utf8'))).at
  } catch {
    return null
  }
}

/** A date with a time of day, by default in UTC; null: the text is not one, or is ambiguous, because the console shows no warning. */
export function typedTime(text: string): number | null {
  const reading = readTime(text, 'UTC')
  if (reading === null || reading.date !== undefined || reading.warning !== undefined) return null
  return timeInput.safeParse({ at: reading.at }).data?.at ?? null
}

/** Called by the daemon. */
export async function requestClock(paths: AppliancePaths, atMs: number): Promise<void> {
  await atomicWriteFile(paths.clockRequest, `${JSON.stringify({ at: atMs })}\n`)
}

/** Called by root when the daemon has asked. */
export async function serveClockRequest(paths: AppliancePaths, run: RunTool): Promise<void> {
  try {
    const { at } = timeInput.parse(JSON.parse(await readFile(paths.clockRequest, 'utf8')))
    // The time that has passed since it was asked.
    const waitedMs = Math.max(0, Date.now() - statSync(paths.clockRequest).mtimeMs)
    await setMachineClock(at + waitedMs, run)
  } finally {
    rmSync(paths.clockRequest, { force: true })
  }
}
