/** Sessions, devices and what ends them. */
import { type DeviceKey, deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import { limits } from '@holdfast/api/contract/limits'
import { beforeAll, describe, expect, test } from 'vitest'
import { runCommand } from '../command.ts'
import { heldCall } from '../file-client.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import type { Closed, RawClient } from '../raw-client.ts'
import { changeSettings, sharedFacility, sharedNode } from '../shared-facility.ts'

const revoked = 4403

const shared = sharedFacility()
const refusedWith = (code: string) => expect.objectContaining({ code })
/** It is opened first, so that its timeout passes during the other tests. */
let silent: RawClient
beforeAll(async () => {
  silent = await shared.node.raw()
})
const newKey = async (): Promise<DeviceKey> => deviceKeyOf(await generateKeyPair({ extractable: true }))

/** Does something that must end the connections, and checks that they answer nothing from then on. */
async function cutBy(clients: readonly RawClient[], act: () => Promise<unknown>): Promise<Closed[]> {
  await act()
  await Promise.all(
    clients.map((client) => expect(client.ping()).rejects.toThrow('the connection was closed')),
  )
  return await Promise.all(clients.map((client) => client.closed))
}

describe('what ends sessions cuts live connections at once', () => {
  test('suspending a person', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const clients = [await node.connect(anna), await node.connect(anna)]
    const closed = await cutBy(clients, () => node.owner.api.people.suspend.mutate({ id: anna.id }))
    expect(closed.map(({ code }) => code)).toEqual([revoked, revoked])
    expect(clients[0]?.all('error').at(-1)).toMatchObject({ code: 'session-ended', fatal: true })
    await expect(anna.api.auth.me.query()).rejects.toEqual(refusedWith('session-ended'))
    await expect(node.login(anna.name)).rejects.toEqual(refusedWith('wrong-credentials'))
    await node.owner.api.people.resume.mutate({ id: anna.id })
    await expect(anna.api.auth.me.query()).rejects.toEqual(refusedWith('session-ended'))
    await node.signIn(anna.name)
  })

  test('regression: an open page shows its person as present, until they are suspended', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const stateOfAnna = async () =>
      (await node.owner.api.presence.list.query()).find(({ person }) => person === anna.id)?.state
    expect(await stateOfAnna()).toBe('offline')
    const page = await node.connect(anna)
    await eventually('Anna online', async () => (await stateOfAnna()) === 'online')
    await node.owner.api.people.suspend.mutate({ id: anna.id })
    expect((await page.closed).code).toBe(revoked)
    await eventually('Anna offline', async () => (await stateOfAnna()) === 'offline')
  })

  test('regression: calls that were begun before, and whose input comes afterwards', async () => {
    const { node } = shared
    const [ended, demoted] = [await node.newPerson(), await node.newPerson({ role: 'security' })]
    const channel = await node.newChannel([ended])
    const { version } = await node.owner.api.settings.get.query()
    const goOn = [
      await heldCall(node, ended, '/trpc/auth.renewRecoveryCodes', { password: testPassword }),
      await heldCall(node, ended, '/api/v1/messages.page', { channel }),
      await heldCall(node, demoted, '/trpc/settings.update', { version }),
    ]
    await node.owner.api.people.endSessions.mutate({ id: ended.id })
    await node.owner.api.people.setRole.mutate({ id: demoted.id, role: 'member' })
    expect(await Promise.all(goOn.map((each) => each()))).toEqual([401, 401, 401])
  })

  test('signing out, of this session only', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const elsewhere = await node.signIn(anna.name)
    const [here, there] = [await node.connect(anna), await node.connect(elsewhere)]
    const [closed] = await cutBy([here], () => anna.api.auth.logout.mutate())
    expect(closed?.code).toBe(revoked)
    await there.ping()
    await expect(anna.api.auth.me.query()).rejects.toEqual(refusedWith('session-ended'))
    expect((await elsewhere.api.auth.sessions.query()).map((session) => session.id)).toEqual([
      elsewhere.sessionId,
    ])
  })

  test('a new password, of every other session', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const elsewhere = await node.signIn(anna.name)
    const [here, there] = [await node.connect(anna), await node.connect(elsewhere)]
    const next = 'another-long-password'
    await cutBy([there], () => anna.api.auth.changePassword.mutate({ current: testPassword, next }))
    await here.ping()
    await expect(node.login(anna.name)).rejects.toEqual(refusedWith('wrong-credentials'))
    await node.signIn(anna.name, next)
  })

  test('ending one session, or all of a person, or erasing the person', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const elsewhere = await node.signIn(anna.name)
    const there = await node.connect(elsewhere)
    await cutBy([there], () => anna.api.auth.endSession.mutate({ id: elsewhere.sessionId }))
    const ben = await node.newPerson()
    await expect(ben.api.auth.endSession.mutate({ id: anna.sessionId })).rejects.toEqual(
      refusedWith('not-found'),
    )
    await cutBy([await node.connect(anna)], () => node.owner.api.people.endSessions.mutate({ id: anna.id }))
    const again = await node.signIn(anna.name)
    await cutBy([await node.connect(again)], () => node.owner.api.people.erase.mutate({ id: anna.id }))
    await expect(node.login(anna.name)).rejects.toEqual(refusedWith('wrong-credentials'))
  })
})

