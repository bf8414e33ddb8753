import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { createLogger } from '../../../platform/logger.ts'
import { Scanner, type ScannerOptions } from './scanner.ts'

const now = Date.UTC(2026, 11, 21)
const day = 24 * 3600_000

/** Stands for a clamd with signatures of a certain age, or one that fails; malware.integration.test.ts has the real one. */
async function withClamd(
  answer: (socket: Socket) => void,
  work: (scanner: Scanner, alerts: Alerts) => Promise<void>,
  changes: Partial<ScannerOptions> = {},
) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-scanner-'))
  const socketPath = join(folder, 'clamd.ctl')
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => answer(socket)))
  await new Promise<void>((resolve) => server.listen(socketPath, resolve))
  const clock = { now: () => now }
  const alerts = new Alerts(clock as Clock)
  const logger = createLogger({ level: 'silent' })
  const options: ScannerOptions = {
    socketPath,
    uncheckedFiles: () => 'hold',
    alerts,
    clock,
    logger,
    ...changes,
  }
  const scanner = new Scanner(options)
  await work(scanner, alerts)
  await new Promise((resolve) => server.close(resolve))
  rmSync(folder, { recursive: true })
  return { scanner, alerts, options }
}

test('old signatures are an alert, until new ones come', async () => {
  let madeAt = now - 40 * day
  const version = (socket: Socket) =>
    socket.end(`ClamAV 1.4.3/27700/${new Date(madeAt).toString().slice(0, 24)}\0`)
  await withClamd(version, async (scanner, alerts) => {
    await scanner.look()
    expect(alerts.list()).toMatchObject([
      { level: 'warning', message: expect.stringContaining('40 days old') },
    ])
    madeAt = now - day
    await scanner.look()
    expect(alerts.list()).toEqual([])
  })
})

async function* large() {
  for (let part = 0; part < 8; part += 1) yield new Uint8Array(512 * 1024)
}

test('an answer that is lost with its connection is asked for again', async () => {
  let asked = 0
  const cutFirst = (socket: Socket) => {
    asked += 1
    if (asked < 3) socket.destroy()
    else socket.end('INSTREAM size limit exceeded. ERROR\0')
  }
  await withClamd(cutFirst, async (scanner) => {
    expect(await scanner.reasonToHold(large)).toBe('larger than the scanner takes')
  })
})

test('a file at which the scanner fails is never taken for checked', async () => {
  await withClamd(
    (socket) => socket.destroy(),
    async (scanner) => {
      await expect(scanner.reasonToHold(large)).rejects.toMatchObject({ code: 'busy' })
    },
  )
})

test('regression: files wait for a scanner that was stopped, and took its socket along', async () => {
  const { scanner, alerts } = await withClamd(
    (socket) => socket.end('stream: OK\0'),
    async (running) => expect(await running.reasonToHold(large)).toBeNull(),
  )
  await expect(scanner.reasonToHold(large)).rejects.toMatchObject({ code: 'busy' })
  await scanner.look()
  expect(alerts.list()).toMatchObject([
    { level: 'alert', message: expect.stringContaining('files cannot be sent') },
  ])
})

const sendsUnchecked = { uncheckedFiles: () => 'send' as const }
async function* small() {
  yield new Uint8Array(10)
}

test.each([
  "Can't allocate memory ERROR\0",
  "stream: Can't create temporary file ERROR\0",
  'COMMAND READ TIMED OUT\0',
  'UNKNOWN COMMAND\0',
  'stream: size limit exceeded for the disk ERROR\0',
  'stream: OK',
  'stream: OK\0stream: failure ERROR\0',
  '\0',
  'x'.repeat(5000),
])('regression: after the failure %#, the file waits and an alert says so', async (reply) => {
  let next = reply
  const work = async (scanner: Scanner, alerts: Alerts) => {
    await expect(scanner.reasonToHold(small)).rejects.toMatchObject({ code: 'busy' })
    await scanner.look()
    expect(alerts.list()).toMatchObject([
      { level: 'alert', message: expect.stringContaining('files cannot be sent') },
    ])
    next = 'stream: OK\0'
    expect(await scanner.reasonToHold(small)).toBeNull()
  }
  await withClamd((socket) => socket.end(next), work, sendsUnchecked)
})

test.each([
  ['INSTREAM size limit exceeded. ERROR', null],
  ['stream: Heuristics.Limits.Exceeded.MaxFileSize FOUND', null],
  ['stream: Heuristics.Limits.Exceeded.MaxScanTime FOUND', 'Heuristics.Limits.Exceeded.MaxScanTime'],
  ['stream: Heuristics.Limits.Exceeded.MaxRecursion FOUND', 'Heuristics.Limits.Exceeded.MaxRecursion'],
])('only the size limit follows the setting: %s', async (reply, held) => {
  const work = async (scanner: Scanner) => expect(await scanner.reasonToHold(small)).toBe(held)
  await withClamd((socket) => socket.end(`${reply}\0`), work, sendsUnchecked)
})

test('regression: a node that restarts while its scanner is down still waits for it, until scanning is turned off', async () => {
  const stored = new Map<string, unknown>()
  const values = {
    read: (key: string) => (stored.has(key) ? { value: stored.get(key), writtenAt: 0 } : null),
    note: (key: string, value: unknown) => void stored.set(key, value),
    forget: (key: string) => void stored.delete(key),
  }
  const { options } = await withClamd(
    (socket) => socket.end('ClamAV 1.4.3\0'),
    (scanner) => scanner.look(),
    { values },
  )
  const afterRestart = (socketPath: string | null) => {
    const scanner = new Scanner({ ...options, socketPath })
    scanner.start()
    return scanner.reasonToHold(small)
  }
  await expect(afterRestart(options.socketPath)).rejects.toMatchObject({ code: 'busy' })
  expect(await afterRestart(null)).toBeNull()
  expect(await afterRestart(options.socketPath)).toBeNull()
})
