import { expect, test } from 'vitest'
import { knownNames } from '../ca-change.ts'
import { commandTypes } from '../commands.ts'
import { owner, TestMachine } from '../machine-fixture.ts'

const dayMs = 86_400_000
const change = {
  certificate: 'new',
  bridge: 'bridge',
  former: 'old',
  domain: 'new.internal',
  fingerprint: 'AA',
}

test('one CA at a time takes the place of another, with the domain', () => {
  using machine = new TestMachine().setUp()
  const { directory } = machine.machine
  expect(machine.control('ca.replace', { ...change, lifeMs: 1000 })).toEqual({ value: null })
  expect(knownNames(directory, 0)).toMatchObject({
    domain: 'new.internal',
    isOverlap: true,
    ca: { former: 'old' },
  })
  expect(machine.control('ca.replace', { ...change, lifeMs: 1000 })).toMatchObject({
    refused: ['conflict', expect.any(String)],
  })
  expect(machine.control('ca.end', { lifeMs: 0 })).toEqual({ value: null })
  expect(knownNames(directory, directory.settings.get('ca')?.endsAt ?? 0)).toMatchObject({ isOverlap: false })
  expect(machine.control('ca.end', { lifeMs: 1000 })).toMatchObject({
    refused: ['conflict', expect.any(String)],
  })
  expect(machine.control('ca.replace', { ...change, former: 'new', lifeMs: 1000 })).toEqual({ value: null })
  expect(directory.settings.get('ca')).toMatchObject({ former: 'new', formerDomain: 'new.internal' })
})

test('regression: the overlap of a node that was off for long does not end when its clock is confirmed', () => {
  using machine = new TestMachine().setUp()
  const { directory } = machine.machine
  const [node] = directory.nodes.keys()
  const isOverlap = () => knownNames(directory, 0).isOverlap
  const now = 1000 * dayMs
  const control = (name: string, payload: unknown) =>
    machine.apply([[commandTypes.control, name, owner, payload]], now)
  control('time.tell', { node, now, certain: now - 60 * dayMs })
  control('ca.replace', { ...change, lifeMs: 30 * dayMs })
  control('time.confirm', { at: now })
  expect(isOverlap()).toBe(true)

  control('time.tell', { node, now, certain: now - 60 * dayMs })
  control('ca.end', { lifeMs: 0 })
  expect(isOverlap()).toBe(false)
})

test.each([{ certificate: '' }, { domain: 7 }, { lifeMs: -1 }, { lifeMs: 'x' }])('refuses %j', (wrong) => {
  using machine = new TestMachine().setUp()
  expect(machine.control('ca.replace', { ...change, lifeMs: 1000, ...wrong })).toMatchObject({
    refused: ['bad-request', expect.any(String)],
  })
  expect(machine.machine.directory.settings.get('ca')).toBeNull()
})
