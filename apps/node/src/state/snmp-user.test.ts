import { expect, test } from 'vitest'
import { idOf, TestMachine } from './machine-fixture.ts'
import { snmpUserOf } from './sources.ts'

const done = { value: null }
const refused = (code: string) => ({ refused: [code, expect.any(String)] })
const user = { view: { name: 'monitor', auth: 'sha', priv: null }, sealed: 'sealed' }
const [ups, script] = [idOf('p', 9), idOf('p', 10)]

test('only a device has an SNMPv3 user, which ends with its removal or the erasure of the program', () => {
  using machine = new TestMachine().setUp().populate()
  const create = (id: string, name: string, can: string[]) =>
    machine.control('token.create', {
      ...{ id, name, displayName: name, can, channels: [idOf('c', 1)], networks: ['10.0.1.7'] },
      token: { id: `t_${name}`, hash: name, lifeMs: null },
    })
  create(ups, 'ups', ['post', 'device'])
  create(script, 'script', ['post'])
  const stored = () => snmpUserOf(machine.machine.directory, ups)
  const member = { id: idOf('p', 2), name: 'anna', remote: '' }
  expect(machine.control('token.setSnmpUser', { program: ups, user }, member)).toEqual(refused('forbidden'))
  expect(machine.control('token.setSnmpUser', { program: script, user })).toEqual(refused('conflict'))
  expect(machine.control('token.setSnmpUser', { program: ups, user: null })).toEqual(refused('not-found'))
  for (const each of [user, null, user]) {
    expect(machine.control('token.setSnmpUser', { program: ups, user: each })).toEqual(done)
    expect(stored()).toEqual(each)
  }
  expect(machine.control('person.eraseAndKeepName', { id: ups })).toEqual(done)
  expect(stored()).toBeNull()
})
