/** The SDK against real nodes: what its tests with a double promise must hold here too. */
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import type { Entry } from '@holdfast/api/contract/frames'
import { expect, test, vi } from 'vitest'
import { testPassword } from '../harness.ts'
import { changeSettings, sharedFacility } from '../shared-facility.ts'

const shared = sharedFacility()

test('a slow application gets everything, though the node leaves entries out for it', async () => {
  const { node } = shared
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([anna, ben])
  const reader = node.sdk(ben, { begin: 'oldest' })
  await reader.live()
  const sender = node.sdk(anna)
  const body = 'x'.repeat(16_000)
  const count = 400
  const seen: number[] = []
  const reading = (async () => {
    for await (const entry of reader.entries()) {
      seen.push(entry.seq)
      if (entry.seq % 50 === 0) await new Promise((resolve) => setTimeout(resolve, 50))
      if (entry.seq === count) return
    }
  })()
  for (let i = 0; i < count; i++) {
    await sender.drained()
    sender.send(channel, body).catch(() => {})
  }
  await reading
  expect(seen).toEqual(Array.from({ length: count }, (_, i) => i + 1))
})

test('a device: enrolled at the first login, bound after approval, cut off and stopped by revocation', async () => {
  const { node } = shared
  await changeSettings(node, { deviceApproval: 'manual' })
  const person = await node.newPerson()
  const { fetch } = node.http()
  const key = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  const options = {
    urls: [node.url],
    name: person.name,
    password: testPassword,
    deviceKey: key,
    device: { name: 'tablet' },
    fetch,
  }
  const first = await login(options)
  expect(first).toMatchObject({ binding: 'pending', device: { status: 'pending', name: 'tablet' } })
  await node.owner.api.devices.approve.mutate({ id: first.device!.id })
  const second = await login({ ...options, enrolled: true })
  expect(second).toMatchObject({ binding: 'bound', session: { deviceId: first.device!.id } })

  const bound = { ...person, token: second.token }
  const stolen = node.sdk(bound)
  await expect(stolen.live()).rejects.toMatchObject({ code: 'proof-invalid' })
  const client = node.sdk(bound, { deviceKey: key })
  await client.live()
  expect(client.device).toBe(first.device!.id)
  const stopped = new Promise((resolve) =>
    client.on('state', ({ state, error }) => {
      if (state === 'stopped') resolve(error)
    }),
  )
  await node.owner.api.devices.revoke.mutate({ id: first.device!.id })
  expect(await stopped).toMatchObject({ code: 'device-revoked' })
})

test('a device whose clock is a day wrong signs in, calls and connects all the same', async () => {
  const { node } = shared
  await changeSettings(node, { deviceApproval: 'auto' })
  const person = await node.newPerson()
  const { fetch } = node.http()
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  vi.useFakeTimers({ toFake: ['Date'] })
  try {
    vi.setSystemTime(Date.now() - 86_400_000)
    const plain = await deviceKey.proof({ htm: 'POST', htu: `${node.url}/trpc/auth.login` })
    await expect(node.login(person.name, testPassword, plain)).rejects.toMatchObject({
      code: 'proof-invalid',
    })
    const done = await login({
      urls: [node.url],
      name: person.name,
      password: testPassword,
      deviceKey,
      fetch,
    })
    expect(done.binding).toBe('bound')
    expect(await node.api(done.token, deviceKey).auth.me.query()).toMatchObject({ name: person.name })
    const client = node.sdk({ ...person, token: done.token }, { deviceKey })
    await client.live()
    expect(client.person?.name).toBe(person.name)
  } finally {
    vi.useRealTimers()
  }
})

test('direct channels, presence and marks reach the other side', async () => {
  const { node } = shared
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const [a, b] = [node.sdk(anna), node.sdk(ben)]
  await Promise.all([a.live(), b.live()])
  const arrived = new Promise<Entry>((resolve) => b.on('entry', resolve))
  const marked = new Promise((resolve) =>
    a.on('marks', (frame) => {
      if (frame.person === ben.id && frame.delivered === 1) resolve(frame)
    }),
  )
  const here = new Promise((resolve) =>
    a.on('presence', (people) => {
      if (people.some((each) => each.person === ben.id && each.state === 'away')) resolve(true)
    }),
  )
  a.watchPresence(true)
  const { id } = await anna.api.channels.direct.mutate({ person: ben.name })
  await a.send(id, 'psst')
  expect(await arrived).toMatchObject({ channel: id, seq: 1, body: 'psst', from: anna.id })
  await marked
  b.setPresence('away')
  await here
})
