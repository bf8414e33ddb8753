import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import {
  clockSetAtMachine,
  requestClock,
  serveClockRequest,
  setClockAtMachine,
  timeServerState,
  typedTime,
} from './machine-clock.ts'
import { appliancePaths } from './paths.ts'

let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'holdfast-clock-'))
  for (const folder of ['var/lib/holdfast', 'run']) mkdirSync(join(root, folder), { recursive: true })
})
afterEach(() => rmSync(root, { recursive: true, force: true }))

const at = Date.UTC(2026, 11, 18, 17, 5)

test('root sets the clock to what the daemon asks for, and to nothing else', async () => {
  const paths = appliancePaths(root)
  const ran: string[][] = []
  const run = async (program: string, args: readonly string[]) => {
    ran.push([program, ...args])
    return ''
  }
  await requestClock(paths, at)
  await serveClockRequest(paths, run)
  expect(ran.map(([program]) => program)).toEqual(['date', 'busybox'])
  expect(Number(ran[0]?.at(-1)?.slice(1)) * 1000 - at).toBeLessThan(60_000)
  expect(existsSync(paths.clockRequest)).toBe(false)
  for (const text of ['{"at":"; reboot"}', '{"at":1}', 'no JSON']) {
    writeFileSync(paths.clockRequest, text)
    await expect(serveClockRequest(paths, run)).rejects.toThrow()
    expect(existsSync(paths.clockRequest)).toBe(false)
  }
  expect(ran).toHaveLength(2)
  expect(clockSetAtMachine(paths)).toBeNull()
  await setClockAtMachine(paths, at, run)
  expect(clockSetAtMachine(paths)).toBe(at)
})

test.each([
  ['2026-12-18 17:05', at],
  ['2026-12-18T17:05:30', at + 30_000],
  ['1999-01-01 00:00', null],
  ['2026-13-18 17:05', null],
  ['17:05', null],
  ['', null],
  ['2027-07-01 08:00 BST', null],
])('"%s" is typed for %s', (text, expected) => expect(typedTime(text)).toBe(expected))

test('a time server keeps the clock while it answers', async () => {
  const [timesyncd, chrony] = [join(root, 'timesync'), join(root, 'chrony')]
  const state = (tracking = '') => timeServerState(async () => tracking, at, { timesyncd, chrony })
  expect(await state()).toBe('none')
  mkdirSync(chrony)
  expect(await state('A9FE,10.0.0.2,3,1797612876.1,0.00001,Normal\n')).toBe('reached')
  expect(await state('00000000,,0,0.0,0.0,Not synchronised\n')).toBe('not-reached')
  rmSync(chrony, { recursive: true })
  mkdirSync(timesyncd)
  expect(await state()).toBe('not-reached')
  const answered = join(timesyncd, 'synchronized')
  writeFileSync(answered, '')
  utimesSync(answered, at / 1000, at / 1000)
  expect(await state()).toBe('reached')
  utimesSync(answered, at / 1000 - 86_400, at / 1000 - 86_400)
  expect(await state()).toBe('not-reached')
})
