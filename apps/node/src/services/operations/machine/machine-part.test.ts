import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { MachineApi } from '@holdfast/api/contract/machine'
import { networkViewSchema } from '@holdfast/api/contract/machine'
import { expect, test, vi } from 'vitest'
import { dhcpSettings } from '../../../machine/network/check.ts'
import { machinePart } from './machine-part.ts'

test('without a quorum, a shutdown proceeds, and a network change is refused', async () => {
  const submit = vi.fn()
  const record = vi.fn()
  const part = machinePart({
    folder: { identity: { nodeId: 'n_1' } },
    config: { trustedProxies: [] },
    powerAudit: { record },
    proposer: { propose: () => Promise.reject(new HoldfastError('no-quorum', 'There is no quorum.')) },
    nodeCalls: {
      find: () => ({ id: 'n_1', name: 'node1' }),
      handle: ({ name }: { name: string }) => (name === 'machine.submit' ? submit : vi.fn()),
    },
  } as unknown as Parameters<typeof machinePart>[0])
  const machine = part.api?.machine as MachineApi
  const caller = { personId: 'p_1', remote: '10.0.0.9' } as Caller

  await expect(machine.changeNetwork({ version: '', cards: [] }, caller)).rejects.toThrow('no quorum')
  expect(submit).not.toHaveBeenCalled()
  await machine.power({ action: 'shutdown' }, caller)
  expect(submit).toHaveBeenCalledOnce()
  expect(record.mock.calls).toMatchObject([[{ node: 'n_1', action: 'shutdown', force: true }, { id: 'p_1' }]])
})

test('another node may report card settings that are not valid input', () => {
  const settings = { ...dhcpSettings(''), dns: ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4'] }
  const cards = [{ name: 'wwan0', mac: '', hasLink: true, speed: null, addresses: [], settings }]
  const view = { platform: 'appliance', cards, version: '', hasSharedAddress: true, change: null }
  expect(networkViewSchema.parse(view)).toEqual(view)
})
