import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Clock } from '../platform/clock.ts'
import { lru } from '../platform/lru.ts'
import { type PresencePeers, typingKind, typingSchema } from '../services/devices/presence/presence-peers.ts'
import { may } from '../state/conversation.ts'
import type { ChannelRecord, Directory } from '../state/directory.ts'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

/** One person's typing in one channel is told at most so often. */
const everyMs = 1000
/** People typing at the same time who are remembered. */
const maxRemembered = 10_000

/** Tells who types, here and on other nodes. Nobody waits for it, and what is lost does not matter. */
export class Typing {
  private readonly options: {
    /** The other nodes; null: there is none. */
    peers: Pick<PresencePeers, 'send' | 'on'> | null
    directory: Directory
    fanOut: FanOut
    clock: Clock
  }
  private readonly toldAt = lru<string, number>(maxRemembered)

  constructor(options: Typing['options']) {
    this.options = options
    options.peers?.on(typingKind, (payload) => this.heard(payload))
  }

  /** Somebody types; `typist` is their connection, which is not told. */
  tell(channel: Pick<ChannelRecord, 'id' | 'no'>, typist: Connection): void {
    const { personId: person } = typist
    const { clock, peers } = this.options
    const key = `${channel.id} ${person}`
    const now = clock.monotonic()
    if (now - (this.toldAt.get(key) ?? Number.NEGATIVE_INFINITY) < everyMs) return
    this.toldAt.set(key, now)
    this.show(channel, person, typist)
    peers?.send(typingKind, { channel: channel.id, person })
  }

  private heard(payload: unknown): void {
    const { directory } = this.options
    const told = typingSchema.safeParse(payload).data
    const channel = told && directory.channels.get(told.channel)
    const person = told && directory.people.get(told.person)
    // This node may be behind, or ahead: membership is judged by what it knows.
    if (!channel || !person || !may('read', channel, person)) return
    this.show(channel, person.id)
  }

  private show({ id, no }: Pick<ChannelRecord, 'id' | 'no'>, person: string, typist?: Connection): void {
    const text = JSON.stringify({ t: 'typing', channel: id, person } satisfies ServerFrame)
    this.options.fanOut.toChannel(no, text, (connection) => connection !== typist && !connection.isHidden)
  }
}
