import type { PresenceState } from '@holdfast/api/contract/frames'
import type { Reach, UnreachableReason } from '@holdfast/api/contract/reach'
import type { Log } from '../../../log/log.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { commandTypes, type SeenCommand } from '../../../state/commands.ts'
import type { ChannelRecord, Directory, EdgeRecord, PersonRecord } from '../../../state/directory.ts'
import {
  type Attendance,
  type ConnectionObserver,
  type ObservedConnection,
  originOf,
  presenceOf,
} from './attendance.ts'
import { ConnectionViews, edgeOf, type ReportedConnection } from './connection-views.ts'
import {
  inParts,
  type PeerDevice,
  type PeerPerson,
  type PresenceMessage,
  type PresencePeers,
  presenceKind,
  wholeOf,
} from './presence-peers.ts'
import { commonObstacle, obstacleOf, ReachLosses } from './reach.ts'
import { Receipts } from './receipts.ts'
import { RemotePresence } from './remote-presence.ts'

/** Changes gather for so long before they are told. */
const tellMs = 1000
/** How often last signs of life are stored. */
const storeMs = 60_000
/** People and devices in one command. */
const maxSeen = 1000

/** A client's own name as other nodes get it. */
const clientLength = 200

interface PresenceOptions {
  directory: Directory
  log: Log
  clock: Clock
  site: string
  /** Reads the site from which a person last connected. */
  lastSite?: (personId: string) => string
}

/**
 * Who is here, from this node's own connections and, in a cluster, from what the other nodes tell of theirs; honest about
 * its age, coalesced, and never in the way of a message.
 */
export class Presence {
  private readonly directory: Directory
  private readonly log: Log
  private readonly clock: Clock
  private readonly views: ConnectionViews
  private readonly losses: ReachLosses
  private readonly storedSite: PresenceOptions['lastSite']
  /** Each person's last site: read once from the database, then updated as connections end. */
  private readonly lastSites = new Map<string, string>()
  private observer: ConnectionObserver | null = null
  private readonly here = new Map<string, Set<Attendance>>()
  private readonly lastSeen = new Map<string, number>()
  private readonly deviceSeen = new Map<string, number>()
  private readonly changedPeople = new Set<string>()
  private readonly unstored = new Set<string>()
  private readonly unstoredDevices = new Set<string>()
  private readonly listeners = new Set<(people: PresenceState[]) => void>()
  /** Who is connected to the other nodes; nobody on a single node. */
  private readonly remote: RemotePresence
  /** The other nodes, and what they have to be told; null on a single node. */
  private others: { nodeName: string; peers: PresencePeers; untold: Set<string> } | null = null
  /** Numbers the whole states that this node has told. */
  private round = 0
  /**
   * Edge nodes that have followed this one, and how they are told; null: they do not follow it now. This node speaks for them to the
   * others, and for all others to them.
   */
  private readonly edges = new Map<string, ((payload: PresenceMessage) => void) | null>()
  /** This node has been unable to write for longer than an election. */
  isIsolated = false
  /** Hears at once of each change of a person's connections, also of one that is undone before `onChange` reports. */
  onEachChange: (personId: string) => void = () => {}
  /** Called at most once a minute when a last-seen time advances. Presence is unchanged, so clients get no frame. */
  onSeen: (personId: string) => void = () => {}
  private changes = 0
  private teller: NodeJS.Timeout | null = null
  readonly receipts = new Receipts((message) => {
    this.others?.peers.send(presenceKind, message)
    for (const tell of this.edges.values()) tell?.(message)
  })
  readonly jobs = [new Job({ name: 'last-seen', everyMs: storeMs, run: () => this.store() })]

  constructor(options: PresenceOptions) {
    this.directory = options.directory
    this.log = options.log
    this.clock = options.clock
    this.views = new ConnectionViews(options.directory, options.site)
    this.losses = new ReachLosses(options.clock)
    this.storedSite = options.lastSite
    this.remote = new RemotePresence({
      clock: this.clock,
      receipts: this.receipts,
      onChanged: (personId) => {
        if (this.edges.size > 0) this.others?.untold.add(personId)
        this.due(personId)
      },
      onSeen: (personId, at) => {
        if (at > (this.lastSeen.get(personId) ?? 0)) this.lastSeen.set(personId, at)
      },
      onEnded: (personId, device, at) => this.ended(personId, this.views.observed(device), at),
    })
  }

  /** Rises at once with each change of anybody's connections. */
  get version(): number {
    return this.changes
  }

  observe(observer: ConnectionObserver): void {
    this.observer = observer
  }

