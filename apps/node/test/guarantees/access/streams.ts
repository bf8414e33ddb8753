/**
 * The read paths that push: chat connections, their subscriptions, pager streams and the outgoing webhook. A delivery may still be
 * in flight when access ends, so a stream may show any marker that its credential could read at some time since it was opened.
 */
import { Phone } from '../../pager-client.ts'
import type { Facility } from './facility.ts'
import {
  type Channel,
  type Credential,
  get,
  inHistory,
  isMember,
  isUsable,
  type Message,
  type Model,
  readableMarkers,
  ringsPager,
} from './model.ts'
import { connect, isStoredAt } from './probes.ts'
import { currentMarker, observe, type Place, settles } from './reader.ts'
import { subscribe } from './subscriptions.ts'

export const streamNames = ['live', 'subscription', 'pagerStream', 'webhook'] as const
type StreamName = (typeof streamNames)[number]

interface Source {
  name: StreamName
  text(): string
  isClosed(): boolean
}

interface Stream extends Source {
  credential: Credential
  place: Place
  allowed: Set<string>
  /** The role at its start. The node may close a stream when the role changes. */
  role: string
  /** It is only checked for leaks. */
  isRetired: boolean
}

const labelOf = ({ credential, name, place }: Stream) => `${credential.id}, ${name} at the ${place.name}`

export class Streams {
  readonly #f: Facility
  readonly #all: Stream[] = []

  constructor(facility: Facility) {
    this.#f = facility
  }

  /** Opens the missing streams. Pagers always get a new one, because each stream limits its rate of rings. */
  async open(locations: readonly Place[], credentials: readonly Credential[]): Promise<void> {
    const { model } = this.#f
    for (const stream of this.#all) if (stream.name === 'pagerStream') stream.isRetired = true
    const wanted = locations.flatMap((place) => credentials.map((credential) => ({ place, credential })))
    const missing = wanted.filter(
      ({ place, credential }) =>
        (credential.kind !== 'receiver' || place.name === 'core') &&
        !this.#all.some((each) => each.place === place && each.credential === credential && !each.isRetired),
    )
    const opened = missing.map(async ({ place, credential }): Promise<Stream[]> => {
      const { role } = get(model.accounts, credential.account)
      const allowed = new Set(readableMarkers(model, credential.id))
      const isRetired = !isUsable(model, credential.id)
      const sources = await this.#sources(place, credential)
      return sources.map((source) => ({ ...source, place, credential, role, allowed, isRetired }))
    })
    this.#all.push(...(await Promise.all(opened)).flat())
  }

  /** Call after each change of the model. @param site the edge node's model during an outage */
  update(site: Model | null): void {
    const { model } = this.#f
    for (const stream of this.#all) {
      const { id, account } = stream.credential
      const models = site && stream.place.name === 'edge' ? [model, site] : [model]
      for (const marker of models.flatMap((each) => readableMarkers(each, id))) stream.allowed.add(marker)
      if (!isUsable(model, id) || get(model.accounts, account).role !== stream.role) stream.isRetired = true
    }
  }

  /** Checks all streams. They must have delivered `sent`. @returns the names of the streams that showed a marker */
  async check(sent: readonly Message[], site: Model | null): Promise<StreamName[]> {
    const seen = this.#all.map(async (stream) => {
      const expected = sent.filter((message) => this.#mustDeliver(stream, message, site)).map(currentMarker)
      const observation = { label: labelOf(stream), read: stream.text, allowed: stream.allowed, expected }
      return (await observe(this.#f, observation)) ? [stream.name] : []
    })
    return (await Promise.all(seen)).flat()
  }

  /** The node must close the streams of a revoked credential, and a removed edge node all of its streams. */
  async checkClosed(removed: Place | null): Promise<void> {
    if (this.#f.violations.length > 0) return
    const ended = this.#all.filter(({ credential, place }) => credential.isRevoked || place === removed)
    await settles(this.#f, () => ended.every((stream) => stream.isClosed()))
    for (const stream of ended)
      if (!stream.isClosed()) this.#f.violations.push(`not closed: ${labelOf(stream)}`)
  }

  #mustDeliver(
    { name, credential, place, isRetired }: Stream,
    message: Message,
    site: Model | null,
  ): boolean {
    const { model } = this.#f
    // guarantees/live checks that subscriptions are complete.
    if (isRetired || name === 'subscription' || message.markers.length > 1) return false
    if (message.lateReaders?.includes(credential.account)) return false
    if (site && place.name === 'edge') {
      // A new member fetches the messages of the outage instead.
      const before = site.channels.get(message.channel)
      if (!before || !isMember(before, credential.account)) return false
      if (name === 'live' && before.kind === 'direct' && !this.#hasSessionAt(place, before)) return false
    }
    if (name === 'pagerStream') return ringsPager(model, credential.id, message)
    return inHistory(model, credential.id, message) && isStoredAt({ place, facility: this.#f }, message)
  }

  /** An edge node replicates a direct conversation only while 1 of its people is signed in there. */
  #hasSessionAt(place: Place, channel: Channel): boolean {
    return this.#all.some(
      ({ credential: { kind, isRevoked, account }, ...stream }) =>
        stream.place === place && kind === 'session' && !isRevoked && isMember(channel, account),
    )
  }

  async #sources(place: Place, credential: Credential): Promise<Source[]> {
    const facility = this.#f
    if (credential.kind === 'receiver') {
      const from = facility.forwarded.length
      return [{ name: 'webhook', text: () => facility.forwarded.slice(from).join(), isClosed: () => false }]
    }
    if (credential.kind === 'pager') {
      const phone = new Phone(place.node, get(facility.pagers, credential.id))
      const log = await (this.#all.length % 2 === 0 ? phone.stream() : phone.socket()).catch(() => null)
      return [
        {
          name: 'pagerStream',
          text: () => JSON.stringify(log?.events ?? []),
          isClosed: () => log?.isClosed ?? true,
        },
      ]
    }
    const client = await connect({ facility, credential, place })
    if (client.closedWith === null) {
      client.send({ t: 'sync', since: {} })
      await client.ping().catch(() => null)
    }
    const results = credential.kind === 'session' ? subscribe(facility, client) : () => ''
    const isClosed = () => client.closedWith !== null
    return [
      { name: 'live', text: () => JSON.stringify(client.frames.filter(({ t }) => t !== 'result')), isClosed },
      { name: 'subscription', text: results, isClosed },
    ]
  }
}
