import { setImmediate } from 'node:timers/promises'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { reachesHead } from '../channels/conversation.ts'
import { storedSummary } from '../channels/reply-counts.ts'
import {
  dropConversation,
  initialState,
  type LiveState,
  onChannel,
  onChannels,
  onEntry,
} from '../live-state.ts'
import { liveMessagesMax } from './message-cache.ts'
import { MessageLoader } from './message-loader.ts'
import { cacheOf, findMessage } from './message-store.ts'
import { channelId, type Frame, ModelNode } from './node-fixture.ts'

const me = { id: 'me', name: 'me', displayName: 'Me', role: 'member', groups: [] }
const ignore = () => {}

/** The store and its loader, fed as `Messaging` feeds them. */
class Page {
  readonly node = new ModelNode()
  state = initialState(0)
  readonly loader = new MessageLoader({
    client: { history: (_channel, range = {}) => this.node.history(range), markDelivered: ignore },
    isConnected: () => this.node.isConnected,
    state: () => this.state,
    update: (change) => this.#update(change),
  })
  /** The last entry that the client has delivered. */
  #position = 0

  constructor(messages: number) {
    for (let index = 0; index < messages; index++) this.node.post()
    this.node.disconnect()
    this.connect()
  }

  get window() {
    return this.state.conversations.get(channelId)
  }

  connect(): void {
    const { node } = this
    if (node.isConnected) return
    node.isConnected = true
    if (!this.state.channels.has(channelId)) this.#position = node.head
    this.#update((state) => onChannels(state, me, node.isMember ? [node.channel()] : []))
    if (!node.isMember) return
    if (this.#position < node.floor - 1) this.#update((state) => dropConversation(state, channelId))
    for (let seq = Math.max(this.#position + 1, node.floor); seq <= node.head; seq++)
      node.wire.push({ entry: node.entry(seq) })
  }

  async deliver(count: number): Promise<void> {
    for (const frame of this.node.wire.splice(0, count)) {
      this.#receive(frame)
      if ('answer' in frame) await setImmediate()
    }
  }

  async settle(): Promise<void> {
    this.connect()
    while (this.node.wire.length + this.node.requests.size > 0) {
      this.node.work()
      await this.deliver(Infinity)
    }
  }

  async done(work: Promise<unknown>): Promise<void> {
    await Promise.all([work, this.settle()])
  }

  #receive(frame: Frame): void {
    if ('answer' in frame) frame.answer()
    else if ('entry' in frame) {
      this.#position = frame.entry.seq
      this.loader.receive(frame.entry)
      this.#update((state) => onEntry(state, frame.entry))
    } else this.#receiveChannel(frame.channel)
  }

  #receiveChannel(channel: ChannelState | null): void {
    const change = this.state.channels.has(channelId) ? 'updated' : 'added'
    if (channel && change === 'added') this.#position = channel.head
    const removal = { change: 'removed', channel: { id: channelId } } as const
    this.#update((state) => onChannel(state, { t: 'channel', ...(channel ? { change, channel } : removal) }))
  }

  #update(change: (state: LiveState) => LiveState): void {
    const before = this.state
    this.state = change(before)
    if (this.state !== before) this.loader.followState()
  }
}

/** `target` is a message that is not deleted, if there is one. */
const actions = {
  post: ({ node }) => node.post(),
  reply: ({ node }, target) => target && node.post(target.target ?? target.seq),
  edit: ({ node }, target) => target && node.edit(target),
  delete: ({ node }, target) => target && node.delete(target),
  react: ({ node }, target) => target && node.react(target),
  erase: ({ node }, target) => target && node.rewrite(target),
  expire: ({ node }, _target, pick) => node.expire(Math.min(node.floor + (pick % 8), node.head + 1)),
  membership: ({ node }, _target, pick) => node.isMember !== pick % 4 > 0 && node.setMember(!node.isMember),
  outage: ({ node }) => node.disconnect(),
  reconnect: (page) => page.connect(),
  work: ({ node }) => node.work(),
  deliver: (page, _target, pick) => page.deliver(1 + (pick % 4)),
  settle: (page) => page.settle(),
  open: ({ loader }) => void loader.open(channelId).catch(ignore),
  older: ({ loader }) => void loader.showOlder(channelId).catch(ignore),
  newer: ({ loader }) => void loader.showNewer(channelId).catch(ignore),
  jump: ({ loader }, _target, pick) => void loader.showAround(channelId, 1 + pick).catch(ignore),
  quote: ({ loader }, target) => target && void loader.loadMessage(channelId, target.seq).catch(ignore),
} satisfies Record<string, (page: Page, target: Entry | undefined, pick: number) => unknown>

