import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { FacilityTime } from '../../../log/facility-time.ts'
import type { Commit } from '../../../log/log.ts'
import { linkToLog, WorkerLog } from '../../../log/worker/worker-log.ts'
import { systemClock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { jobReporter, NodeJobs } from '../../operations/overview/node-jobs.ts'
import { Processes, type ProcessesOptions } from './processes.ts'

/** The process that owns the log, and one that has its discovery. */
async function start() {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-processes-'))
  const { alerts, runner } = startJobs({})
  const nodeJobs = new NodeJobs(runner)
  const onCopy = vi.fn()
  const shared = { version: '1.0.0', logger: createLogger({ level: 'silent' }) }
  const processes = new Processes({
    ...{
      dataDir,
      ...shared,
      others: ['discovery'],
      clock: systemClock,
      alerts,
      nodeJobs,
      onCopy,
    },
    ...({
      log: { index: 7, chain: '' },
      presence: { follow() {}, unfollow() {} },
      typing: { edges: new Map() },
    } as unknown as ProcessesOptions),
  })
  onTestFinished(async () => {
    processes.stop()
    rmSync(dataDir, { recursive: true })
  })
  await processes.start()
  const alertsWithoutWorker = alerts.list()
  const onGone = vi.fn()
  const { signal } = new AbortController()
  const link = () => linkToLog({ dataDir, ...shared, services: ['discovery'], signal })
  const socket = await link()
  const clock = { begin() {}, heard() {} } as unknown as FacilityTime
  return {
    alertsWithoutWorker,
    alerts,
    nodeJobs,
    processes,
    onCopy,
    socket,
    log: new WorkerLog(socket, { clock, logger: createLogger({ level: 'silent' }), onGone }),
    onGone,
    link,
    clock,
  }
}

test('regression: a node whose discovery is a process of its own hears of its copies too', async () => {
  const { processes, onCopy, log, onGone } = await start()
  log.suspect('10.77.0.12', 7443)
  await expect.poll(() => onCopy.mock.calls).toEqual([['10.77.0.12', 7443]])
  // When this node gives way to a copy, the process announces it no longer: it restarts.
  processes.restart('there is a copy')
  await expect.poll(() => onGone.mock.calls.length).toBe(1)
  await expect(log.readIndex()).rejects.toMatchObject({ code: 'shutting-down' })
})

test('regression: a process that takes no commits any more costs a bounded memory, and restarts', async () => {
  const { processes, socket, log, onGone } = await start()
  await log.start()
  socket.pause()
  const text = 'x'.repeat(1024 * 1024)
  const commit: Commit = {
    index: 8,
    at: 0,
    commands: 1,
    effects: [{ e: 'entries', channelNo: 1, head: 1, count: 1, text }],
  }
  for (let sent = 0; sent < 70; sent += 1) processes.eachCommit(commit)
  socket.resume()
  await expect.poll(() => onGone.mock.calls.length).toBe(1)
})

test('regression: who waits for the process that owns the log can be told to stop', async () => {
  const stopping = new AbortController()
  const waits = linkToLog({
    ...{ dataDir: join(tmpdir(), 'holdfast-nowhere'), services: ['discovery'], version: '1.0.0' },
    ...{ logger: createLogger({ level: 'silent' }), signal: stopping.signal },
  })
  stopping.abort()
  await expect(waits).rejects.toThrow()
})

test('regression: nobody waits for a process that has not run for long', async () => {
  let atMs = 0
  const clock = { now: () => atMs, monotonic: () => atMs }
  const processes = new Processes({ clock, others: ['messaging'] } as unknown as ProcessesOptions)
  atMs = 60_000
  let found: string | null | undefined
  void processes.reach('messaging').then((socket) => {
    found = socket
  })
  await nextTurn()
  expect(found).toBeNull()
})

test('regression: nobody waits for a process that was stopped', async () => {
  const { processes, log } = await start()
  log.ready()
  expect(await processes.reach('discovery')).not.toBeNull()
  await log.stop()
  await expect.poll(() => Promise.race([processes.reach('discovery'), nextTurn('waits')])).toBeNull()
})

test('regression: a process that talks nonsense is cut off, and does not end the one with the log', async () => {
  const { processes, socket, link, clock, onGone } = await start()
  socket.send('nonsense')
  const [code] = await once(socket, 'close')
  expect(code).toBe(1006)
  expect(onGone).toHaveBeenCalledOnce()
  new WorkerLog(await link(), { clock, logger: createLogger({ level: 'silent' }), onGone }).ready()
  expect(await processes.reach('discovery')).toContain('discovery')
})

test("the main process shows a worker process's jobs and job alerts while it is connected", async () => {
  const { alerts, nodeJobs, log, socket } = await start()
  const run = () => Promise.reject(new Error('no route'))
  const worker = startJobs({ jobs: [new Job({ name: 'probe', everyMs: 1000, run })] })
  log.tellAlerts(worker.alerts)
  worker.runner.start(jobReporter(log.peers, worker.runner).jobs)
  await worker.clock.advance(61_000)
  await expect.poll(() => alerts.list().map(({ code }) => code)).toContain('job-failing:probe')
  expect(nodeJobs.list()[0]).toMatchObject({ name: 'probe', error: 'no route', worker: 'discovery' })
  socket.close()
  await expect.poll(() => nodeJobs.list()).toEqual([])
  expect(alerts.list().map(({ code }) => code)).toEqual(['services'])
})

test('regression: leaving discovery out of the services raises no alert', async () => {
  expect((await start()).alertsWithoutWorker).toEqual([])
})
