import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, onTestFinished, test } from 'vitest'
import { configSchema } from '../../../config/config.ts'
import { changeProblem, hostProblem } from './change-checks.ts'
import { lockReason } from './locks.ts'

const card = (cidr: string) => ({
  cidr,
  address: cidr.split('/')[0] ?? '',
  internal: cidr.startsWith('127.'),
})
const oneCard = ['127.0.0.1/8', '10.0.1.2/24'].map(card)
const twoCards = [...oneCard, card('10.0.2.2/24')]

test.each([
  ['::', null, twoCards],
  ['0.0.0.0', '10.9.9.9', twoCards],
  ['10.0.1.2', '10.0.1.50', twoCards],
  ['10.0.1.2', '10.9.9.9', oneCard],
  ['127.0.0.1', '127.0.0.1', twoCards],
])('host %s is accepted from %s', (host, client, cards) => {
  expect(hostProblem(host, client, cards)).toBeNull()
})

test.each([
  ['127.0.0.1', '10.0.1.50', 'lock you out'],
  ['10.0.2.2', '10.0.1.50', 'lock you out'],
  ['10.0.1.2', '127.0.0.1', 'lock you out'],
  ['10.0.1.2', null, 'lock you out'],
  ['0.0.0.0', 'fd00::5', 'lock you out'],
  ['10.0.3.2', '10.0.1.50', 'does not have the address'],
  ['node.example', '10.0.1.50', 'must be an IP address'],
])('host %s is rejected from %s', (host, client, problem) => {
  expect(inEnglish(hostProblem(host, client, twoCards) ?? '')).toContain(problem)
})

test('a new HTTPS port must be fixed, free and usable in a browser', async () => {
  const running = configSchema.parse({ dataDir: 'data', host: '127.0.0.1' })
  const problemOf = (port: number) =>
    changeProblem('port', {
      running,
      next: { ...running, port },
      platform: 'program',
      connections: 0,
      client: null,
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
