/** A model of 1 channel at a node, and of a connection that delays, interleaves and loses its frames. */
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import { withReaction } from '@holdfast/api/contract/reactions'
import type { EntryPage } from '../channels/conversation.ts'

export const channelId = 'c'

interface Range {
  before?: number | undefined
  after?: number | undefined
  limit?: number | undefined
}

export type Frame = { entry: Entry } | { channel: ChannelState | null } | { answer: () => void }

interface Request extends PromiseWithResolvers<EntryPage & { more: boolean }> {
  range: Range
  /** Set once the node has read it. */
  page?: (EntryPage & { more: boolean }) | undefined
}

export class ModelNode {
  readonly #log: Entry[] = []
  floor = 1
  historyVersion: number | undefined
  isMember = true
  isConnected = true
  /** The frames on their way to the client. */
  wire: Frame[] = []
  readonly requests = new Set<Request>()

  get head(): number {
    return this.#log.length
  }

  /** The messages that retention has left. */
  get messages(): Entry[] {
    return this.#log.filter(({ seq, kind }) => seq >= this.floor && kind === 'text')
  }

  channel(hasLast = true): ChannelState {
    const { head, floor, historyVersion } = this
    const last = this.messages.findLast(({ data }) => !data?.threadOnly)
    return {
      ...({ id: channelId, head, floor, read: 0, delivered: 0, unread: 0 } as ChannelState),
      ...(historyVersion && { historyVersion }),
      ...(hasLast && last && { last: { seq: last.seq, from: last.from, at: last.at, text: last.body } }),
    }
  }

  /** An entry as a page has it now. */
  entry(seq: number): Entry {
    const entry = this.#log[seq - 1] as Entry
    const replies = this.messages.filter(({ target, deleted }) => target === seq && !deleted)
    const lastSeq = replies.at(-1)?.seq ?? 0
    const counted = { replies: replies.length, lastSeq, lastAt: lastSeq }
    if (entry.kind === 'edit') {
      const { body, data } = this.#log[(entry.target ?? 0) - 1] as Entry
      return { ...entry, body, ...(data && { data }) }
    }
    return replies.length > 0 ? { ...entry, thread: { ...counted, threadOnly: counted } } : entry
  }

  post(root?: number): void {
    const reply = root && {
      target: root,
      data: { threadOnly: true as const, thread: { root, participants: [] } },
    }
    this.#append({ body: `text ${this.head + 1}`, ...reply })
  }

  edit(message: Entry): void {
    this.#replace({ ...message, body: `edit ${this.head + 1}`, revision: this.head + 1 })
    this.#append({ kind: 'edit', target: message.seq })
  }

  delete({ reactions: _, data, ...message }: Entry): void {
    const kept = data && { data: { threadOnly: true as const } }
    this.#replace({ ...message, ...kept, body: '', deleted: true, revision: this.head + 1 })
    this.#append({ kind: 'delete', target: message.seq })
  }

  react(message: Entry): void {
    const data = { emoji: '👍', ...(message.reactions?.length && { remove: true }) }
    this.#replace({ ...message, reactions: withReaction(message.reactions ?? [], { from: 'ana', data }) })
    this.#append({ kind: 'reaction', target: message.seq, data })
  }

  /** As an erasure does, without an entry. */
  rewrite(message: Entry): void {
    this.historyVersion = (this.historyVersion ?? 0) + 1
    this.#replace({ ...message, body: `erased ${this.historyVersion}` })
    this.#send({ channel: this.channel() })
  }

  expire(floor: number): void {
    this.floor = floor
    this.#send({ channel: this.channel(false) })
  }

  setMember(isMember: boolean): void {
    this.isMember = true
    this.#send({ channel: isMember ? this.channel() : null })
    this.isMember = isMember
  }

  history(range: Range): Promise<EntryPage & { more: boolean }> {
    const request = { ...Promise.withResolvers<EntryPage & { more: boolean }>(), range }
    this.requests.add(request)
    return request.promise
  }

  /** Takes each request 1 step further: it is read, or its answer is sent. */
  work(): void {
    for (const request of this.isConnected ? this.requests : []) {
      const { page } = request
      const answer = (isAllowed: boolean) => () => {
        if (!this.requests.delete(request)) return
        if (isAllowed && page) request.resolve(page)
        else request.reject(new Error('not-member'))
      }
      if (page === undefined && this.isMember) request.page = this.#page(request.range)
      else this.wire.push({ answer: answer(this.isMember) })
    }
  }

  disconnect(): void {
    this.isConnected = false
    this.wire = []
    for (const request of this.requests) request.page = undefined
  }

  #page({ before = Infinity, after, limit = 50 }: Range): EntryPage & { more: boolean } {
    const all = this.#log.filter(({ seq }) => seq >= this.floor && seq < before && seq > (after ?? 0))
    // A node also cuts a page by its size. Short pages let a short history have many windows.
    const count = Math.min(limit, 6)
    const entries = after === undefined ? all.slice(-count) : all.slice(0, count)
    const { floor, head } = this
    return { entries: entries.map(({ seq }) => this.entry(seq)), floor, head, more: all.length > count }
  }

  #replace(message: Entry): void {
    this.#log[message.seq - 1] = message
  }

  #append(fields: Partial<Entry>): void {
    const seq = this.head + 1
    this.#log.push({
      channel: channelId,
      seq,
      id: `m${seq}`,
      from: 'ana',
      at: seq,
      kind: 'text',
      body: '',
      ...fields,
    })
    this.#send({ entry: this.entry(seq) })
  }

  #send(frame: Frame): void {
    if (this.isConnected && this.isMember) this.wire.push(frame)
  }
}