test('an address that is not in the certificate is refused with what to do', async () => {
  const { node } = shared
  using fetch = createNodeFetch({ ca: node.ca })
  const url = `https://127.0.0.2:${new URL(node.url).port}`
  await expect(
    login({ urls: [url], name: 'nobody', password: testPassword, device: { name: 'phone' }, fetch }),
  ).rejects.toThrow(/127\.0\.0\.2 is not in the cert.*; use a name listed in the certificate.*--public-names/)
})

describe('a session bound to a device', () => {
  /** A person whose session is bound to a key, approved by the owner. */
  async function bound(node: TestNode) {
    const anna = await node.newPerson()
    const deviceKey = await newKey()
    using fetch = createNodeFetch({ ca: node.ca })
    const options = {
      urls: [node.url],
      name: anna.name,
      password: testPassword,
      deviceKey,
      device: { name: 'phone' },
      fetch,
    }
    const first = await login(options)
    expect(first.binding).toBe('pending')
    await node.owner.api.devices.approve.mutate({ id: first.device?.id ?? '' })
    const done = await login({ ...options, enrolled: true })
    expect(done.binding).toBe('bound')
    return { anna, deviceKey, token: done.token, deviceId: done.session.deviceId ?? '' }
  }
  const socketProof = async (client: RawClient, key: DeviceKey, token: string) => {
    const { nonce } = await client.next('hello')
    return key.proof({ htm: 'GET', htu: `${shared.node.url}/client/v1`, nonce, token })
  }

  test('is worth nothing to a thief of the token, over HTTP or WebSocket', async () => {
    const { node } = shared
    const { deviceKey, token } = await bound(node)
    expect((await node.api(token, deviceKey).auth.me.query()).deviceId).not.toBeNull()
    await expect(node.api(token).auth.me.query()).rejects.toEqual(refusedWith('proof-invalid'))
    const thief = await newKey()
    await expect(node.api(token, thief).auth.me.query()).rejects.toEqual(refusedWith('proof-invalid'))
    const bare = await node.raw()
    await bare.next('hello')
    bare.send({ t: 'auth', token })
    expect(await bare.next('error')).toMatchObject({ code: 'proof-invalid', fatal: true })
    expect((await bare.closed).code).toBe(4401)
    const forged = await node.raw()
    forged.send({ t: 'auth', token, proof: await socketProof(forged, thief, token) })
    expect(await forged.next('error')).toMatchObject({ code: 'proof-invalid', fatal: true })
  })

  test('regression: is worth nothing in a cookie either, which a thief of the token can forge', async () => {
    const { node } = shared
    const { token } = await bound(node)
    const headers = { cookie: `__Host-holdfast=${token}`, origin: node.url }
    expect((await node.http().call('/trpc/auth.me', { headers })).status).toBe(401)
    const client = await node.raw({ headers })
    client.send({ t: 'auth' })
    expect(await client.next('error')).toMatchObject({ code: 'proof-invalid', fatal: true })
  })

  test('does not take a proof twice, nor one made for another request or nonce', async () => {
    const { node } = shared
    const { deviceKey, token } = await bound(node)
    const proof = await deviceKey.proof({ htm: 'GET', htu: `${node.url}/trpc/auth.me`, token })
    const call = (path: string) =>
      node.http().call(path, { headers: { authorization: `DPoP ${token}`, dpop: proof } })
    expect((await call('/trpc/auth.me')).status).toBe(200)
    expect((await call('/trpc/auth.me')).status).toBe(401)
    const other = await deviceKey.proof({ htm: 'GET', htu: `${node.url}/trpc/auth.sessions`, token })
    const wrong = await node
      .http()
      .call('/trpc/auth.me', { headers: { authorization: `DPoP ${token}`, dpop: other } })
    expect(wrong.status).toBe(401)
    const [one, two] = [await node.raw(), await node.raw()]
    const proofOfOne = await socketProof(one, deviceKey, token)
    await two.next('hello')
    two.send({ t: 'auth', token, proof: proofOfOne })
    expect(await two.next('error')).toMatchObject({ code: 'proof-invalid' })
    one.send({ t: 'auth', token, proof: proofOfOne })
    expect((await one.next('ready')).device).not.toBeNull()
  })

  test('ends with the device, at once and for good', async () => {
    const { node } = shared
    const { anna, deviceKey, token, deviceId } = await bound(node)
    const client = await node.raw()
    client.send({ t: 'auth', token, proof: await socketProof(client, deviceKey, token) })
    await client.next('ready')
    const [closed] = await cutBy([client], () =>
      node.owner.api.devices.revoke.mutate({ id: deviceId, reason: 'lost' }),
    )
    expect(closed?.code).toBe(revoked)
    expect(client.all('error').at(-1)).toMatchObject({ code: 'device-revoked', fatal: true })
    await expect(node.api(token, deviceKey).auth.me.query()).rejects.toEqual(refusedWith('session-ended'))
    const proof = await deviceKey.proof({ htm: 'POST', htu: `${node.url}/trpc/auth.login` })
    await expect(node.login(anna.name, testPassword, proof)).rejects.toEqual(refusedWith('device-revoked'))
    const { status } = await node.owner.api.devices.get.query({ id: deviceId })
    expect(status).toBe('revoked')
  })
})

