import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, onTestFinished, test } from 'vitest'
import { configSchema } from '../../../config/config.ts'
import { changeProblem } from './change-checks.ts'
import { lockReason } from './locks.ts'

test.each([
  [{ people: 60, connections: 9 }, 620],
  [{ people: 2, connections: 9 }, 110],
  [{ people: 10_000, connections: 0 }, 20_000],
])('with %o, the connection limit is at least %i', async (size, minimum) => {
  const running = configSchema.parse({ dataDir: 'data', maxConnections: 50_000 })
  const problemOf = (maxConnections: number) =>
    changeProblem('maxConnections', {
      running,
      next: { ...running, maxConnections },
      platform: 'program',
      ...size,
    })
  expect(inEnglish((await problemOf(minimum - 1)) ?? '')).toContain('too low for the size')
  expect(await problemOf(minimum)).toBeNull()
})

test('a new HTTPS port must be fixed, free and usable in a browser', async () => {
  const running = configSchema.parse({ dataDir: 'data', host: '127.0.0.1' })
  const problemOf = (port: number) =>
    changeProblem('port', {
      running,
      next: { ...running, port },
      platform: 'program',
      connections: 0,
      people: 0,
    })
  const server = createServer().listen(0, running.host)
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  expect(inEnglish((await problemOf((server.address() as AddressInfo).port)) ?? '')).toContain(
    'already in use on this machine',
  )
  expect(inEnglish((await problemOf(running.raftPort)) ?? '')).toContain('raftPort')
  expect(inEnglish((await problemOf(0)) ?? '')).toContain('lock you out')
  expect(inEnglish((await problemOf(6000)) ?? '')).toContain('Browsers refuse')
  expect(await problemOf(running.port)).toBeNull()
})

test('a port is locked where other nodes, a container or the firewall depend on it', () => {
  const single = { platform: 'package', isMember: false, hasInputs: true, hasEdges: false } as const
  expect(lockReason('port', null, single)).toBeNull()
  expect(inEnglish(lockReason('port', null, { ...single, platform: 'container' }) ?? '')).toContain(
    'port mapping',
  )
  expect(inEnglish(lockReason('port', null, { ...single, hasEdges: true }) ?? '')).toContain('Edge nodes')
  expect(inEnglish(lockReason('raftPort', null, { ...single, isMember: true }) ?? '')).toContain(
    'cluster nodes',
  )
  expect(inEnglish(lockReason('peerPort', null, { ...single, platform: 'appliance' }) ?? '')).toContain(
    'firewall',
  )
})
