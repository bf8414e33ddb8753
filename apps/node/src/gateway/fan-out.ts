import { limits } from '@holdfast/api/contract/limits'
import { background } from '../platform/background.ts'
import type { TimeSlices } from '../platform/time-slices.ts'
import { mayRead } from '../state/conversation.ts'
import type { Directory } from '../state/directory.ts'
import type { EntriesEffect } from '../state/effects.ts'
import { hasEdits, withoutHiddenEdits } from '../state/operations/hidden-edits.ts'
import { mayNeedPlaceholders, withPlaceholders } from '../state/operations/placeholders.ts'
import { type Connection, textFrame } from './connection.ts'

type Sender = (connection: Connection) => void

const none: ReadonlySet<Connection> = new Set()

/**
 * A large channel rests after each sending, 0.4 ms for each connection: what comes meanwhile leaves in one write. Most
 * of what a delivery costs is the write, and a conversation is heard no later than this.
 */
const restMs = { perConnection: 0.4, most: 200 } as const
/** Connections from which on a channel is large, and is sent to in slices: 2 ms are as long as others may wait for it. */
const largeChannel = 50
/** Sendings of a large channel that wait for their time; with more, what comes is held up until they are done. */
const waitingSendings = 4
/** As JSON has it; within a text the quotes are escaped. */
const urgent = '"priority":"urgent"'

/** What gathers while a large channel is being sent to, and rests. */
interface Gathering {
  /** Entries, with commas between. */
  text: string
  count: number
  /** Sendings that are not over. */
  sendings: number
  /** Runs while it rests. */
  timer: NodeJS.Timeout | null
}

/** Who gets what: connections by person and by channel, and the sending of a commit's entries to them. */
export class FanOut {
  private readonly directory: Directory
  private readonly slices: TimeSlices
  private readonly gathering = new Map<number, Gathering>()
  private readonly byPerson = new Map<number, Set<Connection>>()
  private readonly byChannel = new Map<number, Set<Connection>>()
  private readonly corked = new Set<Connection>()
  deliveries = 0

  constructor(directory: Directory, slices: TimeSlices) {
    this.directory = directory
    this.slices = slices
  }

  add(connection: Connection): void {
    addTo(this.byPerson, connection.personNo, connection)
    if (!connection.listens) return
    for (const channel of this.directory.channelsOf(connection.personNo))
      if (mayRead(channel, connection.personNo)) addTo(this.byChannel, channel.no, connection)
  }

  remove(connection: Connection): void {
    removeFrom(this.byPerson, connection.personNo, connection)
    for (const channel of this.directory.channelsOf(connection.personNo))
      removeFrom(this.byChannel, channel.no, connection)
  }

  ofPerson(personNo: number): ReadonlySet<Connection> {
    return this.byPerson.get(personNo) ?? none
  }

  ofChannel(channelNo: number): ReadonlySet<Connection> {
    return this.byChannel.get(channelNo) ?? none
  }

  /** Brings the channel's connections in line with its members, or with these people; tells who came and who went. */
  membershipChanged(
    channelNo: number,
    people?: readonly number[],
  ): { joined: Connection[]; left: Connection[] } {
    // Those who come now may not read what was written before, and those who leave may.
    this.release(channelNo)
    this.slices.finish(ownerOf(channelNo))
    const channel = this.directory.channelsByNo.get(channelNo)
    const joined: Connection[] = []
    const left: Connection[] = []
    // A connection that closed in the commit that removed its user is listed only by channel.
    const hasLeavers = people?.some((no) => !mayRead(channel, no)) ?? true
    for (const connection of hasLeavers ? this.ofChannel(channelNo) : none)
      if (!mayRead(channel, connection.personNo)) left.push(connection)
    for (const connection of left) removeFrom(this.byChannel, channelNo, connection)
    for (const personNo of people ?? channel?.members.keys() ?? []) {
      if (!mayRead(channel, personNo)) continue
      for (const connection of this.ofPerson(personNo))
        if (connection.listens && addTo(this.byChannel, channelNo, connection)) joined.push(connection)
    }
    return { joined, left }
  }

  /** Forgets the numbers of provisional channels, and tells their members if no channel has taken over the id. */
  endProvisional(all: readonly { id: string; channelNo: number }[]): void {
    for (const { id, channelNo } of all) {
      const { left } = this.membershipChanged(channelNo)
      if (this.directory.channels.has(id)) continue
      for (const connection of left) connection.send({ t: 'channel', change: 'removed', channel: { id } })
    }
  }

  /** Sends new entries as they are to everybody in the channel, at once or when it has rested; what is urgent waits for nothing. */
  entries({ channelNo, text, count }: EntriesEffect): void {
    const gathering = this.gathering.get(channelNo)
    if (gathering === undefined) return void this.deliver(channelNo, text, count)
    gathering.text += gathering.count === 0 ? text : `,${text}`
    gathering.count += count
    const isFull = gathering.count >= limits.batchCommands || gathering.text.length >= limits.batchCharacters
    if (isFull || text.includes(urgent)) this.release(channelNo)
  }

  /** Sends what has gathered for a channel. */
  release(channelNo: number): void {
    const gathering = this.gathering.get(channelNo)
    if (gathering === undefined || gathering.count === 0) return
    const { text, count } = gathering
    empty(gathering)
    this.deliver(channelNo, text, count)
  }

  /** What has gathered is of a past that was undone: nobody who comes now may get it. */
  forget(): void {
    for (const gathering of this.gathering.values()) empty(gathering)
  }

  stop(): void {
    for (const { timer } of this.gathering.values()) if (timer) clearTimeout(timer)
  }