  /** Shares with the other nodes of a cluster from now on; once, before `start`. */
  join(peers: PresencePeers, own: { nodeName: string }): void {
    this.others = { nodeName: own.nodeName, peers, untold: new Set() }
    peers.on(presenceKind, (payload, from) => this.remote.heard(payload, from))
    peers.onGone((nodeId) => this.remote.gone(nodeId))
    peers.onStale((nodeId) => this.tellAll(nodeId))
  }

  /** An edge node follows this one: it hears of everybody who is not there. */
  follow(edgeId: string, tell: (payload: PresenceMessage) => void): void {
    this.edges.set(edgeId, tell)
    const present = new Set([...this.here.keys(), ...this.remote.people()])
    const people = [...present].map((personId) => this.elsewhere(personId, edgeId))
    this.round += 1
    for (const message of [...wholeOf(people, this.round), ...this.receipts.all()]) tell(message)
  }

  /** An edge node says who is connected to it. */
  heard(edgeId: string, payload: PresenceMessage): void {
    this.remote.heard(payload, edgeId)
  }

  unfollow(edgeId: string): void {
    this.edges.set(edgeId, null)
    this.remote.gone(edgeId)
  }

  start(): void {
    this.losses.start()
  }

  stop(): void {
    if (this.teller) clearTimeout(this.teller)
    this.remote.stop()
    this.store()
  }

  /** While this node cannot write, its connections do not make anyone reachable. */
  setIsolated(isIsolated: boolean): void {
    if (isIsolated === this.isIsolated) return
    this.isIsolated = isIsolated
    for (const personId of this.here.keys()) {
      this.others?.untold.add(personId)
      this.due(personId)
    }
  }

  connected(connection: Attendance): void {
    const { personId } = connection
    const here = this.here.get(personId)
    if (here) here.add(connection)
    else this.here.set(personId, new Set([connection]))
    this.changed(connection)
  }

  disconnected(connection: Attendance): void {
    const here = this.here.get(connection.personId)
    if (here === undefined) return
    if (here.delete(connection))
      this.ended(connection.personId, this.views.observed(this.reported(connection)), this.clock.now())
    if (here.size === 0) this.here.delete(connection.personId)
    this.changed(connection)
  }

  changed(connection: Attendance): void {
    if (connection.pager) this.sawDevice(connection.deviceId, this.clock.now())
    else this.seen(connection.personId, connection.deviceId)
    this.others?.untold.add(connection.personId)
    this.due(connection.personId)
  }

  /** A sign of life that is no connection of the client protocol: a call of the API. */
  seen(personId: string, deviceId: string | null): void {
    const now = this.clock.now()
    const before = (deviceId === null ? this.lastSeen.get(personId) : this.deviceSeen.get(deviceId)) ?? 0
    this.lastSeen.set(personId, now)
    this.unstored.add(personId)
    this.sawDevice(deviceId, now)
    if (Math.floor(before / storeMs) !== Math.floor(now / storeMs)) this.onSeen(personId)
  }

  private sawDevice(deviceId: string | null, now: number): void {
    if (deviceId === null) return
    this.deviceSeen.set(deviceId, now)
    this.unstoredDevices.add(deviceId)
  }

  /** Everybody who is not erased. */
  list(withDevices = true): PresenceState[] {
    return [...this.directory.people.values()]
      .filter((person) => person.status !== 'erased')
      .map((person) => (withDevices ? this.stateOf(person) : this.stateWith(person, [])))
  }

  of(personId: string): PresenceState['state'] {
    return presenceOf(this.everywhere(personId).filter(({ pager }) => !pager))
  }

  ofDevice({ id, personId }: { id: string; personId: string }): PresenceState['state'] {
    return presenceOf(this.everywhere(personId).filter((each) => each.deviceId === id))
  }

  /**
   * The device that can sound an alarm of the channel now, at any node; null: the person is unreachable.
   * @param mustSound a terminal does not count
   */
  reachOf(personId: string, channel?: ChannelRecord, mustSound = false): Reach | null {
    const connections = this.sounding(personId, channel).filter(
      ({ client }) => !mustSound || !client.startsWith('holdfast-cli/'),
    )
    if (connections.length === 0) return null
    return connections.some(({ pager }) => pager) ? 'pager' : 'chat'
  }

  /** Why `reachOf` is null; null if the person is reachable. */
  unreachableReason(personId: string, channel?: ChannelRecord): UnreachableReason | null {
    return commonObstacle(this.reportedOf(personId).map((each) => obstacleOf(this.directory, each, channel)))
  }

  /** Whether a device is connected, but reports that it cannot sound or does not respond. */
  isSilent({ id, personId }: { id: string; personId: string }): boolean {
    const connections = this.reportedOf(personId).filter((each) => each.id === id)
    return connections.length > 0 && connections.every(({ silent }) => silent !== undefined)
  }

  /** How long an unreachable person has been so, at most since this node started. */
  unreachableForMs(personId: string): number {
    return this.losses.msSinceLoss(personId)
  }