describe('guessing', () => {
  test('holds up the address that guesses, and nobody elsewhere, until somebody unlocks the account', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const { auth } = node.api()
    const login = (password: string) => auth.login.mutate({ name: anna.name, password })
    for (let i = 0; i < 5; i++) await expect(login('wrong')).rejects.toEqual(refusedWith('wrong-credentials'))
    const locked = expect.objectContaining({ code: 'locked-out', retryAfterMs: expect.any(Number) })
    await expect(login(testPassword)).rejects.toEqual(locked)
    await node.signIn(anna.name)
    expect(await node.owner.api.people.get.query({ id: anna.id })).toMatchObject({
      lockedUntil: expect.any(Number),
    })
    const events = await node.owner.api.audit.search.query({ action: 'auth.locked-out', target: anna.id })
    expect(events.total).toBe(1)
    const told = (await anna.api.people.list.query({ text: anna.name })).rows
    expect(told).toMatchObject([{ lockedUntil: null, mustChange: false }])
    await node.owner.api.people.unlock.mutate({ id: anna.id })
    await login(testPassword)
  })

  test('from one address is slowed down, whatever names it tries', async () => {
    const { node } = shared
    const http = node.http()
    const attempt = async (i: number) => {
      const body = JSON.stringify({ name: `nobody${i}`, password: 'wrong' })
      const headers = { 'content-type': 'application/json' }
      const answer = await http.call('/trpc/auth.login', { method: 'POST', headers, body })
      return (JSON.parse(answer.body) as { error: { data: { holdfast: string; retryAfterMs: number } } })
        .error.data
    }
    let last = await attempt(0)
    for (let i = 1; i < 40 && last.holdfast === 'wrong-credentials'; i++) last = await attempt(i)
    expect(last).toMatchObject({ holdfast: 'rate-limited', retryAfterMs: expect.any(Number) })
    // Others are not held up.
    await node.signIn(node.owner.name)
  })

  test('regression: the current password cannot be guessed with a stolen session', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const guess = (current: string) =>
      anna.api.auth.changePassword.mutate({ current, next: 'another-long-password' })
    for (let i = 0; i < 5; i++)
      await expect(guess(`wrong${i}`)).rejects.toEqual(refusedWith('wrong-credentials'))
    await expect(guess(testPassword)).rejects.toEqual(refusedWith('locked-out'))
  })
})

