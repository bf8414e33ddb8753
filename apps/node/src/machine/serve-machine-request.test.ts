import { existsSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { machineStatus, requestMachine } from './machine-request.ts'
import { NetworkMachine, staticCard } from './network/network-fixture.ts'
import { applyNetwork, writeNetworkd } from './network/networkd.ts'
import { networkVersion, savedCards, setCards } from './network/saved-network.ts'
import { revertNetwork, type ServeOptions, serveMachineRequest } from './serve-machine-request.ts'

const previous = [staticCard('eno1', '10.0.0.5/24')]
const next = [staticCard('eno1', '10.0.0.6/24')]

let machine: NetworkMachine
beforeEach(async () => {
  machine = new NetworkMachine()
  await setCards(machine.paths, previous, async () => '')
})
afterEach(() => machine[Symbol.dispose]())

const serve = (options: Partial<ServeOptions> = {}) =>
  serveMachineRequest({ ...machine, graceMs: 0, ...options })
const request = (cards = next) =>
  requestMachine(machine.paths, { do: 'network', id: 'a', version: networkVersion(machine.paths), cards })

/** Serves a change, and calls `meanwhile` once it is in effect. */
async function change(meanwhile: () => unknown, options: Partial<ServeOptions> = {}): Promise<void> {
  await request()
  let isApplied = false
  const run = async () => {
    if (isApplied) return ''
    isApplied = true
    expect(machine.applied).toContain('Address=10.0.0.6/24')
    await meanwhile()
    return ''
  }
  await serve({ run, ...options })
}

function expectPrevious(state: string, problem: unknown = null): void {
  expect(machineStatus(machine.paths).network).toMatchObject({ state, problem })
  expect(savedCards(machine.paths)).toEqual(previous)
  expect(machine.applied).toContain('Address=10.0.0.5/24')
  expect(machine.applied).not.toContain('10.0.0.6')
}

test('a confirmed change is saved', async () => {
  await change(() => requestMachine(machine.paths, { do: 'confirm', id: 'a' }))
  expect(machineStatus(machine.paths).network?.state).toBe('confirmed')
  expect(savedCards(machine.paths)).toEqual(next)
})

test('a change is reverted on request', async () => {
  await change(() => requestMachine(machine.paths, { do: 'revert', id: 'a' }))
  expectPrevious('reverted')
})

test('a change is reverted unless its own confirmation arrives in time', async () => {
  await change(() => requestMachine(machine.paths, { do: 'confirm', id: 'other' }), { confirmMs: 300 })
  expectPrevious('reverted')
})

test('a change that networkd refuses is reverted', async () => {
  await change(() => Promise.reject(new Error('networkctl failed')))
  expectPrevious('failed', 'networkctl failed')
})

test('a power cut during a change boots the previous settings', async () => {
  let booted = ''
  const powerCut = async () => {
    rmSync(machine.paths.networkd, { recursive: true })
    await writeNetworkd(machine.paths, savedCards(machine.paths))
    booted = machine.applied
  }
  await change(powerCut, { confirmMs: 0 })
  expect(booted).toContain('Address=10.0.0.5/24')
})

test('the unit reverts the change of a process that died', async () => {
  const network = { id: 'a', state: 'pending', cards: next, deadlineMs: 0, problem: null }
  writeFileSync(machine.paths.machineStatus, JSON.stringify({ network }))
  await applyNetwork(machine.paths, next, machine.run)
  await revertNetwork(machine, 'interrupted')
  expectPrevious('failed', 'interrupted')
})

test('settings saved at the console win over a pending change', async () => {
  const typed = [staticCard('eno1', '10.0.0.7/24')]
  await change(async () => {
    await setCards(machine.paths, typed, machine.run)
    await requestMachine(machine.paths, { do: 'confirm', id: 'a' })
  })
  expect(machineStatus(machine.paths).network?.state).toBe('failed')
  expect(savedCards(machine.paths)).toEqual(typed)
})

test('root validates the request again', async () => {
  await request([staticCard('eno1', '127.0.0.1/8')])
  await serve()
  expectPrevious('failed', expect.stringContaining('not a valid host address'))
  await request([staticCard('eno1', '10.0.0.6/24\nDNS=10.0.0.9')])
  await serve()
  expect([machine.ran, existsSync(machine.paths.machineRequest)]).toEqual([[], false])
})

test('root follows no link to a request', async () => {
  const target = join(machine.root, 'elsewhere.json')
  writeFileSync(target, JSON.stringify({ do: 'power', id: 'a', action: 'shutdown' }))
  symlinkSync(target, machine.paths.machineRequest)
  await serve()
  expect([machine.ran, existsSync(machine.paths.machineRequest), existsSync(target)]).toEqual([
    [],
    false,
    true,
  ])
})

test.each([
  ['reboot', 'systemctl --no-block reboot'],
  ['shutdown', 'systemctl --no-block poweroff'],
] as const)('%s', async (action, command) => {
  await requestMachine(machine.paths, { do: 'power', id: 'a', action })
  await serve()
  expect(machine.ran).toEqual([command])
})
