import { expect, test } from 'vitest'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { type Behaviour, SoftPasskey } from './passkey-fixture.ts'
import { Passkeys } from './passkeys.ts'

const anna = { id: 'p_1', name: 'anna', displayName: 'Anna' }
const names = ['node1.hall.internal', 'hall.internal', 'localhost']
const core = { host: 'node1.hall.internal' }
const page: Behaviour = { origin: 'https://node1.hall.internal:7443' }
const refused = (text: string) =>
  expect.objectContaining({ code: 'proof-invalid', message: expect.stringContaining(text) })

function node() {
  const clock = new TestClock()
  const passkeys = new Passkeys({ clock, names: () => names, facility: () => 'Hall' })
  const add = async (device: SoftPasskey, behaviour = page) =>
    passkeys.created(device.create(passkeys.creation(core, anna, []), behaviour), anna.id)
  return { clock, passkeys, add }
}

test('a passkey that was made at one name of the facility is good at the others', async () => {
  const { passkeys, add } = node()
  const device = new SoftPasskey()
  const stored = await add(device)
  expect(stored).toMatchObject({ credentialId: device.id, relyingParty: 'hall.internal' })
  const request = passkeys.request({ host: 'hall.internal' })
  const shown = device.show(request, { origin: 'https://hall.internal' })
  expect(await passkeys.proven(shown, stored)).toBe(1)
  // Seen on the way, it is of no use.
  await expect(passkeys.proven(shown, stored)).rejects.toEqual(refused('already used'))
})

test.each<[what: string, behaviour: Behaviour, why: string]>([
  ['on another site', { origin: 'https://hall.internal.example.org' }, 'another site'],
  ['on a page without TLS', { origin: 'http://hall.internal' }, 'another site'],
  ['by a touch, without PIN, finger or face', { ...page, isVerified: false }, 'erif'],
])('a passkey that is shown %s is refused', async (_, behaviour, why) => {
  const { passkeys, add } = node()
  const device = new SoftPasskey()
  const stored = await add(device)
  const shown = device.show(passkeys.request(core), behaviour)
  await expect(passkeys.proven(shown, stored)).rejects.toEqual(refused(why))
  await expect(add(new SoftPasskey(), behaviour)).rejects.toEqual(refused(why))
})

test('neither another key, another node’s challenge, nor an old one is taken', async () => {
  const { clock, passkeys, add } = node()
  const device = new SoftPasskey()
  const stored = await add(device)
  const foreign = { ...new SoftPasskey().show(passkeys.request(core), page), id: device.id, rawId: device.id }
  await expect(passkeys.proven(foreign, stored)).rejects.toEqual(refused('signature is invalid'))
  const elsewhere = device.show(node().passkeys.request(core), page)
  await expect(passkeys.proven(elsewhere, stored)).rejects.toEqual(refused('challenge'))
  const late = device.show(passkeys.request(core), page)
  clock.advance(5 * 60_000)
  await expect(passkeys.proven(late, stored)).rejects.toEqual(refused('challenge'))
})

test('no certificate of a maker is looked at, since it names lists to be fetched', async () => {
  const { add } = node()
  await expect(add(new SoftPasskey(), { ...page, isCertified: true })).rejects.toEqual(
    refused('certificates'),
  )
})

test('there are none for an address, and the node says by which name it is reached', () => {
  const { passkeys } = node()
  for (const host of ['127.0.0.1', 'example.org'])
    expect(() => passkeys.request({ host })).toThrow(
      'Open this node by its host name, such as node1.hall.internal',
    )
})