test('regression: a lost device takes every session along that was shown on it, and its person is told of it', async () => {
  const { node } = shared
  await changeSettings(node, { deviceApproval: 'auto' })
  const anna = await node.newPerson()
  const key = await newKey()
  const shown = async (path: string) => {
    const proof = await key.proof({ htm: 'GET', htu: `${node.url}/trpc/${path}` })
    const headers = { authorization: `Bearer ${anna.token}`, dpop: proof }
    return (await node.http().call(`/trpc/${path}`, { headers })).status
  }
  const { nonce } = await anna.api.devices.challenge.mutate()
  const proof = await key.proof({ htm: 'POST', htu: `${node.url}/trpc/devices.enrol`, nonce })
  const device = await anna.api.devices.enrol.mutate({ name: 'phone', proof })
  const elsewhere = await node.signIn(anna.name)
  const onPhone = await node.signIn(anna.name)
  // The browser on the phone shows its key with a call; then its session belongs to the phone.
  const headers = async () => ({
    authorization: `Bearer ${onPhone.token}`,
    dpop: await key.proof({ htm: 'GET', htu: `${node.url}/trpc/auth.me` }),
  })
  expect((await node.http().call('/trpc/auth.me', { headers: await headers() })).status).toBe(200)
  expect(await shown('auth.me')).toBe(200)
  await eventually('the node knows where the session was shown', async () =>
    (await elsewhere.api.auth.sessions.query()).some(
      ({ id, deviceName }) => id === onPhone.sessionId && deviceName === 'phone',
    ),
  )
  const [enrolledIn, there] = [await node.connect(anna), await node.connect(elsewhere)]
  await cutBy([enrolledIn], () => node.owner.api.devices.revoke.mutate({ id: device.id, reason: 'lost' }))
  await expect(onPhone.api.auth.me.query()).rejects.toEqual(refusedWith('session-ended'))
  await there.ping()
  expect(await elsewhere.api.notices.list.query()).toContainEqual(
    expect.objectContaining({
      kind: 'device',
      isSeen: false,
      detail: expect.objectContaining({ name: 'phone' }),
    }),
  )
})

test('regression: a changed role reaches an open page in the same commit', async () => {
  const { node } = shared
  const ben = await node.newPerson({ role: 'helpdesk' })
  const page = await node.connect(ben)
  await cutBy([page], () => node.owner.api.people.setRole.mutate({ id: ben.id, role: 'member' }))
})

test('recovery codes are renewed with the password; those from before are void, and it is in the audit log', async () => {
  const { node } = shared
  const { api, name } = await node.newPerson({ role: 'owner' })
  // An owner who was added later has no codes before this.
  const { recoveryCodes: earlier } = await api.auth.renewRecoveryCodes.mutate({ password: testPassword })
  await expect(api.auth.renewRecoveryCodes.mutate({ password: 'not-the-password' })).rejects.toEqual(
    refusedWith('wrong-credentials'),
  )
  const { recoveryCodes } = await api.auth.renewRecoveryCodes.mutate({ password: testPassword })
  expect(new Set([...recoveryCodes, ...earlier]).size).toBe(20)
  const newPassword = 'a-new-long-password'
  const recover = (code = '') => node.api().auth.recover.mutate({ name, code, newPassword })
  await expect(recover(earlier[0])).rejects.toEqual(refusedWith('wrong-credentials'))
  await recover(recoveryCodes[9])
  const owner = await node.signIn(name, newPassword)
  const { rows } = await owner.api.audit.search.query({ action: 'auth.recovery-codes-renewed' })
  const renewal = expect.objectContaining({ detail: { name, codes: 10 } })
  expect(rows.filter(({ actorName }) => actorName === name)).toEqual([renewal, renewal])
  expect(JSON.stringify(rows)).not.toContain(recoveryCodes[1])

  // Guesses at the password lock the account.
  for (let i = 0; i < 5; i++)
    await expect(owner.api.auth.renewRecoveryCodes.mutate({ password: `wrong-guess-${i}` })).rejects.toEqual(
      refusedWith('wrong-credentials'),
    )
  await expect(owner.api.auth.renewRecoveryCodes.mutate({ password: newPassword })).rejects.toEqual(
    refusedWith('locked-out'),
  )
})

