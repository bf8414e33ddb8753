import { createPrivateKey, sign } from 'node:crypto'
import { isIP } from 'node:net'
import type { DiscoverySettings, PeerView } from '@holdfast/api/contract/discovery'
import type { Config } from '../../../config/config.ts'
import type { Listeners } from '../../../data/changes.ts'
import type { News, Part } from '../../../data/part.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import type { StateView } from '../../../data/state-view.ts'
import { httpsUrl, isLoopbackHost } from '../../../platform/addresses.ts'
import { version } from '../../../platform/version.ts'
import { isRestoreDrill } from '../../../state/restore-drill.ts'
import { restoredFrom } from '../../../state/timelines.ts'
import { Discovery, type OtherNode } from './discovery.ts'
import { dnsRecords } from './dns-records.ts'
import type { Peer } from './peer-map.ts'

export interface AnnouncedOptions {
  core: StateView
  config: Pick<Config, 'beaconPort' | 'publicPort' | 'host'>
  nodeSettings: {
    read(): { discovery: DiscoverySettings }
    /** Receives the running discovery, so that changes of the settings take effect. */
    attach(discovery: Discovery): void
  }
  siteName: string
  httpsPort: () => number
  /** At an edge node; null elsewhere. */
  remoteCore: Pick<RemoteCore, 'state'> | null
}

/** Is told where somebody may be a copy of this node. */
interface CopyFinder {
  suspect(address: string, port: number): void
}

/** Announces this node on its networks; one without a facility can so be found by a cluster that takes it in. */
export class Announced implements Part {
  readonly name = 'discovery'
  readonly service = 'discovery'
  readonly hears: Partial<News> = {
    setUp: () => void this.#restart(),
    certificates: () => void this.#followCa(),
    givesWay: (isSo) => void this.silence(isSo),
  }
  readonly committed: Listeners = {
    setting: () => {
      if (this.#awaitsDrillEnd) void this.#announce()
    },
  }
  readonly api = {
    discovery: { peers: () => this.#peers(), dns: () => dnsRecords(this.#o.core.directory) },
  }
  readonly #o: AnnouncedOptions
  readonly #copies: CopyFinder | undefined
  #discovery: Discovery | null = null
  /** Fingerprint of the CA that is announced. */
  #ca = ''
  #isSilent = false
  #isStopped = false
  #awaitsDrillEnd = false

  /** @param copies absent where nobody looks for any */
  constructor(options: AnnouncedOptions, copies?: CopyFinder) {
    this.#o = options
    this.#copies = copies
  }

  /** The start does not wait for the networks. */
  start(): void {
    this.#isStopped = false
    void this.#announce()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#discovery?.stop()
  }

  /** The node has another name and a facility from now on. */
  async #restart(): Promise<void> {
    const before = this.#discovery
    await before?.stop()
    // Of two restarts at once the first one announces what both were for.
    if (this.#discovery === before) await this.#announce()
  }

  /** People compare the fingerprint that is announced, and commands look for their facility by it. */
  async #followCa(): Promise<void> {
    if (this.#discovery !== null && this.#ca !== this.#o.core.folder.caFingerprint.hex) await this.#restart()
  }

  /** A copy of a node that gives way is found by nobody. */
  async silence(isSilent: boolean): Promise<void> {
    if (isSilent === this.#isSilent) return
    this.#isSilent = isSilent
    await (isSilent ? this.#discovery?.stop() : this.#announce())
  }

  async #announce(): Promise<void> {
    // The live facility's clients must not find a drill, and the live node would report it as a clone.
    this.#awaitsDrillEnd = isRestoreDrill(this.#o.core.directory)
    if (this.#isSilent || this.#isStopped || this.#awaitsDrillEnd) return
    const { core, config, nodeSettings, siteName, httpsPort } = this.#o
    const { folder, db, directory, logger } = core
    const key = createPrivateKey(folder.trust.node.key)
    this.#ca = folder.caFingerprint.hex
    this.#discovery = new Discovery({
      identity: {
        nodeId: folder.identity.nodeId,
        nodeName: folder.identity.nodeName,
        facility: directory.settings.get('facility'),
        siteName,
        httpsPort: config.publicPort || httpsPort(),
        version,
        caFingerprint: this.#ca,
      },
      certificate: folder.trust.node.certificate,
      sign: (bytes) => sign('sha256', bytes, { key, dsaEncoding: 'ieee-p1363' }),
      host: announcedHost(config),
      settings: nodeSettings.read().discovery,
      log: logger,
      others: () => this.#atCore(),
      onCopy: (address, port) => this.#copies?.suspect(address, port),
      formerIds: restoredFrom(db, folder.identity.nodeId),
      ports: { beacon: config.beaconPort },
    })
    nodeSettings.attach(this.#discovery)
    await this.#discovery.start()
  }

  /** Their clients here may reach them too, if only as long as this node is away. */
  #atCore(): OtherNode[] {
    const { remoteCore, core, siteName } = this.#o
    if (remoteCore === null) return []
    const { directory, db, folder } = core
    const certificateOf = db.prepare('SELECT certificate FROM node WHERE id = ?').pluck()
    return [...directory.nodes.values()].flatMap(({ id, name, address, httpsPort, version: runs }) => {
      const certificate = String(certificateOf.get(id) ?? '')
      const at = address !== null && httpsPort !== null ? httpsUrl(address, httpsPort) : remoteCore.state.url
      if (certificate === '' || !URL.canParse(at)) return []
      const { hostname, port } = new URL(at)
      const host = hostname.replace(/^\[|\]$/g, '')
      if (isIP(host) === 0) return []
      const identity = {
        nodeId: id,
        nodeName: name,
        siteName,
        version: runs || version,
        facility: directory.settings.get('facility'),
        httpsPort: Number(port || 443),
        caFingerprint: folder.caFingerprint.hex,
      }
      return [{ identity, certificate, addresses: [host] }]
    })
  }

  #peers(): PeerView[] {
    const { nodeId } = this.#o.core.folder.identity
    return (this.#discovery?.peers() ?? []).map((peer) => peerView(peer, nodeId))
  }
}

/** A node that listens on loopback and has a `publicPort` announces a proxy on its machine, at all of the machine's addresses. */
export function announcedHost({ host, publicPort }: Pick<Config, 'host' | 'publicPort'>): string {
  return isLoopbackHost(host) && publicPort !== 0 ? '::' : host
}

function peerView(peer: Peer, ownNodeId: string): PeerView {
  return {
    nodeId: peer.nodeId ?? '',
    name: peer.nodeName ?? peer.key,
    facility: peer.facility ?? '',
    setUp: (peer.facility ?? '') !== '',
    addresses: peer.addresses,
    port: peer.port,
    origin: peer.origins.join(', '),
    verified: peer.verified,
    lastSeenAt: peer.lastSeenAt ?? 0,
    self: peer.nodeId === ownNodeId,
  }
}
