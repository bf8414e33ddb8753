/** What policy demands of devices, over HTTP as over the client protocol. */
import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { enrol, login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import {
  addKeyPath,
  storedVoucherNonce,
  voucherCookiePath,
  voucherPagePath,
} from '@holdfast/api/contract/device-voucher'
import { expect, onTestFinished, test } from 'vitest'
import { announce, ask, upload } from '../file-client.ts'
import { eventually, testPassword } from '../harness.ts'
import { changeSettings, sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
const refusedWith = (code: string) => expect.objectContaining({ code })

test('regression: where devices are required, a password alone reads no message over HTTP', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  await changeSettings(node, { deviceRequired: true, deviceApproval: 'auto' })
  await expect(anna.api.messages.page.query({ channel })).rejects.toEqual(refusedWith('device-required'))
  await expect(anna.api.messages.search.query({ text: 'x' })).rejects.toEqual(refusedWith('device-required'))
  await expect(anna.api.messages.marks.query({ channel })).rejects.toEqual(refusedWith('device-required'))

  // A session without a device, as a browser has, shows its device with each of these calls.
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  const fetch = createNodeFetch({ ca: node.ca })
  await login({
    urls: [node.url],
    name: anna.name,
    password: testPassword,
    deviceKey,
    fetch,
    device: { name: 'tablet', platform: 'test' },
  })
  const proof = await deviceKey.proof({ htm: 'GET', htu: `${node.url}/trpc/messages.page` })
  const input = encodeURIComponent(JSON.stringify({ channel }))
  const answer = await node.http().call(`/trpc/messages.page?input=${input}`, {
    headers: { authorization: `Bearer ${anna.token}`, dpop: proof },
  })
  expect(answer.status).toBe(200)
})

test('regression: where devices are required, a password alone gets no file and sends none', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  const id = await upload(node, anna, Buffer.from('the plan'), { name: 'plan.txt' })
  await (await node.connect(anna)).say(channel, 'plan.txt', { files: [id] })
  await changeSettings(node, { deviceRequired: true, deviceApproval: 'auto' })
  expect((await ask(node, anna, `/files/${id}`))?.headers['holdfast-error']).toBe('device-required')
  await expect(announce(node, anna, { name: 'x', size: 1 })).rejects.toThrow('403')
  await expect(anna.api.files.list.query({ channel })).rejects.toEqual(refusedWith('device-required'))

  // A browser proves its device with calls, and then fetches pictures by itself.
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  const fetch = createNodeFetch({ ca: node.ca })
  const device = { name: 'tablet', platform: 'test' }
  await login({ urls: [node.url], name: anna.name, password: testPassword, deviceKey, fetch, device })
  const proof = await deviceKey.proof({ htm: 'GET', htu: `${node.url}/files/${id}` })
  expect((await ask(node, anna, `/files/${id}`, { headers: { dpop: proof } }))?.status).toBe(200)
  await eventually('the session counts as shown on the device', async () => {
    const answer = await ask(node, anna, `/files/${id}`)
    return answer?.status === 200
  })
  await expect(announce(node, anna, { name: 'x', size: 1 })).rejects.toThrow('403')
})

test('an approved browser adds its key for another origin with a voucher, which a password cannot replace', async () => {
  const { node } = shared
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const channel = await node.newChannel([anna])
  await changeSettings(node, { deviceRequired: true, deviceApproval: 'auto' })
  const newKey = async () => deviceKeyOf(await generateKeyPair({ extractable: false }))
  const [enrolled, added, linked] = [await newKey(), await newKey(), await newKey()]
  const { id } = await enrol(anna.api, { deviceKey: enrolled, device: { name: 'browser' } })
  const proof = (key: DeviceKey, path: string, nonce?: string) =>
    key.proof({ htm: 'POST', htu: node.url + path, ...(nonce && { nonce }) })
  const store = async (key: DeviceKey, origin = node.url) => {
    const body = await proof(key, voucherCookiePath, storedVoucherNonce)
    const { headers } = await node
      .http()
      .call(voucherCookiePath, { method: 'POST', headers: { origin }, body })
    return headers['set-cookie']?.[0]?.split(';')[0] ?? ''
  }
  const addKey = async (token: string, key: DeviceKey, cookie: string, voucher?: string) => {
    const { body } = await node.http().call(addKeyPath, {
      method: 'POST',
      headers: {
        origin: node.url,
        'content-type': 'application/json',
        cookie: `__Host-holdfast=${token}; ${cookie}`,
      },
      body: JSON.stringify({ proof: await proof(key, addKeyPath), voucher }),
    })
    return JSON.parse(body).result?.data
  }
  const reads = async (key: DeviceKey, token = anna.token) => {
    const dpop = await key.proof({ htm: 'GET', htu: `${node.url}/trpc/messages.page` })
    const path = `/trpc/messages.page?input=${encodeURIComponent(JSON.stringify({ channel }))}`
    return (
      (await node.http().call(path, { headers: { authorization: `Bearer ${token}`, dpop } })).status === 200
    )
  }

  expect(await store(enrolled, 'https://other.example')).toBe('')
  const cookie = await store(enrolled)
  expect(await addKey(anna.token, added, '')).toBe(false)
  expect(await addKey(anna.token, added, await store(added))).toBe(false)
  expect(await addKey(anna.token, added, '', await proof(enrolled, '/trpc/auth.login'))).toBe(false)
  expect(await addKey(ben.token, added, cookie)).toBe(false)
  expect(await reads(added)).toBe(false)
  expect(await addKey(anna.token, added, cookie)).toBe(true)
  expect([await reads(added), await reads(enrolled)]).toEqual([true, true])
  const once = await proof(added, voucherPagePath)
  expect(await addKey(anna.token, linked, '', once)).toBe(true)
  expect(await addKey(anna.token, await newKey(), '', once)).toBe(false)
  expect(await anna.api.devices.mine.query()).toMatchObject([
    { keys: [enrolled, added, linked].map(({ thumbprint }) => thumbprint) },
  ])
  expect(await anna.api.devices.origins.query()).toContain(node.url)

  await node.owner.api.devices.revoke.mutate({ id })
  using fetch = createNodeFetch({ ca: node.ca })
  const { token } = await login({ urls: [node.url], name: anna.name, password: testPassword, fetch })
  expect(await reads(added, token)).toBe(false)
  expect(await addKey(token, await newKey(), cookie)).toBe(false)
})

