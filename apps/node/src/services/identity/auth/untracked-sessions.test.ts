import { openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test } from 'vitest'
import { personId, TestLog } from '../../../log/log-fixture.ts'
import { Retention } from '../../messaging/messages/retention.ts'
import { SessionUse } from './session-use.ts'
import { UntrackedSessions } from './untracked-sessions.ts'

const dayMs = 86_400_000

/** A node with the session `old`, opened 10 days before the migration that added `usedAt`. */
async function updatedNode() {
  const log = await TestLog.start({ isSetUp: true })
  onTestFinished(() => log[Symbol.asyncDispose]())
  const { directory, db, proposer, clock, logger } = log
  const signIn = (id: string) =>
    log.control('session.create', {
      id,
      personId,
      tokenHash: id,
      deviceId: null,
      userAgent: '',
      remote: '',
      expiresAt: clock.now() + 30 * dayMs,
    })
  await signIn('old')
  clock.advance(10 * dayMs)
  const writer = openDatabase(log.databaseFile, { role: 'writer' })
  writer.prepare('UPDATE _prisma_migrations SET finished_at = ?').run(new Date(clock.now()).toISOString())
  writer.close()
  const untracked = new UntrackedSessions({ directory, db })
  const retention = new Retention({ directory, proposer, db, logger })
  return {
    log,
    signIn,
    use: new SessionUse({ directory, proposer, clock, logger, open: () => [], untracked }),
    /** The sessions that a sweep leaves, `days` later. */
    async after(days: number) {
      clock.advance(days * dayMs)
      await log.look()
      await retention.sweep()
      return [...directory.sessions.keys()]
    },
  }
}

test('a session from 0.1.0 survives the update, and its idle timeout counts from then', async () => {
  const { use, after } = await updatedNode()
  expect(await after(0)).toEqual(['old'])
  await use.write()
  expect(await after(6)).toEqual(['old'])
  // A restart does not renew it.
  await use.write()
  expect(await after(2)).toEqual([])
})

test('a session opened after the update gets no extra time', async () => {
  const { use, signIn, after } = await updatedNode()
  await signIn('new')
  await after(6)
  await use.write()
  expect(await after(2)).toEqual(['old'])
})

test('an untracked session still ends after sessionDays', async () => {
  const { after } = await updatedNode()
  expect(await after(19)).toEqual(['old'])
  expect(await after(2)).toEqual([])
})
