import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, test, vi } from 'vitest'
import { TestLog } from '../../../log/log-fixture.ts'
import type { SessionRecord } from '../../../state/directory.ts'
import { idOf } from '../../../state/machine-fixture.ts'
import { SessionUse } from './session-use.ts'

test("a token's first use without a quorum is recorded afterwards", async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const { directory, proposer, clock, logger } = log
  const token = { id: idOf('t', 1), hash: 'ab', lifeMs: null }
  const program = { id: idOf('p', 9), name: 'ups', displayName: 'UPS', can: ['post' as const], networks: [] }
  await log.control('token.create', { ...program, channels: [], token })
  const use = new SessionUse({ directory, proposer, clock, logger, open: () => [] })
  vi.spyOn(proposer, 'propose').mockRejectedValueOnce(new HoldfastError('no-quorum', 'There is no quorum.'))
  use.used(directory.sessions.get(token.id)!)
  await use.write()
  expect(directory.sessions.get(token.id)?.usedAt).toBeGreaterThan(0)
})

test("regression: a token's last use is current, and costs 1 log entry per period", async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const { directory, proposer, logger } = log
  const token = { id: idOf('t', 1), hash: 'ab', lifeMs: null }
  const program = { id: idOf('p', 9), name: 'ups', displayName: 'UPS', can: ['post' as const], networks: [] }
  await log.control('token.create', { ...program, channels: [], token })
  const session = () => directory.sessions.get(token.id)!
  let now = log.clock.now()
  const use = new SessionUse({
    directory,
    proposer,
    clock: { now: () => now, monotonic: () => 0 },
    logger,
    open: () => [],
  })
  expect(use.lastUse(session())).toBeNull()
  use.used(session())
  await use.write()
  const propose = vi.spyOn(proposer, 'propose')
  for (let minute = 0; minute < 9; minute++) {
    now += 60_000
    use.used(session())
  }
  expect([use.lastUse(session()), propose.mock.calls.length]).toEqual([Math.floor(now), 0])
  await use.write()
  await use.write()
  expect(propose.mock.calls).toMatchObject([['session.used', {}, { ids: [token.id] }]])
})

test('the use of a rested session is recorded at once, before its idle limit can end it', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const { directory, proposer, logger } = log
  const session = {
    id: idOf('s', 9),
    personId: idOf('p', 1),
    deviceId: null,
    userAgent: '',
    createdAt: 0,
    usedAt: 0,
  } as SessionRecord
  let restedMs = 3600_000
  const clock = { now: () => restedMs, monotonic: () => 0 }
  const use = new SessionUse({ directory, proposer, clock, logger, open: () => [] })
  const propose = vi.spyOn(proposer, 'propose')
  use.used(session)
  expect(propose).not.toHaveBeenCalled()
  restedMs = 23 * 3600_000
  use.used(session)
  use.used(session)
  expect(propose.mock.calls).toMatchObject([['session.used', {}, { ids: [session.id] }]])
  await propose.mock.results[0]?.value
})
