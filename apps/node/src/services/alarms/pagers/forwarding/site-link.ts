import type { LineClass } from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type PagerLinkOptions,
  type PagerRequest,
  pagerRequestSchema,
} from '../../../../edge/link/pager-requests.ts'
import type { TellFrame } from '../../../../edge/link/protocol.ts'
import { isServedAt } from '../../../../state/edge-scope.ts'
import { pagerSessionId } from '../../../../state/pager-session.ts'
import type { Page } from '../feed/pages.ts'
import { credentialHash } from '../pager-credential.ts'
import type { Pager, PagerAnswer, PagerRegistry } from '../pager-registry.ts'
import { pagesKind, type Update } from './updates.ts'
import { type PageClass, UserFeed, type UserFeedOptions } from './user-feed.ts'

/** Building a frame blocks the main thread. */
const maxFrameBytes = 64 * 1024

export interface ForwardingOptions extends Pick<UserFeedOptions, 'context' | 'sources'> {
  registry: Pick<PagerRegistry, 'find'>
  acknowledge(pager: Pager, answers: readonly PagerAnswer[]): Promise<{ duplicate: boolean }>
}

/** On the core: the pagers that 1 link has authenticated, and their updates. */
export class SiteLink {
  /** By person number. */
  readonly users = new Map<number, { feed: UserFeed; devices: Set<string> }>()
  readonly #o: ForwardingOptions & PagerLinkOptions
  /** Users take turns, so that a storm for one does not delay another. */
  readonly #due: Record<PageClass, Set<number>> = { urgent: new Set(), text: new Set() }
  #hasInvited = false

  constructor(options: ForwardingOptions & PagerLinkOptions) {
    this.#o = options
  }

  /** @throws HoldfastError */
  async handle(value: unknown): Promise<unknown> {
    const { registry, acknowledge } = this.#o
    const request = pagerRequestSchema.safeParse(value).data
    if (request === undefined) throw new HoldfastError('bad-request', 'The pager request is not valid.')
    const pager = registry.find(request.device)
    if (pager === null) throw notAuthenticated()
    if (request.type === 'subscribe') return this.#subscribe(pager, request)
    const user = this.users.get(pager.personNo)
    if (!user?.devices.has(pager.deviceId)) throw notAuthenticated()
    if (request.type === 'missed') return await user.feed.missed(pager, request.from)
    if (request.type === 'answer')
      return await acknowledge({ ...pager, edgeNo: this.#edge?.no }, [request.answer])
    return user.devices.delete(pager.deviceId)
  }

  subscribers(): number[] {
    return [...this.users.keys()].filter((personNo) => this.#pagerOf(personNo) !== undefined)
  }

  /** @param pages of 1 channel */
  sendMessages(pages: readonly Page[]): void {
    if (!this.#isForwarded(pages[0]?.entry.channel ?? '')) return
    for (const [personNo, { feed }] of this.users) {
      const pager = this.#pagerOf(personNo)
      for (const page of pages) if (pager && this.#o.sources.rules.rings(page, pager)) feed.page(page)
    }
  }

  next(kind: LineClass, room: number): string | null {
    if (kind !== 'urgent' && (kind !== 'text' || this.#o.isTextUsedUp())) return null
    const due = this.#due[kind]
    const payload: Update[] = []
    let left = Math.min(room, maxFrameBytes)
    for (const personNo of due) {
      if (left <= 0) break
      due.delete(personNo)
      const pager = this.#pagerOf(personNo)
      const update = pager && this.users.get(personNo)?.feed.take(kind, pager)
      if (!update) continue
      due.add(personNo)
      payload.push(update)
      left -= JSON.stringify(update).length
    }
    if (payload.length === 0 && this.#hasInvited) return null
    this.#hasInvited = true
    return JSON.stringify({ t: 'tell', kind: pagesKind, payload } satisfies TellFrame)
  }

  /** Requires the password, because its hash is on the edge node's disk. */
  #subscribe(
    { deviceId, personNo }: Pager,
    { login, known }: Extract<PagerRequest, { type: 'subscribe' }>,
  ): void {
    const session = this.#o.sources.directory.sessionsByHash.get(credentialHash(login.user, login.password))
    if (session?.id !== pagerSessionId(deviceId)) throw notAuthenticated()
    const wake = (kind: PageClass) => {
      this.#due[kind].add(personNo)
      this.#o.wake()
    }
    const user = (this.#pagerOf(personNo) && this.users.get(personNo)) || {
      feed: new UserFeed({ ...this.#o, isForwarded: this.#isForwarded, wake }, personNo, known),
      devices: new Set<string>(),
    }
    user.devices.add(deviceId)
    this.users.set(personNo, user)
  }

  /** A user's oldest subscribed pager that is still valid. Without one, the user's feed ends. */
  #pagerOf(personNo: number): Pager | undefined {
    const devices = [...(this.users.get(personNo)?.devices ?? [])]
    const [oldest] = devices
      .flatMap((id) => this.#o.registry.find(id) ?? [])
      .sort((a, b) => a.createdAt - b.createdAt)
    if (oldest === undefined) this.users.delete(personNo)
    return oldest
  }

  get #edge() {
    return this.#o.sources.directory.edges.get(this.#o.edgeId)
  }

  readonly #isForwarded = (channelId: string): boolean => {
    const { directory } = this.#o.sources
    const [edge, channel] = [this.#edge, directory.channels.get(channelId)]
    return edge !== undefined && channel !== undefined && !isServedAt(directory, edge, channel)
  }
}

const notAuthenticated = () =>
  new HoldfastError('unauthenticated', 'The core does not accept this pager. Reconnect it and try again.')
