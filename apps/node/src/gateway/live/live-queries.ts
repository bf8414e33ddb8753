import { queryLimits } from '@holdfast/api/contract/limits'
import type { Part, Parts } from '../../data/part.ts'
import type { Standing } from '../../data/standing.ts'
import type { Commit } from '../../log/log.ts'
import type { Presence } from '../../services/devices/presence/presence.ts'
import type { Connection } from '../connection.ts'
import type { FrameOf, Frames } from '../frames.ts'
import type { Gateway } from '../gateway.ts'
import { type FaultTopicsOptions, watchFaults } from './fault-topics.ts'
import { LiveQuery, type LiveQueryOptions } from './live-query.ts'
import { type Subscription, Subscriptions } from './subscriptions.ts'
import { isInDutyChannel, type Topic, topicsOf } from './topics.ts'

export interface LiveQueriesOptions
  extends Omit<LiveQueryOptions, 'services' | 'elsewhere' | 'isEdge'>,
    FaultTopicsOptions {
  gateway: Pick<Gateway, 'replies' | 'pace' | 'onDrop'>
  parts: Pick<Parts, 'api' | 'elsewhere'>
  standing: Pick<Standing, 'remoteCore'>
  presence: Pick<Presence, 'onChange' | 'onEachChange' | 'onSeen' | 'reachOf'>
}

/** Answers queries on the client protocol, and keeps the subscribed ones current. See DESIGN.md. */
export class LiveQueries implements Part {
  readonly name = 'live-queries'
  readonly frames: Frames = {
    query: (connection, frame) => this.#query(connection, frame),
    unsubscribe: (connection, { id }) => this.#end(connection, id),
    visibility: (connection, { hidden }) => {
      connection.isHidden = hidden
      if (!hidden) for (const each of this.#open.get(connection)?.values() ?? []) this.#all.resume(each)
    },
  }
  readonly hears = {
    certificates: () => this.changed('certificates'),
    siteCertificate: () => this.changed('certificates'),
  }
  readonly #o: LiveQueriesOptions & LiveQueryOptions
  readonly #all: Subscriptions
  /** Subscriptions and unanswered queries, by their ID. */
  readonly #open = new Map<Connection, Map<number, Subscription>>()
  /** Whether each member of a duty role's channel could be rung at the last change of their presence. */
  readonly #reach = new Map<string, unknown>()
  #hasReachChanged = false

  constructor(options: LiveQueriesOptions) {
    const { parts, standing } = options
    this.#o = {
      ...options,
      services: parts.api,
      elsewhere: parts.elsewhere,
      isEdge: standing.remoteCore !== null,
    }
    this.#all = new Subscriptions(options.machineClock)
  }

  start(): void {
    const { gateway, presence } = this.#o
    gateway.onDrop((connection) => {
      for (const id of this.#open.get(connection)?.keys() ?? []) this.#end(connection, id)
    })
    watchFaults(this.#o, (topics) => this.#all.changed(topics))
    presence.onEachChange = (personId) => this.#noteReach(personId)
    presence.onSeen = (personId) => this.changed('presence', `presence:${personId}`)
    presence.onChange((people) => this.#presenceChanged(people.map(({ person }) => person)))
  }

  eachCommit({ effects }: Commit): void {
    const { directory } = this.#o
    const departed = directory.takeDeparted()
    if (!this.#all.isEmpty) this.#all.changed(topicsOf(effects, directory, departed))
  }

  /** Reports a change that is not in the log. */
  changed(...topics: Topic[]): void {
    this.#all.changed(new Set(topics))
  }

  /** Whether a visible page depends on the topic. A service asks other nodes for changes only then. */
  isWatched(topic: Topic): boolean {
    return this.#all.isWatched(topic)
  }

  /** A query may run during a short disconnection, so comparing only at each batch of presence would leave its result wrong. */
  #noteReach(personId: string): void {
    const { directory, presence } = this.#o
    if (!isInDutyChannel(directory, personId)) return void this.#reach.delete(personId)
    const reach = presence.reachOf(personId)
    if (reach !== this.#reach.get(personId)) this.#hasReachChanged = true
    this.#reach.set(personId, reach)
  }

  #presenceChanged(people: readonly string[]): void {
    const topics = new Set<Topic>(['presence', ...people.map((id) => `presence:${id}` as const)])
    if (this.#hasReachChanged) topics.add('duty')
    this.#hasReachChanged = false
    this.#all.changed(topics)
  }

  #query(connection: Connection, frame: FrameOf<'query'>): void {
    const { id } = frame
    if (connection.closed) return
    this.#end(connection, id)
    const open = this.#open.get(connection) ?? new Map<number, Subscription>()
    if (
      open.size >= queryLimits.openQueries ||
      JSON.stringify(frame.input ?? null).length > queryLimits.queryInputBytes
    ) {
      connection.send({ t: 'result', id, fetch: true })
      return
    }
    const query = new LiveQuery(this.#o, connection, frame, () => {
      if (open.get(id)?.subscriber === query) this.#end(connection, id)
    })
    this.#open.set(connection, open.set(id, this.#all.add(query)))
  }

  #end(connection: Connection, id: number): void {
    const open = this.#open.get(connection)
    const subscription = open?.get(id)
    if (open === undefined || subscription === undefined) return
    this.#all.end(subscription)
    open.delete(id)
    if (open.size === 0) this.#open.delete(connection)
  }
}
