import type { PasskeyResponse } from '@holdfast/api/contract/passkeys'
import { expect, test } from 'vitest'
import type { PersonRecord } from '../../../state/directory.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { Terminals } from './terminals.ts'

const anna = { id: 'p_1', name: 'anna', status: 'active' } as PersonRecord
const passkey = { id: 'hers' } as PasskeyResponse
const at = (remote: string) => ({ remote, userAgent: `program at ${remote}` })

function terminals() {
  const clock = new TestClock()
  const factors = {
    ownerOf: async () => anna,
    prove: async (_: unknown, proof: { kind: string }) => 'passkey' in proof && proof.passkey === passkey,
    ticketFor: async ({ id }: PasskeyResponse) => `ticket of ${id}`,
  }
  return { clock, node: new Terminals({ clock, factors, host: () => 'node1.hall.internal' }) }
}

test('a terminal gets a ticket once its code was confirmed with a passkey, and once only', async () => {
  const { node } = terminals()
  const { code, secret, host } = node.ask(at('10.0.0.5'))
  const other = node.ask(at('10.0.0.6'))
  expect(host).toBe('node1.hall.internal')
  expect(node.answer({ secret })).toBeNull()
  // As somebody types it.
  const typed = code.toLowerCase().replace('-', ' ')
  expect(node.about({ code: typed }, at('10.0.0.9'))).toEqual(at('10.0.0.5'))
  const wrong = { ...passkey }
  await expect(node.confirm({ code: typed, passkey: wrong }, at('10.0.0.9'))).rejects.toMatchObject({
    code: 'wrong-credentials',
  })
  expect(node.answer({ secret })).toBeNull()
  await node.confirm({ code: typed, passkey }, at('10.0.0.9'))
  expect(() => node.about({ code }, at('10.0.0.9'))).toThrow('No terminal request with this code')
  expect(node.answer({ secret })).toEqual({ ticket: 'ticket of hers', name: 'anna' })
  expect(() => node.answer({ secret })).toThrow('Start again')
  expect(node.answer({ secret: other.secret })).toBeNull()
})

test('a request ends after ten minutes', async () => {
  const { clock, node } = terminals()
  const { code, secret } = node.ask(at('10.0.0.5'))
  clock.advance(10 * 60_000)
  await expect(node.confirm({ code, passkey }, at('10.0.0.9'))).rejects.toMatchObject({ code: 'wrong-code' })
  expect(() => node.answer({ secret })).toThrow('Start again')
})

test('codes cannot be tried out', () => {
  const { node } = terminals()
  const tryOut = () => node.about({ code: 'ABCD-EFGH' }, at('10.0.0.9'))
  for (let i = 0; i < 20; i += 1) expect(tryOut).toThrow('No terminal request with this code')
  expect(tryOut).toThrow('Too many')
  node.ask(at('10.0.0.5'))
})