const names = Object.keys(actions) as (keyof typeof actions)[]
const step = fc.tuple(fc.constantFrom(...names, 'work', 'deliver', 'reply'), fc.nat(60))

const content = ({ seq, body, deleted, revision, reactions = [] }: Entry) => ({
  ...{ seq, body, deleted, revision, reactions },
})

test('after any changes, delays and outages, the store holds only what a fresh page would load', async () => {
  const property = fc.asyncProperty(fc.array(step, { maxLength: 60, size: 'max' }), async (steps) => {
    const page = new Page(40)
    const { node } = page
    await page.done(page.loader.open(channelId))
    for (const [name, pick] of steps) {
      const targets = node.messages.filter(({ deleted }) => !deleted).reverse()
      await actions[name](page, targets[pick % (pick % 2 === 0 ? 7 : targets.length)], pick)
    }
    await page.settle()
    if (node.isMember) await page.done(page.loader.open(channelId))
    const { state, window } = page
    const held = [...(window?.entries ?? []), ...cacheOf(state, channelId).messages, state.news ?? []].flat()
    if (!node.isMember) return void expect([held, state.channels.size]).toEqual([[], 0])

    for (const entry of held.filter(({ kind }) => kind === 'text')) {
      const fresh = node.messages.find(({ seq }) => seq === entry.seq)
      // The screen reader gets only the text.
      if (entry === state.news) expect(entry.body).toBe(fresh?.body)
      else expect(content(entry)).toEqual(fresh && content(fresh))
    }
    const entries = window?.entries ?? []
    expect(window).toMatchObject({ floor: node.floor, head: node.head })
    expect(entries.length > 0).toBe(node.floor <= node.head)
    expect(entries.map(({ seq }, index) => seq - index)).toEqual(entries.map(() => entries[0]?.seq))
    for (const root of entries.filter(({ kind, target }) => kind === 'text' && target === undefined))
      expect(storedSummary(entries, root, window !== undefined && reachesHead(window))?.replies ?? 0).toBe(
        node.entry(root.seq).thread?.replies ?? 0,
      )
    expect(state.channels.get(channelId)?.last).toEqual(node.channel().last)
  })
  await fc.assert(property, { numRuns: 300 })
})

test('regression: a deletion that crosses the answer for a quote is applied to it', async () => {
  const page = new Page(3)
  const loading = page.loader.loadMessage(channelId, 1)
  page.node.work()
  page.node.delete(page.node.entry(1))
  await page.done(loading)
  expect(findMessage(page.state, channelId, 1)).toMatchObject({ body: '', deleted: true })
})

test('an erasure replaces the open window in place, and revises the lists that the node computes', async () => {
  const page = new Page(20)
  await page.done(page.loader.open(channelId))
  await page.done(page.loader.showOlder(channelId))
  const before = page.window?.entries ?? []
  page.node.rewrite(page.node.entry(10))
  await page.deliver(1)
  expect(page.window?.entries).toBe(before)
  await page.settle()
  expect(page.window?.entries.filter((entry) => !before.includes(entry))).toMatchObject([
    { seq: 10, body: 'erased 1' },
  ])
  expect(page.state.revisions.get(channelId)).toBe(1)
})

test('a cache that no view loads is emptied before it grows beyond its limit', async () => {
  const page = new Page(1)
  await page.done(page.loader.loadMessage(channelId, 1))
  const first = page.node.entry(1)
  const later = Array.from({ length: liveMessagesMax + 1 }, (_, index) => ({ ...first, seq: index + 2 }))
  expect(cacheOf(later.reduce(onEntry, page.state), channelId)).toMatchObject({ messages: [], generation: 1 })
})