describe('the first owner', () => {
  const shared = sharedNode()

  test('a recovery code signs in once and sets a new password', async () => {
    const { node } = shared
    const [code = '', another = ''] = node.recoveryCodes
    const newPassword = 'a-new-long-password'
    const old = await node.connect(node.owner)
    const recover = (value: string) =>
      node.api().auth.recover.mutate({ name: node.owner.name, code: value, newPassword })
    await expect(recover('AAAA-AAAA-AAAA-AAAA')).rejects.toEqual(refusedWith('wrong-credentials'))
    const [closed] = await cutBy([old], () => recover(code.toLowerCase().replaceAll('-', ' ')))
    expect(closed?.code).toBe(revoked)
    await expect(recover(code)).rejects.toEqual(refusedWith('wrong-credentials'))
    await expect(node.login(node.owner.name)).rejects.toEqual(refusedWith('wrong-credentials'))
    await node.signIn(node.owner.name, newPassword)
    await recover(another)
  })

  test('regression: an owner who lost password and codes gets a new code from root on the machine, and it is told', async () => {
    const { node } = shared
    const local = { name: node.owner.name, proof: 'A'.repeat(43) }
    await expect(node.api().local.ownerCode.mutate(local)).rejects.toEqual(refusedWith('forbidden'))
    const make = async () => {
      const words = ['recovery-codes', 'owner', '--data', node.dataDir, '--port', String(node.port), '--json']
      const { out, err } = await runCommand(words)
      expect(err).toBe('')
      return JSON.parse(out) as { owner: string; code: string }
    }
    const newPassword = 'a-new-long-password'
    const recover = ({ owner, code }: { owner: string; code: string }) =>
      node.api().auth.recover.mutate({ name: owner, code, newPassword })
    await recover(await make())
    await expect(recover({ owner: ownerName, code: node.recoveryCodes[9] ?? '' })).rejects.toEqual(
      refusedWith('wrong-credentials'),
    )
    const owner = await node.signIn(ownerName, newPassword)
    expect((await owner.api.overview.status.query()).alerts).toMatchObject([{ code: 'owner-code' }])
    await node.stop()
    const offline = await make()
    await node.startAgain()
    await recover(offline)
    const again = await node.signIn(ownerName, newPassword)
    expect((await again.api.overview.status.query()).alerts).toMatchObject([{ code: 'owner-code' }])
    const { rows } = await again.api.audit.search.query({ action: 'auth.owner-code-made' })
    expect(rows).toHaveLength(2)
  })
})

describe('connections', () => {
  test('a person has only so many', async () => {
    const { node } = shared
    const anna = await node.newPerson()
    const clients: RawClient[] = []
    for (let i = 0; i < limits.connectionsPerPerson; i++) clients.push(await node.connect(anna))
    const more = await node.raw()
    await more.next('hello')
    more.send({ t: 'auth', token: anna.token })
    expect(await more.next('error')).toMatchObject({ code: 'too-many', fatal: true })
    expect((await more.closed).code).toBe(4429)
    await clients[0]?.close()
    await node.connect(anna)
    for (const client of clients) client.terminate()
  })

  test('one that does not authenticate in time is closed', async () => {
    expect((await silent.closed).code).toBe(4408)
  })

  test('a node has only so many', async () => {
    await using node = await startNode({ flags: ['--max-connections', '12'] })
    const open: RawClient[] = []
    const tooMany = async () => {
      for (let i = 0; i < 12; i++) open.push(await node.raw())
    }
    await expect(tooMany()).rejects.toThrow()
    // The node counts a connection until its own side has closed too.
    await open.pop()?.close()
    await eventually('room for another connection', () => node.raw().catch(() => null))
  })
})
