/** Peer servers and links on loopback for tests, with certificates of a real interconnect authority. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Clock, systemClock } from '../platform/clock.ts'
import { createLogger } from '../platform/logger.ts'
import { createAuthority, createKeyPair, type KeyedCertificate } from '../trust/ca.ts'
import { keyHash } from '../trust/certificates.ts'
import { newNodeCertificate } from '../trust/files.ts'
import { type PeerAddress, PeerClient } from './peer-client.ts'
import { PeerLinks } from './peer-links.ts'
import { type KnownMember, PeerServer, type PeerServerOptions } from './peer-server.ts'
import type { PeerMaterial } from './peer-tls.ts'
import type { SnapshotSource } from './snapshot-sender.ts'

export const generation = 'g_1'
export const silent = createLogger({ level: 'silent' })

/** The id of the numbered test node. */
export const nodeIdOf = (n: number): string => `n_${String(n).padStart(20, '0')}`

export function makeInterconnect(name = 'Interconnect'): Promise<KeyedCertificate> {
  return createAuthority({ facility: name, permitted: null, nowMs: Date.now() })
}

/** One authority for all tests of a file: making keys takes time. */
export const interconnect = makeInterconnect()

export async function materialOf(
  nodeId: string,
  authority: KeyedCertificate | Promise<KeyedCertificate> = interconnect,
): Promise<PeerMaterial> {
  const { privateKey: key } = createKeyPair()
  const certificate = await certificateOf(nodeId, key, authority)
  return { key, certificate, authority: (await authority).certificate }
}

export async function certificateOf(
  nodeId: string,
  key: string,
  authority: KeyedCertificate | Promise<KeyedCertificate> = interconnect,
): Promise<string> {
  const request = { nodeName: nodeId, hostnames: [], ipAddresses: [], nowMs: Date.now() }
  return (await newNodeCertificate(await authority, request, key)).certificate
}

/** Of the state by which every peer knows its members. */
export const stateIndex = 7

const noSnapshots: SnapshotSource = {
  take: () => Promise.reject(new Error('this test makes no snapshots')),
}

/** A node as its peers see it. */
export class TestPeer implements AsyncDisposable {
  readonly nodeId: string
  readonly members = new Map<string, KnownMember>()
  readonly foreign: [generation: string, nodeId: string][] = []
  /** What others said of this node not being a member. */
  readonly disowned: [index: number, nodeId: string][] = []
  generation = generation
  material: PeerMaterial
  readonly links: PeerLinks
  readonly server: PeerServer
  port = 0

  private constructor(nodeId: string, material: PeerMaterial, overrides: TestPeerOptions) {
    this.nodeId = nodeId
    this.material = material
    const common = { material: () => this.material, generation: () => this.generation, logger: silent }
    this.links = new PeerLinks({
      ...common,
      onForeignGeneration: (theirs, from) => void this.foreign.push([theirs, from]),
      onNotMember: (index, from) => void this.disowned.push([index, from]),
      clock: overrides.clock ?? systemClock,
    })
    this.server = new PeerServer({
      ...common,
      host: '127.0.0.1',
      port: 0,
      memberOf: (id) => this.members.get(id) ?? null,
      whyTooOld: () => null,
      index: () => stateIndex,
      status: () => ({ nodeId }),
      calls: {},
      streams: {},
      snapshots: noSnapshots,
      notReady: () => null,
      acceptChannel: (socket, from) => this.links.accept(socket, from.nodeId),
      ...overrides.server,
    })
  }

  static async start(n: number, overrides: TestPeerOptions = {}): Promise<TestPeer> {
    const nodeId = nodeIdOf(n)
    const peer = new TestPeer(nodeId, overrides.material ?? (await materialOf(nodeId)), overrides)
    peer.port = (await peer.server.start()).port
    peer.links.start()
    return peer
  }

  get peerKey(): string {
    return keyHash(this.material.certificate)
  }

  /** Where it is, and its key. */
  get address(): PeerAddress {
    return { nodeId: this.nodeId, peerKey: this.peerKey, address: '127.0.0.1', peerPort: this.port }
  }

  /** Treats the other one as a member, with the key that it has now. */
  knows(...others: { nodeId: string; peerKey: string | null }[]): this {
    for (const { nodeId, peerKey } of others) this.members.set(nodeId, { nodeId, name: nodeId, peerKey })
    return this
  }

  /** A client of this node that asks the other one. */
  clientOf(other: TestPeer): PeerClient {
    return new PeerClient({
      member: other.address,
      material: () => this.material,
      generation: () => this.generation,
      onForeignGeneration: (theirs, from) => void this.foreign.push([theirs, from]),
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.links.stop()
    await this.server[Symbol.asyncDispose]()
  }
}

export interface TestPeerOptions {
  material?: PeerMaterial
  clock?: Clock
  server?: Partial<PeerServerOptions>
}

/** Waits until it holds, for as long as a loaded machine may need. */
export async function until(what: string, holds: () => boolean): Promise<void> {
  for (let waited = 0; waited < 20_000; waited += 10) {
    if (holds()) return
    await sleep(10)
  }
  throw new Error(`not in time: ${what}`)
}