  /** A connection to another node or site may exist for this long before this node hears of it. */
  get lagMs(): number {
    return this.others === null && this.edges.size === 0 ? 0 : 3 * tellMs
  }

  private sounding(personId: string, channel?: ChannelRecord): ReportedConnection[] {
    return this.reportedOf(personId).filter((each) => obstacleOf(this.directory, each, channel) === null)
  }

  /** The edge nodes that a device is connected to. */
  edgesOf({ id, personId }: { id: string; personId: string }): EdgeRecord[] {
    return this.reportedOf(personId).flatMap((each) => (each.id === id && edgeOf(this.directory, each)) || [])
  }

  personSeenAt(person: PersonRecord): number | null {
    if (this.of(person.id) !== 'offline') return this.clock.now()
    const seenAt = this.lastSeen.get(person.id) ?? person.lastSeenAt
    const lostAt = this.remote.lostAt(person.id)
    return lostAt === null ? seenAt : Math.max(lostAt, seenAt ?? 0)
  }

  deviceSeenAt(device: { id: string; personId: string; lastSeenAt: number | null }): number | null {
    if (this.ofDevice(device) !== 'offline') return this.clock.now()
    return Math.max(this.deviceSeen.get(device.id) ?? 0, device.lastSeenAt ?? 0) || null
  }

  /** Ids of everybody who is connected to any node. */
  *connectedPeople(): Iterable<string> {
    yield* this.here.keys()
    for (const personId of this.remote.people()) if (!this.here.has(personId)) yield personId
  }

  /** Ids of the enrolled devices that are connected to any node. */
  connectedDevices(): Set<string> {
    const ids = new Set<string>()
    for (const connections of this.here.values())
      for (const { deviceId } of connections) if (deviceId !== null) ids.add(deviceId)
    for (const personId of this.remote.people())
      for (const { id } of this.remote.devicesOf(personId))
        if (id !== null && this.directory.devices.get(id)?.personId === personId) ids.add(id)
    return ids
  }

  /** A person's connections to all nodes, the oldest first. */
  connectionsOf(personId: string): ObservedConnection[] {
    return this.reportedOf(personId)
      .map((device) => this.views.observed(device))
      .sort((a, b) => a.since - b.since)
  }

  /** Programs are not counted. */
  get onlineCount(): number {
    let count = 0
    for (const id of this.connectedPeople())
      if (this.directory.people.get(id)?.kind !== 'service' && this.hasChat(id)) count += 1
    return count
  }

  /** Equals `of(personId) !== 'offline'` without its allocations, because everybody is counted once a second. */
  private hasChat(personId: string): boolean {
    for (const { pager } of this.here.get(personId) ?? []) if (!pager) return true
    return this.remote.hasChat(personId)
  }

  /** The listener gets the states that changed, at most once a second. */
  onChange(listener: (people: PresenceState[]) => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }

  private reportedOf(personId: string): ReportedConnection[] {
    const here = [...(this.here.get(personId) ?? [])].map((connection) => this.reported(connection))
    return [...here, ...this.remote.devicesOf(personId)]
  }

  private everywhere(personId: string): Pick<Attendance, 'deviceId' | 'away' | 'pager'>[] {
    const there = this.remote
      .devicesOf(personId)
      .map(({ id, away, pager }) => ({ deviceId: id, away, pager }))
    return [...(this.here.get(personId) ?? []), ...there]
  }

  private due(personId: string): void {
    this.changes += 1
    this.losses.update(personId, this.sounding(personId).length)
    this.changedPeople.add(personId)
    this.observer?.changed(personId)
    this.onEachChange(personId)
    this.teller ??= setTimeout(() => this.tell(), tellMs)
  }

  stateOf(person: PersonRecord): PresenceState {
    const devices = [...(this.here.get(person.id) ?? [])].map((connection) => {
      const shown = this.views.shown(this.reported(connection))
      return this.others === null ? shown : { ...shown, node: this.others.nodeName }
    })
    for (const device of this.remote.devicesOf(person.id))
      devices.push({ ...this.views.shown(device), node: this.views.nodeName(device.nodeId) })
    return this.stateWith(person, devices)
  }

  private stateWith(person: PersonRecord, devices: PresenceState['devices']): PresenceState {
    const current = this.of(person.id)
    const lastSeenAt = current === 'offline' ? this.personSeenAt(person) : this.clock.now()
    const hasLeft = current === 'offline' && lastSeenAt !== null && person.status !== 'erased'
    const state: PresenceState = { person: person.id, state: current, lastSeenAt, devices }
    if (!hasLeft || this.storedSite === undefined) return state
    state.lastSite = this.lastSites.get(person.id) ?? this.storedSite(person.id)
    this.lastSites.set(person.id, state.lastSite)
    return state
  }