  /** The same bytes serve all. */
  private deliver(channelNo: number, text: string, count: number): void {
    const connections = this.ofChannel(channelNo)
    if (connections.size === 0) return
    const send = this.byHistory(channelNo, text, (visible) => senderOf(visible, count))
    this.deliveries += connections.size * count
    // A sending that is not over is not overtaken.
    const isLarge = connections.size >= largeChannel || this.gathering.has(channelNo)
    if (isLarge) {
      this.deliverInSlices(channelNo, send)
      if (text.includes(urgent)) this.slices.expedite(ownerOf(channelNo))
    } else
      for (const connection of connections) {
        this.cork(connection)
        send(connection)
      }
  }

  /** Builds 1 sender for each visible version of the text. Members differ only if it edits a message that some may not read. */
  private byHistory(channelNo: number, text: string, senderFor: (visible: string) => Sender): Sender {
    const whole = senderFor(text)
    if (!hasEdits(text)) return whole
    const members = this.directory.channelsByNo.get(channelNo)?.members
    const senders = new Map([[1, whole]])
    return (connection) => {
      const from = members?.get(connection.personNo)?.from ?? Infinity
      const send = senders.get(from) ?? senderFor(withoutHiddenEdits(text, from))
      senders.set(from, send)
      send(connection)
    }
  }

  private deliverInSlices(channelNo: number, send: (connection: Connection) => void): void {
    const gathering = this.gathering.get(channelNo) ?? { text: '', count: 0, sendings: 0, timer: null }
    this.gathering.set(channelNo, gathering)
    if (gathering.timer) clearTimeout(gathering.timer)
    gathering.timer = null
    gathering.sendings += 1
    const connections = [...this.ofChannel(channelNo)]
    const done = () => {
      gathering.sendings -= 1
      if (gathering.sendings > 0) return
      const ms = Math.min(restMs.most, connections.length * restMs.perConnection)
      gathering.timer = setTimeout(() => this.rested(channelNo), ms)
    }
    this.slices.each(ownerOf(channelNo), connections, send, { done })
    if (gathering.sendings > waitingSendings) this.slices.finish(ownerOf(channelNo))
  }

  private rested(channelNo: number): void {
    const gathering = this.gathering.get(channelNo)
    this.gathering.delete(channelNo)
    if (gathering?.count) this.deliver(channelNo, gathering.text, gathering.count)
    this.uncork()
  }

  /** Sends one frame to everybody in the channel, leaving out one connection, or those that do not know an operation's kind. */
  toChannel(channelNo: number, text: string, isFor: (connection: Connection) => boolean = () => true): void {
    const send = this.byHistory(channelNo, text, (visible) => {
      const frame = textFrame(visible)
      return (connection) => connection.sendFrame(frame)
    })
    const connections = [...this.ofChannel(channelNo)]
    this.slices.each(ownerOf(channelNo), connections, (connection) => {
      if (isFor(connection)) send(connection)
    })
  }

  /**
   * Calls `send` for each connection, behind everything that is being sent to the channel. A time slice serves at least a whole small
   * channel, so that a busy node does not spread an alarm over many event loop turns.
   */
  inOrder(
    channelNo: number,
    connections: Iterable<Connection>,
    send: (connection: Connection) => void,
  ): void {
    const all = [...connections]
    const groups: Connection[][] = []
    for (let from = 0; from < all.length; from += largeChannel)
      groups.push(all.slice(from, from + largeChannel))
    if (groups.length === 0) return
    this.slices.each(ownerOf(channelNo), groups, (group) => {
      for (const connection of group) send(connection)
    })
    this.slices.expedite(ownerOf(channelNo))
  }

  /** Calls `send` for each connection as background work: at once for a few, and otherwise in turn with everything else. */
  inBackground(connections: readonly Connection[], send: Sender): void {
    this.slices.each(background, connections, send)
  }

  /** The connections of those of these people who are in the channel. */
  *ofPeople(channelNo: number, people: Iterable<number>): Generator<Connection> {
    const inChannel = this.ofChannel(channelNo)
    for (const personNo of people)
      for (const connection of this.ofPerson(personNo)) if (inChannel.has(connection)) yield connection
  }

  /** Holds the connection's writes back until `uncork`, so that what one commit brings leaves in one TLS record. */
  cork(connection: Connection): void {
    if (connection.closed || this.corked.has(connection)) return
    this.corked.add(connection)
    connection.raw?.cork()
  }

  uncork(): void {
    for (const connection of this.corked) connection.raw?.uncork()
    this.corked.clear()
  }
}

/** Builds the frame once for all clients that know the same kinds. */
function senderOf(text: string, count: number): (connection: Connection) => void {
  const frameOf = (entries: string) => textFrame(count === 1 ? entries : `[${entries}]`)
  if (!mayNeedPlaceholders(text)) {
    const frame = frameOf(text)
    return (connection) => connection.sendFrame(frame)
  }
  const frames = new Map<readonly string[], Buffer>()
  return (connection) => {
    const frame = frames.get(connection.kinds) ?? frameOf(withPlaceholders(text, connection.kinds))
    frames.set(connection.kinds, frame)
    connection.sendFrame(frame)
  }
}

function empty(gathering: Gathering): void {
  gathering.text = ''
  gathering.count = 0
}

/** A channel has slices of its own: what is written into it is for all its members. */
const ownerOf = (channelNo: number): string => `channel ${channelNo}`

function addTo(map: Map<number, Set<Connection>>, key: number, connection: Connection): boolean {
  const set = map.get(key)
  if (set === undefined) map.set(key, new Set([connection]))
  else if (set.has(connection)) return false
  else set.add(connection)
  return true
}

function removeFrom(map: Map<number, Set<Connection>>, key: number, connection: Connection): void {
  const set = map.get(key)
  if (set === undefined) return
  set.delete(connection)
  if (set.size === 0) map.delete(key)
}
