/** Clients at an edge node by address: unauthenticated ones cannot exhaust its link, and a token keeps its networks. */
import { randomBytes } from 'node:crypto'
import { closeCodes } from '@holdfast/api/contract/frames'
import { expect, test } from 'vitest'
import { limitLink } from '../edge-harness.ts'
import { testPassword } from '../harness.ts'
import { RawClient } from '../raw-client.ts'
import { settled } from '../settled.ts'
import { sharedNode } from '../shared-facility.ts'

const hourKb = 300
const hourBytes = hourKb * 1024
const madeUpToken = () => randomBytes(32).toString('base64url')

const shared = sharedNode({}, () => ({ env: { HOLDFAST_TRUSTED_PROXIES: '127.0.0.0/8' } }))

/** A site whose link has a cap, and whose clients come from the address that they name. All tests together stay below the cap. */
async function cappedSite() {
  const core = shared.node
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna])
  const edge = await shared.edge()
  // An unknown token could not be looked up once the quota for unauthenticated clients is exhausted.
  await edge.node.metrics(core.owner)
  const client = await edge.node.connect(anna)
  // The first write after a raised cap refills the quotas.
  for (const text of [hourKb - 1, hourKb]) {
    await limitLink(core, edge, { text })
    await settled(core, edge.node)
    await client.say(channel, 'before')
  }
  const post = async (from: string, path: string, input: object, more: Record<string, string> = {}) => {
    const headers = { 'content-type': 'application/json', 'x-forwarded-for': from, ...more }
    const body = JSON.stringify(input)
    // A refused body can end its connection, so each request has its own.
    const http = edge.node.http()
    return (await http.call(`/trpc/${path}`, { method: 'POST', headers, body }).catch(() => null))?.status
  }
  const signIn = (from: string, name: string) => post(from, 'auth.login', { name, password: testPassword })
  const before = edge.line.bytes
  const lineBytes = () => edge.line.bytes - before
  return { home: core, edge, anna, channel, client, post, signIn, lineBytes }
}

test('regression: unauthenticated clients leave most of the hourly cap to signed-in users', async () => {
  const site = await cappedSite()
  const { post, lineBytes, client, channel, anna } = site
  for (let i = 0; i < 3; i++) await post('10.0.0.9', 'auth.login', { name: 'a'.repeat(900_000) })
  expect(lineBytes()).toBeLessThan(8 * 1024)

  expect(await site.signIn('10.0.0.8', anna.name)).toBe(200)
  const statuses = []
  for (let i = 0; i < 60; i++)
    statuses.push(await post(`10.0.1.${i}`, 'auth.login', { name: 'a'.repeat(7000) }))
  expect(statuses).toContain(429)
  expect(lineBytes()).toBeLessThan(hourBytes / 3)
  expect(await client.say(channel, 'after')).toMatchObject({ t: 'ack' })
  const authorization = `Bearer ${anna.token}`
  expect(await post('10.0.0.9', 'messages.post', { channel, text: 'too' }, { authorization })).toBe(200)
})

test('regression: lookups of invented tokens stop at the quota, and sessions known at the site continue', async () => {
  const site = await cappedSite()
  const { home: core, edge, post, lineBytes } = site
  const closeOf = async (from: string) => {
    const client = await RawClient.open(edge.node.port, edge.node.ca, {
      headers: { 'x-forwarded-for': from },
    })
    await client.next('hello')
    client.send({ t: 'auth', token: madeUpToken() })
    return (await client.closed).code
  }
  const statusOf = (from: string, token = madeUpToken()) =>
    post(from, 'auth.logout', {}, { authorization: `Bearer ${token}` })
  const refusals = async () =>
    Number(/budget="allLineHour"\} (\d+)/.exec(await edge.node.metrics(core.owner))?.[1])
  const earlierRefusals = await refusals()
  expect(await statusOf('10.0.0.8')).toBe(401)
  const codes: number[] = []
  for (let i = 0; i < 250; i++) codes.push(await closeOf('10.0.0.9'))
  expect(new Set(codes)).toEqual(new Set([closeCodes.revoked, closeCodes.tooMany]))
  const statuses = []
  for (let i = 0; i < 3; i++) statuses.push(await statusOf('10.0.0.8'))
  expect(statuses).toContain(429)
  expect(lineBytes()).toBeLessThan(hourBytes / 4)
  expect(await refusals()).toBeGreaterThan(earlierRefusals)
  expect(await statusOf('10.0.0.9', site.anna.token)).toBe(200)
})

test('regression: a token that is bound to networks is not good from elsewhere through an edge node that is within them', async () => {
  const core = shared.node
  const channel = await core.newChannel([])
  const edge = await shared.edge()
  const networks = ['127.0.0.0/8', '10.1.0.0/16']
  const { token } = await core.owner.api.tokens.create.mutate({
    name: 'ups',
    channels: [channel],
    can: ['post'],
    networks,
  })
  const statusFrom = async (address: string) => {
    const headers = { authorization: `Bearer ${token}`, 'x-forwarded-for': address }
    const body = JSON.stringify({ channel, text: 'on battery' })
    return (await edge.node.http().call('/api/v1/messages.post', { method: 'POST', headers, body })).status
  }
  expect([await statusFrom('10.1.0.5'), await statusFrom('10.9.0.5')]).toEqual([200, 403])
})
