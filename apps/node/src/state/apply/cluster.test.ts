import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'

const hash = 'ab'.repeat(32)
const node = {
  id: 'n_2',
  name: 'node2',
  address: '10.0.0.2',
  httpsPort: 7443,
  peerPort: 7444,
  raftPort: 7446,
  version: '0.1.0',
  invitation: hash,
}
const lifeMs = 60_000

/** A facility that has invited one node. */
function invited(): TestMachine {
  const machine = new TestMachine().setUp()
  machine.control('invitation.create', { id: idOf('iv', 1), hash, lifeMs })
  return machine
}

const events = (machine: TestMachine) =>
  machine.db.prepare("SELECT count(*) FROM audit_event WHERE action = 'cluster.node-added'").pluck().get()

test('an invitation lets in one node, which may ask again until it has come', () => {
  using machine = invited()
  expect(machine.control('node.add', node)).not.toHaveProperty('refused')
  expect(machine.control('node.add', node)).not.toHaveProperty('refused')
  expect(events(machine)).toBe(1)
  const refusal = (change: Partial<typeof node>) => machine.control('node.add', { ...node, ...change })
  expect(refusal({ id: 'n_3', name: 'node3' })).toMatchObject({ refused: ['wrong-code', expect.anything()] })
  expect(refusal({ address: '10.0.0.3' })).toMatchObject({
    refused: ['conflict', expect.stringContaining('holdfast cluster remove node2')],
  })
  machine.control('node.update', { id: 'n_2', fingerprint: 'aa', certificate: 'pem' })
  expect(refusal({})).toMatchObject({ refused: ['wrong-code', expect.stringContaining('already used')] })
})

test('who asks again is refused when the invitation is too old, or when the node was taken out', () => {
  using old = invited()
  old.control('node.add', node)
  const [late] = old.apply([[commandTypes.control, 'node.add', owner, node]], 1001 + lifeMs + 1).outcomes
  expect(late).toMatchObject({ refused: ['wrong-code', expect.stringContaining('has expired')] })
  using machine = invited()
  machine.control('node.add', node)
  expect(machine.control('node.remove', { id: 'n_2', reason: 'x' })).not.toHaveProperty('refused')
  expect(machine.control('node.add', node)).toMatchObject({ refused: ['wrong-code', expect.anything()] })
})

test('the key of a node is pinned once; only a node that nobody relies on yet may change it', () => {
  using machine = invited()
  machine.control('node.add', node)
  const pin = (digits: string) => machine.control('node.pinKey', { id: 'n_2', key: digits.repeat(32) })
  const pinned = () => machine.machine.directory.nodes.get('n_2')?.peerKey
  expect(pin('xy')).toMatchObject({ refused: ['bad-request', expect.anything()] })
  for (const digits of ['aa', 'bb']) expect(pin(digits)).not.toHaveProperty('refused')
  machine.control('node.update', { id: 'n_2', fingerprint: 'aa', certificate: 'pem' })
  expect(pin('bb')).not.toHaveProperty('refused')
  expect(pin('cc')).toMatchObject({
    refused: ['conflict', expect.stringContaining('holdfast cluster remove node2')],
  })
  expect(pinned()).toBe('bb'.repeat(32))
})

test('a node that founds another cluster forgets the keys of the one before', () => {
  using machine = new TestMachine().setUp()
  const { directory } = machine.machine
  machine.control('interconnect.begin', { id: hash, urgent: false })
  expect(directory.settings.get('interconnect')).toMatchObject({ id: hash, no: 1 })
  machine.control('cluster.created', { generation: '1-aa', node: 'n_1' })
  expect(directory.settings.get('interconnect')).toBeNull()
})
