import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { connect as connectTcp } from 'node:net'
import { connect } from 'node:tls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { describe, expect, it, vi } from 'vitest'
import { createKeyPair, issueDeviceCertificate } from '../trust/ca.ts'
import { peerBounds } from './bounds.ts'
import { ForeignGenerationError, PeerError } from './errors.ts'
import {
  certificateOf,
  generation,
  interconnect,
  makeInterconnect,
  materialOf,
  TestPeer,
  type TestPeerOptions,
  until,
} from './peer-fixture.ts'
import { peerContext } from './peer-tls.ts'

/** A server that knows its caller as a member. */
async function pair(server: TestPeerOptions['server'] = {}) {
  const asked = await TestPeer.start(1, { server })
  const asking = await TestPeer.start(2)
  asked.knows(asking)
  const client = asking.clientOf(asked)
  return {
    asked,
    asking,
    client,
    async [Symbol.asyncDispose]() {
      client[Symbol.dispose]()
      await asking[Symbol.asyncDispose]()
      await asked[Symbol.asyncDispose]()
    },
  }
}

const fault = async (asking: Promise<unknown>): Promise<unknown> => {
  const error = await asking.then(
    () => null,
    (reason: unknown) => reason,
  )
  if (!(error instanceof PeerError)) return error
  expect(error.message).not.toContain('\n')
  return error.fault
}

describe('what members ask of each other', () => {
  it('is answered, again on the same connection, with the state and with what an operation returns', async () => {
    const heard: unknown[] = []
    await using peers = await pair({
      status: () => ({ index: 7 }),
      calls: {
        'member.remove': async (payload, from) => {
          heard.push(payload, from)
          return { done: true }
        },
        nothing: async () => undefined,
      },
    })
    const { client, asking } = peers
    expect(await client.status()).toEqual({ index: 7 })
    expect(await client.call('member.remove', { nodeId: 'ü' })).toEqual({ done: true })
    expect(await client.call('nothing', null)).toBeNull()
    expect(heard).toEqual([{ nodeId: 'ü' }, { nodeId: asking.nodeId, name: asking.nodeId }])
  })

  it('is refused with the code and message that the operation gives', async () => {
    await using peers = await pair({
      calls: {
        remove: async () => {
          throw new HoldfastError('conflict', 'The leader cannot be removed.', { retryAfterMs: 70 })
        },
        forbid: async () => {
          throw new HoldfastError('forbidden', 'Not so.')
        },
        fail: async () => {
          throw new Error('secret detail')
        },
      },
    })
    const { client } = peers
    await expect(client.call('remove', 1)).rejects.toMatchObject({
      name: 'HoldfastError',
      code: 'conflict',
      message: 'The leader cannot be removed.',
      retryAfterMs: 70,
    })
    await expect(client.call('forbid', 1)).rejects.toMatchObject({ name: 'HoldfastError', code: 'forbidden' })
    await expect(client.call('toString', 1)).rejects.toMatchObject({ code: 'not-found' })
    const failed = client.call('fail', 1)
    await expect(failed).rejects.toMatchObject({ code: 'internal' })
    await expect(failed).rejects.not.toThrow(/secret/)
  })

  it('ends in time when the other one does not answer', async () => {
    await using peers = await pair({ calls: { hang: () => new Promise(() => {}) } })
    expect(await fault(peers.client.call('hang', 1, { timeoutMs: 100 }))).toBe('timeout')
  })

  it('is bounded in size and in number', async () => {
    let end = () => {}
    const held = new Promise<void>((resolve) => {
      end = resolve
    })
    const hold = vi.fn(() => held)
    await using peers = await pair({
      calls: { hold, large: async () => 'x'.repeat(peerBounds.bodyBytes) },
    })
    const { asked, asking, client } = peers
    await expect(client.call('hold', 'x'.repeat(peerBounds.bodyBytes))).rejects.toMatchObject({
      code: 'too-large',
    })
    await expect(client.call('large', 1)).rejects.toMatchObject({ code: 'too-large' })
    expect(await rawPost(asked, asking, peerBounds.bodyBytes + 1)).toMatch(/^HTTP\/1\.1 413 /)
    // Several clients, for one has fewer sockets than a member may have requests.
    const clients = Array.from({ length: 5 }, () => asking.clientOf(asked))
    const outcomes: Promise<string>[] = []
    // One after the other: on a busy machine 35 handshakes at once take longer than a client waits for one.
    for (let n = 1; n <= 35; n++) {
      const call = clients[n % clients.length]!.call('hold', 1, { timeoutMs: 60_000 })
      outcomes.push(
        call.then(
          () => 'done',
          ({ code }) => code,
        ),
      )
      await until('it has come', () => hold.mock.calls.length + asked.server.refused.busy === n)
    }
    end()
    const codes = await Promise.all(outcomes)
    expect(codes.filter((code) => code === 'done')).toHaveLength(peerBounds.requestsPerMember)
    expect(codes.filter((code) => code === 'busy')).toHaveLength(35 - peerBounds.requestsPerMember)
    for (const each of clients) each[Symbol.dispose]()
  })
})

