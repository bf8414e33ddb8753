import { expect, test, vi } from 'vitest'
import { unanswered, unreachable } from '../../cluster/nodes/call-protocol.ts'
import { nodeConfigApi } from './node-config.ts'

const node = { id: 'e_1', name: 'quay' }
const caller = { personId: 'p_1', role: 'owner', remote: '10.0.0.9' }

/** The audit details of 2 changes. The target is a mock, because it must lose its replies. */
async function auditedAfter(error) {
  const propose = vi.fn(async () => {})
  const fail = () => Promise.reject(error)
  const options = {
    folder: { identity: { nodeId: 'n_1' } },
    proposer: { propose },
    nodeCalls: { find: () => node },
    clock: { now: () => 0 },
  }
  const api = nodeConfigApi(options, { set: fail, setToken: fail })
  await expect(api.set({ node: 'quay', key: 'logLevel', value: 'debug' }, caller)).rejects.toBe(error)
  await expect(api.createMetricsToken({ node: 'quay' }, caller)).rejects.toBe(error)
  return propose.mock.calls.map(([, , payload]) => payload)
}

test('a change whose reply is lost is audited as unconfirmed', async () => {
  expect(await auditedAfter(unanswered(node, 'the link closed'))).toEqual([
    { node: 'e_1', settings: { logLevel: { requested: 'debug', confirmed: false } } },
    { node: 'e_1', settings: { metricsToken: { requested: 'created', confirmed: false } } },
  ])
})

test('a change that was never sent is not audited', async () => {
  expect(await auditedAfter(unreachable(node, 'its link is down'))).toEqual([])
})