test('where devices are demanded, talk without one is refused', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const open = await node.connect(anna)
  await changeSettings(node, { deviceRequired: true, deviceApproval: 'auto' })
  // Regression: the policy reaches open connections in the same commit.
  await expect(open.ping()).rejects.toThrow('the connection was closed')
  expect(open.all('error').at(-1)).toMatchObject({ code: 'device-required', fatal: true })
  const client = await node.raw()
  await client.next('hello')
  client.send({ t: 'auth', token: anna.token })
  expect(await client.next('error')).toMatchObject({ code: 'device-required', fatal: true })
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  using fetch = createNodeFetch({ ca: node.ca })
  const done = await login({
    urls: [node.url],
    name: anna.name,
    password: testPassword,
    deviceKey,
    device: { name: 'desk' },
    fetch,
  })
  expect(done.binding).toBe('bound')
  const other = await node.raw()
  const { nonce } = await other.next('hello')
  const proof = await deviceKey.proof({ htm: 'GET', htu: `${node.url}/client/v1`, nonce, token: done.token })
  other.send({ t: 'auth', token: done.token, proof })
  expect((await other.next('ready')).device).toBe(done.session.deviceId)
})

test('where devices are required, a program needs only its token', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const { token } = await node.owner.api.tokens.create.mutate({
    name: 'plc',
    channels: [channel],
    can: ['read', 'post'],
  })
  await changeSettings(node, { deviceRequired: true })
  const client = await node.raw()
  await client.authenticate(token)
  expect(await client.say(channel, 'still here')).toMatchObject({ seq: 1 })
})

test('regression: helpdesk cannot revoke a device of an owner, nor give itself a password', async () => {
  const { node } = shared
  await changeSettings(node, { deviceApproval: 'auto' })
  const fetch = createNodeFetch({ ca: node.ca })
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  const { device } = await login({
    urls: [node.url],
    name: node.owner.name,
    password: testPassword,
    deviceKey,
    fetch,
    device: { name: 'desk', platform: 'test' },
  })
  const helper = await node.newPerson({ role: 'helpdesk' })
  const id = device?.id ?? ''
  // The next test starts without a device of an owner.
  onTestFinished(async () => void (await node.owner.api.devices.revoke.mutate({ id })))
  await expect(helper.api.devices.revoke.mutate({ id })).rejects.toEqual(refusedWith('forbidden'))
  await expect(
    helper.api.people.setPassword.mutate({
      id: helper.id,
      password: 'another good one 7',
    }),
  ).rejects.toEqual(refusedWith('forbidden'))
})

/** This test is the last, because it locks out the owner's session. */
test('regression: where devices are required, a password alone governs nothing, once an owner has a device', async () => {
  const { node } = shared
  const { api, name } = node.owner
  const { version } = await api.settings.get.query()
  await api.settings.update.mutate({ version, deviceRequired: true, deviceApproval: 'auto' })
  // Somebody has to come in to approve the first device.
  await api.people.list.query({})
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  const fetch = createNodeFetch({ ca: node.ca })
  const bound = await login({
    urls: [node.url],
    name,
    password: testPassword,
    deviceKey,
    fetch,
    device: { name: 'desk' },
  })
  const thief = await node.signIn(name)
  await expect(thief.api.people.list.query({})).rejects.toEqual(refusedWith('device-required'))
  await expect(
    thief.api.people.add.mutate({ name: 'mallory', role: 'owner', password: testPassword }),
  ).rejects.toEqual(refusedWith('device-required'))
  // A recovery code would stand for the device.
  await expect(thief.api.auth.renewRecoveryCodes.mutate({ password: testPassword })).rejects.toEqual(
    refusedWith('device-required'),
  )
  expect(await thief.api.auth.me.query()).toMatchObject({ deviceMissing: true })
  await node.api(bound.token, deviceKey).people.list.query({})
})