describe('who may ask', () => {
  it('nobody without a certificate of a node', async () => {
    await using peers = await pair()
    const { asked } = peers
    const bare = connect({ port: asked.port, host: '127.0.0.1', rejectUnauthorized: false })
    bare.on('error', () => {})
    bare.resume()
    await new Promise((resolve) => bare.once('close', resolve))
    await until('it is counted', () => asked.server.refused.handshakes > 0)
  })

  it('regression: nobody whose certificate has no subject at all, which ended the node on either side', async () => {
    const request = 'req -x509 -newkey ed25519 -nodes -subj / -keyout -'.split(' ')
    const pem = execFileSync('openssl', request, { encoding: 'utf8', stdio: 'pipe' })
    await using peers = await pair()
    const { asked, asking } = peers
    await using nameless = await TestPeer.start(3, {
      material: { ...asking.material, key: pem, certificate: pem },
    })
    using client = nameless.clientOf(asked)
    expect(await fault(client.status())).toBeTypeOf('string')
    await until('it is counted', () => asked.server.refused.handshakes > 0)
    using misled = asking.clientOf(nameless)
    await expect(misled.status()).rejects.toThrow('without a name')
  })

  it('no device, whichever authority issued for it', async () => {
    await using peers = await pair()
    const { asked } = peers
    const keys = createKeyPair()
    const publicKey = await jwkOf(keys.publicKey)
    const request = {
      deviceId: 'd_1',
      personName: 'anna',
      deviceName: 'Tablet',
      publicKey,
      nowMs: Date.now(),
    }
    const authority = (await interconnect).certificate
    for (const issuer of [await makeInterconnect('Facility'), await interconnect]) {
      const { certificate } = await issueDeviceCertificate(issuer, request)
      await using device = await TestPeer.start(2, {
        material: { key: keys.privateKey, certificate, authority },
      })
      using client = device.clientOf(asked)
      expect(await fault(client.status())).toBe('not-member')
    }
  })

  it('regression: nobody who has the authority and makes a certificate in the name of a member', async () => {
    await using peers = await pair({ snapshots: { take: () => Promise.reject(new Error('it was given')) } })
    const { asked, asking } = peers
    await using thief = await TestPeer.start(2, { material: await materialOf(asking.nodeId) })
    using client = thief.clientOf(asked)
    expect(await fault(client.status())).toBe('not-member')
    expect(await fault(client.call('cluster.invite', {}))).toBe('not-member')
    const { signal } = new AbortController()
    expect(await fault(client.openSnapshot({ signal, wantedRevision: 0 }))).toBe('not-member')
    thief.links.setPeers([asked.address])
    await until('its channel is refused', () => thief.links.state()[0]?.problem === 'not-member')
  })

  it('a member by its key, whichever authority issued its certificate; without a known key by the authority', async () => {
    await using peers = await pair()
    const { asked, asking } = peers
    const ofOther = await materialOf(asking.nodeId, makeInterconnect())
    asking.material = { ...ofOther }
    using client = asking.clientOf(asked)
    expect(await fault(client.status())).toBe('not-member')
    asked.knows(asking)
    expect(await client.status()).toEqual({ nodeId: asked.nodeId })
    asked.knows({ nodeId: asking.nodeId, peerKey: null })
    expect(await fault(client.status())).toBe('not-member')
    asking.material = await materialOf(asking.nodeId)
    using vouched = asking.clientOf(asked)
    expect(await vouched.status()).toEqual({ nodeId: asked.nodeId })
  })

  it('no node that is not a member, or not any more, also in the middle of a request', async () => {
    await using peers = await pair({ calls: { hold: () => new Promise(() => {}) } })
    const { asked, client, asking } = peers
    const held = fault(client.call('hold', 1))
    await client.status()
    asked.members.clear()
    asked.server.recheck()
    expect(await held).toBe('unreachable')
    expect(await fault(client.status())).toBe('not-member')
    await using other = await TestPeer.start(3)
    using stranger = other.clientOf(asked)
    expect(await fault(stranger.status())).toBe('not-member')
    asked.knows(asking)
    expect(await client.status()).toEqual({ nodeId: asked.nodeId })
  })

  it('no node of another generation; who asked learns of the other one, who was asked does nothing', async () => {
    await using peers = await pair()
    const { asked, asking, client } = peers
    asking.generation = 'g_2'
    const error = await client.status().catch((reason: unknown) => reason)
    expect(error).toBeInstanceOf(ForeignGenerationError)
    expect(error).toMatchObject({ fault: 'foreign-generation', generation, nodeId: asked.nodeId })
    expect(asking.foreign).toEqual([[generation, asked.nodeId]])
    // A node that was left behind by a recovery is no member any more; it still learns of the new generation.
    asked.members.clear()
    expect(await fault(client.status())).toBe('foreign-generation')
    expect(asked.foreign).toEqual([])
  })

  it('only the node that was meant answers: an address that now leads to another one is refused', async () => {
    await using peers = await pair()
    const { asked, asking } = peers
    await using third = await TestPeer.start(3)
    third.knows(asking)
    const heard: string[] = []
    const at = ({ port }: TestPeer) => ({ address: { ...asked.address, peerPort: port } }) as TestPeer
    using client = asking.clientOf(at(third))
    expect(await fault(client.status())).toBe('wrong-node')
    await using fake = await TestPeer.start(1, {
      server: {
        calls: {
          tell: async (secret) => {
            heard.push(String(secret))
          },
        },
      },
    })
    fake.knows(asking)
    using misled = asking.clientOf(at(fake))
    expect(await fault(misled.call('tell', 'secret'))).toBe('not-trusted')
    expect(heard).toEqual([])
  })

  it('a port on which nobody listens is unreachable', async () => {
    await using peers = await pair()
    const { asked, client } = peers
    await asked[Symbol.asyncDispose]()
    expect(await fault(client.status())).toBe('unreachable')
  })
})

