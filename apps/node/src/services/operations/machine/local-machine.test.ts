import { writeFileSync } from 'node:fs'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type MachineRequest, reportStatus } from '../../../machine/machine-request.ts'
import { NetworkMachine, staticCard } from '../../../machine/network/network-fixture.ts'
import { setCards } from '../../../machine/network/saved-network.ts'
import { serveMachineRequest } from '../../../machine/serve-machine-request.ts'
import { LocalMachine } from './local-machine.ts'

let machine: NetworkMachine
let local: LocalMachine
let clusterAddress: string | null
beforeEach(() => {
  machine = new NetworkMachine()
  clusterAddress = null
  local = new LocalMachine({
    ...machine,
    clock: { now: () => 0 },
    interfaces: () => ({ eno1: [{ address: '10.0.0.5', cidr: '10.0.0.5/24', family: 'IPv4' } as never] }),
    isKubernetes: false,
    answerTimeoutMs: 0,
    clusterAddress: () => clusterAddress,
    onNewAddresses: () => {},
  })
})
afterEach(() => {
  machine[Symbol.dispose]()
})

const change = (...addresses: string[]): MachineRequest => ({
  do: 'network',
  id: 'a',
  version: local.network().version,
  cards: [staticCard('eno1', '', { addresses })],
})

test('a second administrator’s change is refused, whether the first is queued, pending or saved', async () => {
  const second = change('10.0.0.7/24')
  const cards = [staticCard('eno1', '10.0.0.6/24')]
  await reportStatus(machine.paths, {
    network: { id: 'b', state: 'pending', cards, deadlineMs: 0, problem: null },
  })
  expect(() => local.check(second, null)).toThrow(/Another network change is pending/)
  expect(() => local.check({ do: 'confirm', id: 'a' }, null)).toThrow(/no longer pending/)
  expect(() => local.check({ do: 'confirm', id: 'b' }, null)).toThrow(/not in effect yet/)

  await reportStatus(machine.paths, {
    network: { id: 'b', state: 'confirmed', cards, deadlineMs: 0, problem: null },
  })
  await setCards(machine.paths, cards, machine.run)
  expect(() => local.check(second, null)).toThrow(/Another administrator has changed/)

  await local.submit(change('10.0.0.8/24'), null)
  expect(() => local.check(change('10.0.0.9/24'), null)).toThrow(/handling another request/)
})

test('a member must keep its cluster address', () => {
  clusterAddress = '10.0.0.5'
  expect(() => local.check(change('10.0.0.6/24'), null)).toThrow(/The cluster reaches this node at 10.0.0.5/)
  expect(() => local.check(change('10.0.0.6/24', '10.0.0.5/24'), null)).not.toThrow()
})

test('other platforms list their cards, and refuse changes', () => {
  writeFileSync(machine.paths.commandLine, 'ro\n')
  expect(local.network().cards[0]).toMatchObject({ name: 'eno1', addresses: ['10.0.0.5/24'], settings: null })
  expect(() => local.check({ do: 'power', id: 'a', action: 'reboot' }, null)).toThrow(/Only the appliance/)
})

test.each([
  ['success', ['10.0.0.2'], null],
  ['failure', [], 'systemctl failed'],
])('time servers are pending until root reports its late %s', async (_name, servers, problem) => {
  const { version } = await local.timeServers()
  await local.submit({ do: 'time', id: 't', version, servers }, null)
  expect((await local.timeServers()).change).toEqual({ isPending: true, problem: null })
  const run = problem === null ? machine.run : () => Promise.reject(new Error(problem))
  await serveMachineRequest({ ...machine, run })
  expect(await local.timeServers()).toMatchObject({ servers, change: { isPending: false, problem } })
})