  private ended(personId: string, connection: ObservedConnection, at: number): void {
    const { deviceId, site } = connection
    // An edge node may report only the devices of the person that it names.
    if (deviceId !== null && this.directory.devices.get(deviceId)?.personId !== personId) return
    if (deviceId !== null && at > (this.deviceSeen.get(deviceId) ?? 0)) this.deviceSeen.set(deviceId, at)
    this.lastSites.set(personId, site)
    this.observer?.ended(personId, connection, at)
  }

  /** A connection to this node as it is reported to the others. */
  private reported(connection: Attendance): PeerDevice {
    return {
      id: connection.deviceId,
      client: connection.client.slice(0, clientLength),
      away: connection.away,
      ...(connection.pager && { pager: true }),
      ...(connection.silent && { silent: connection.silent }),
      ...(this.isIsolated && { isolated: true }),
      since: this.sinceOf(connection),
      ...originOf(connection, this.directory),
    }
  }

  private sinceOf(connection: Attendance): number {
    return Math.round(this.clock.now() - (this.clock.monotonic() - connection.openedAt))
  }

  /** What this node tells the others of a person: that person's connections to this node, and to its edge nodes. */
  private own(personId: string): PeerPerson {
    return this.told(personId, (nodeId) => this.edges.has(nodeId))
  }

  /** What an edge node is told of a person. */
  private elsewhere(personId: string, edgeId: string): PeerPerson {
    const person = this.told(personId, (nodeId) => nodeId !== edgeId)
    const isWorker = !this.directory.edges.has(edgeId)
    const devices = person.devices.map(({ address: _, edge, ...device }) => ({
      ...device,
      ...(isWorker && edge !== undefined && { edge }),
    }))
    return { ...person, devices }
  }

  private told(personId: string, isTold: (nodeId: string) => boolean): PeerPerson {
    const here = [...(this.here.get(personId) ?? [])].map((connection) => this.reported(connection))
    const there = this.remote
      .devicesOf(personId)
      .filter(({ nodeId }) => isTold(nodeId))
      .map(({ nodeId, ...device }) =>
        this.directory.edges.has(nodeId) ? { ...device, edge: nodeId } : device,
      )
    return { id: personId, seen: this.lastSeen.get(personId) ?? null, devices: [...here, ...there] }
  }

  /** Tells one node everybody whom this one knows of, connected or seen. */
  private tellAll(nodeId: string): void {
    const { others } = this
    if (others === null) return
    this.round += 1
    const people = new Set([...this.connectedPeople(), ...this.lastSeen.keys()])
    const own = [...people].map((personId) => this.own(personId))
    for (const message of [...wholeOf(own, this.round), ...this.receipts.all()])
      others.peers.sendTo(nodeId, presenceKind, message)
  }

  /** Tells all nodes what changed on this one. */
  private tellPeers(): void {
    const { others } = this
    if (others === null || others.untold.size === 0) return
    const people = [...others.untold].map((personId) => this.own(personId))
    others.untold.clear()
    for (const part of inParts(people)) others.peers.send(presenceKind, { people: part })
  }

  private tell(): void {
    this.teller = null
    this.tellPeers()
    for (const [edgeId, tell] of this.edges)
      for (const people of inParts([...this.changedPeople].map((id) => this.elsewhere(id, edgeId))))
        tell?.({ people })
    const people = [...this.changedPeople].flatMap((id) => {
      const person = this.directory.people.get(id)
      return person ? [this.stateOf(person)] : []
    })
    this.changedPeople.clear()
    for (const listener of this.listeners) listener(people)
  }

  /** Stores last signs of life of those who changed and of those who are here. */
  store(): void {
    const now = this.clock.now()
    for (const [id, here] of this.here) {
      for (const { deviceId, pager } of here) {
        this.sawDevice(deviceId, now)
        if (pager) continue
        this.lastSeen.set(id, now)
        this.unstored.add(id)
      }
    }
    const people = [...this.unstored].slice(0, maxSeen)
    const devices = [...this.unstoredDevices].slice(0, maxSeen)
    if (people.length === 0 && devices.length === 0) return
    for (const id of people) this.unstored.delete(id)
    for (const id of devices) this.unstoredDevices.delete(id)
    for (const id of people) this.others?.untold.add(id)
    this.tellPeers()
    const command: SeenCommand = [
      commandTypes.seen,
      people.map((id) => [id, this.lastSeen.get(id) ?? now]),
      devices.map((id) => [id, this.deviceSeen.get(id) ?? now]),
    ]
    try {
      // If this fails, it is repeated in a minute.
      this.log.propose(JSON.stringify(command), () => {})
    } catch {
      return
    }
  }
}
