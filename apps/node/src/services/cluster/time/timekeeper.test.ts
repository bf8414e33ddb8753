import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Caller } from '@holdfast/api/contract/calls'
import { migrate, nodeMigrations, openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import type { DataFolder } from '../../../data/data-folder.ts'
import { NodeValues } from '../../../data/node-values.ts'
import { channelId, personId, TestLog } from '../../../log/log-fixture.ts'
import { setClockAtMachine } from '../../../machine/machine-clock.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { Retention } from '../../messaging/messages/retention.ts'
import { clockAlert } from './clock-alert.ts'
import { Timekeeper } from './timekeeper.ts'

const dayMs = 86_400_000
const years = 14 * 365 * dayMs
const caller = { personId, name: 'anna', remote: '' } as Caller

/** A node that is alone, with a channel that keeps messages for 30 days. */
async function node() {
  const log = await TestLog.start({ isSetUp: true })
  await log.populate(30)
  const root = dirname(log.databaseFile)
  const nodeDb = openDatabase(join(root, 'node.db'), { role: 'writer' })
  migrate(nodeDb, nodeMigrations)
  for (const folder of ['run', 'var/lib/holdfast']) mkdirSync(join(root, folder), { recursive: true })
  const { directory, proposer, clock: machineClock, time: clock, logger, db } = log
  const alerts = new Alerts(machineClock)
  const paths = appliancePaths(root)
  const folder = { identity: { nodeId: 'n1' } } as DataFolder
  const values = new NodeValues(nodeDb, machineClock)
  const keeper = new Timekeeper(
    { folder, values, directory, proposer, clock, machineClock, alerts, logger },
    { paths, run: async () => '' },
  )
  const retention = new Retention({ directory, proposer, db, logger })
  log.log.onCommit(({ effects }) => {
    for (const effect of effects) if (effect.e === 'changed') directory.refresh(effect.kind, effect.id)
    const settings = effects.flatMap((each) =>
      each.e === 'changed' && each.kind === 'setting' ? [each.id] : [],
    )
    keeper.committed.setting?.(settings)
  })
  return {
    log,
    keeper,
    alerts,
    paths,
    /** Seconds pass, with what the timers do in them. */
    async pass(seconds: number) {
      for (let passed = 0; passed < seconds; passed += 5) {
        log.clock.advance(5000)
        await keeper.look()
      }
      await retention.sweep()
    },
    dates: () => log.db.prepare('SELECT at FROM message ORDER BY key').pluck().all() as number[],
    async [Symbol.asyncDispose]() {
      nodeDb.close()
      await log[Symbol.asyncDispose]()
    },
  }
}

test('regression: a clock that is 14 years ahead for 75 seconds deletes nothing and dates nothing', async () => {
  await using it = await node()
  const { log } = it
  await it.pass(60)
  for (let n = 0; n < 50; n++) await log.send(1, 1, `m${n}`)
  log.clock.set(years)
  await it.pass(75)
  expect(it.alerts.list().map(({ code }) => code)).toEqual(['clock'])
  await log.send(1, 1, 'while it was ahead')
  log.clock.set(0)
  await it.pass(60)
  expect(it.alerts.list()).toEqual([])
  expect(log.directory.channels.get(channelId)).toMatchObject({ floor: 1 })
  expect(it.dates()).toHaveLength(51)
  expect(Math.max(...it.dates())).toBeLessThan(log.clock.now())
})

test('a person confirms the clock, in the browser and at the machine, and says nothing that it does not show', async () => {
  await using it = await node()
  const { log, keeper, paths } = it
  log.clock.set(3 * dayMs)
  await it.pass(10)
  const at = log.clock.now()
  await expect(keeper.confirm({ at: at - dayMs }, caller)).rejects.toMatchObject({ code: 'conflict' })
  expect(await keeper.confirm({ at }, caller)).toMatchObject({ facility: at, certain: at })
  log.clock.set(9 * dayMs)
  await it.pass(10)
  expect((await keeper.read()).facility).toBeLessThan(log.clock.now() - 5 * dayMs)
  await setClockAtMachine(paths, log.clock.now(), async () => '')
  await keeper.look()
  expect((await keeper.read()).facility).toBe(log.clock.now())
  const events = log.db.prepare("SELECT actor FROM audit_event WHERE action = 'time.confirmed'").pluck()
  expect(events.all()).toEqual([personId, 'system'])
})

test('a clock is set by the node only where it can be', async () => {
  await using it = await node()
  const at = it.log.clock.now()
  expect(await it.keeper.read()).toMatchObject({ canSet: false, timeServer: 'none' })
  await expect(it.keeper.set({ at }, caller)).rejects.toThrow('This node cannot set the clock.')
})

test('regression: a clock that went on by months while the machine was off is doubted, with or without retention', () => {
  const now = 1_800_000_000_000
  const off = (days: number, keepsSome: boolean) =>
    clockAlert({ facility: now, clocks: now, own: now, certain: now - days * dayMs, keepsSome })?.level ??
    null
  expect([off(3, false), off(3, true)]).toEqual([null, 'info'])
  expect([off(200, false), off(200, true)]).toEqual(['warning', 'warning'])
})