it('takes renewed certificates into use, and refuses bad ones', async () => {
  await using peers = await pair()
  const { asked, client, asking } = peers
  const old = asked.material
  expect(await client.status()).toBeTruthy()
  const { nodeId } = asked
  asked.material = { ...old, certificate: await certificateOf(nodeId, old.key) }
  asked.server.reload()
  using fresh = asking.clientOf(asked)
  expect(await fresh.status()).toBeTruthy()
  using again = asking.clientOf(asked)
  asked.material = { ...old, certificate: 'none' }
  expect(() => asked.server.reload()).toThrow()
  expect(await again.status()).toBeTruthy()
})

async function jwkOf(spkiPem: string) {
  const { createPublicKey } = await import('node:crypto')
  return createPublicKey(spkiPem).export({ format: 'jwk' }) as {
    kty: 'EC'
    crv: 'P-256'
    x: string
    y: string
  }
}

/** The first line and more of the answer to a body that our own client would not send. */
function rawPost(asked: TestPeer, asking: TestPeer, bytes: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      ...peerContext(asking.material),
      port: asked.port,
      host: '127.0.0.1',
      rejectUnauthorized: false,
    })
    let text = ''
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString()
    })
    socket.on('error', reject)
    socket.on('close', () => resolve(text))
    socket.write(
      `POST /peer/v1/call HTTP/1.1\r\nHost: x\r\nConnection: close\r\nholdfast-generation: ${generation}\r\nContent-Length: ${bytes}\r\n\r\n`,
    )
    socket.write(Buffer.alloc(bytes, 'x'))
  })
}

it('regression: a machine that opens connections and says nothing leaves room for the members', async () => {
  await using peers = await pair({ status: () => ({ index: 7 }) })
  using silent = new DisposableStack()
  for (let i = 0; i < peerBounds.connections; i++) {
    const socket = connectTcp({ host: '127.0.0.1', port: peers.asked.port, localAddress: '127.0.0.9' })
    silent.defer(() => void socket.destroy())
    await once(
      socket.on('error', () => {}),
      'connect',
    )
  }
  expect(await peers.client.status()).toEqual({ index: 7 })
})
