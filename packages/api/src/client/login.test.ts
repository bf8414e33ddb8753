/** Signing in while a cluster chooses a leader. */
import { decodeJwt } from 'jose'
import { expect, test } from 'vitest'
import { createApi, type Fetch } from './api.ts'
import { deviceKeyOf, generateKeyPair } from './device-key.ts'
import { login } from './login.ts'

const urls = ['https://a:1', 'https://b:1']

/**
 * Two nodes, as the real ones are about proofs: each is good once, also when there was no majority to keep what came of it;
 * a challenge is known to the node that gave it alone.
 * @param refusals how often each of these procedures meets no majority
 */
function cluster(refusals: Record<string, number>) {
  const used = new Set<string>()
  const challenges = new Map<string, string>()
  let enrolled = false
  const refuse = (code: string) => ({
    error: { message: code, code: -32603, data: { holdfast: code, retryAfterMs: 1000 } },
  })
  const answer = (node: string, procedure: string, input: { proof?: string }): object => {
    const { jti, nonce } = input.proof === undefined ? {} : decodeJwt(input.proof)
    if (procedure === 'devices.challenge') challenges.set(node, `${node}${challenges.size}`)
    const challenge = challenges.get(node)
    if (procedure === 'devices.enrol') challenges.delete(node)
    if (procedure === 'devices.enrol' && (challenge === undefined || nonce !== challenge))
      return refuse('proof-invalid')
    if (jti !== undefined && used.has(jti)) return refuse('proof-invalid')
    if (jti !== undefined) used.add(jti)
    // Without a proof there is nothing of which a second try could differ.
    if (input.proof !== undefined && (refusals[procedure] ?? 0) > 0) {
      refusals[procedure]! -= 1
      return refuse('no-quorum')
    }
    if (procedure === 'devices.enrol') enrolled = true
    const proven = input.proof !== undefined && enrolled
    const session = { token: 't', deviceId: proven ? 'd1' : null, deviceStatus: proven ? 'approved' : null }
    const data: Record<string, unknown> = {
      'auth.login': session,
      'devices.mine': [],
      'devices.challenge': { nonce: challenge },
      'devices.enrol': { status: 'approved' },
    }
    return { result: { data: data[procedure] ?? null } }
  }
  const fetch: Fetch = async (url, init) => {
    const { hostname, pathname } = new URL(url)
    const input = typeof init.body === 'string' ? JSON.parse(init.body) : {}
    const body = answer(hostname, pathname.split('/').at(-1) ?? '', input)
    const headers = { 'content-type': 'application/json', date: new Date().toUTCString() }
    return new Response(JSON.stringify(body), { status: 'error' in body ? 503 : 200, headers })
  }
  return { fetch, refusals }
}

test.each(['devices.enrol', 'auth.login'])(
  'regression: %s makes a new proof for each try while there is no majority, at any node',
  async (procedure) => {
    const { fetch, refusals } = cluster({ [procedure]: 3 })
    const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
    const done = await login({ urls, name: 'anna', password: 'x', deviceKey, fetch })
    expect(done.binding).toBe('bound')
    expect(refusals[procedure]).toBe(0)
  },
)

test('regression: a node that goes away after it gave a challenge costs only another one', async () => {
  const { fetch } = cluster({})
  const refused = Object.assign(new Error('refused'), { code: 'ECONNREFUSED' })
  let gone = ''
  const flaky: Fetch = async (url, init) => {
    const { hostname, pathname } = new URL(url)
    if (hostname === gone) throw new TypeError('fetch failed', { cause: refused })
    const answer = await fetch(url, init)
    if (pathname.endsWith('devices.challenge') && gone === '') gone = hostname
    return answer
  }
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  const done = await login({ urls, name: 'anna', password: 'x', deviceKey, fetch: flaky })
  expect([done.binding, gone]).toEqual(['bound', 'a'])
})

test.each([
  ['a 429 response', () => new Response('{}', { status: 429, headers: { 'retry-after': '0.001' } })],
  ['a lost connection', () => Promise.reject(new TypeError('fetch failed'))],
])('regression: a sign-in that is repeated after %s has a new proof', async (_, fail) => {
  const { fetch } = cluster({})
  let failures = 0
  const overloaded: Fetch = async (url, init) => {
    const answer = await fetch(url, init)
    const isProven = url.endsWith('auth.login') && String(init.body).includes('proof')
    return isProven && failures++ === 0 ? await fail() : answer
  }
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
  const done = await login({ urls, name: 'anna', password: 'x', deviceKey, fetch: overloaded })
  expect([done.binding, failures]).toEqual(['bound', 2])
})

const refusal = (holdfast: string, status: number, date = new Date()) =>
  Response.json(
    { error: { message: holdfast, code: -32603, data: { holdfast, retryAfterMs: 1000 } } },
    { status, headers: { date: date.toUTCString() } },
  )

/** A node that asks for a code, and fails each request with `secret` after it has consumed it. */
function consuming(secret: string, fail: () => Response | Promise<Response>) {
  const node = {
    uses: 0,
    fetch: (async (_, { body }) => {
      if (!String(body).includes(secret)) return refusal('code-needed', 401)
      return node.uses++ === 0 ? await fail() : refusal('wrong-credentials', 401)
    }) as Fetch,
  }
  return node
}

const code = { kind: 'code', code: '471108' } as const
const noQuorum = () => refusal('no-quorum', 503)
const newKey = async () => deviceKeyOf(await generateKeyPair({ extractable: false }))

test.each([true, false])(
  'regression: a code is sent once when the quorum is lost (device key: %s)',
  async (hasKey) => {
    const node = consuming(code.code, noQuorum)
    const device = hasKey && { deviceKey: await newKey(), enrolled: true }
    const factor = async () => code
    await expect(
      login({ urls, name: 'anna', password: 'x', factor, fetch: node.fetch, ...device }),
    ).rejects.toMatchObject({ code: 'no-quorum', message: expect.stringContaining('new code') })
    expect(node.uses).toBe(1)
  },
)

test('regression: a single sign-on ticket is not sent again after a lost response', async () => {
  const node = consuming('sealed', () => Promise.reject(new TypeError('fetch failed')))
  await expect(login({ urls, name: 'anna', ssoTicket: 'sealed', fetch: node.fetch })).rejects.toThrow(
    'The outcome of this request is unknown',
  )
  expect(node.uses).toBe(1)
})

test.each([
  ['no-quorum', noQuorum],
  ['wrong-credentials', () => refusal('wrong-credentials', 401, new Date(Date.now() + 30_000))],
])('regression: a re-authentication sends its code once when it fails with %s', async (error, fail) => {
  const node = consuming(code.code, fail)
  const api = createApi({ urls, token: 't', deviceKey: await newKey(), fetch: node.fetch })
  await expect(api.auth.prove.mutate(code)).rejects.toMatchObject({ code: error })
  expect(node.uses).toBe(1)
})
