/** The queries of one simulated tab, through the chat's own client code. */
import type { StateChange } from '@holdfast/api/client'
import { Emitter } from '@holdfast/api/client/emitter'
import { LiveQueries } from '@holdfast/api/client/live-queries'
import type { ChannelState, ClientFrame, ResultFrame } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import type { NamedProfile } from '@holdfast/api/contract/profiles'
import { PeopleStore } from '../../apps/admin/live/people/people-store.ts'
import { chatTraffic } from '../../apps/node/test/chat-traffic.ts'
import { BenchError } from '../lib/bench-error.ts'
import type { Ledger } from './ledger.ts'
import type { Request, Transport } from './transport.ts'

/** As in use-members.ts and use-receipt-counts.ts. */
const receiptsDelayMs = 30_000

type Socket = Parameters<LiveQueries['attach']>[0]

function requestOf(procedure: string, input: unknown): Request {
  const [path, json] = [`/trpc/${procedure}`, JSON.stringify(input)]
  if (procedure === 'auth.failover')
    return { method: 'POST', path, headers: { 'content-type': 'application/json' }, body: json }
  return { path: input === undefined ? path : `${path}?input=${encodeURIComponent(json)}` }
}

export class Queries {
  readonly #live: LiveQueries
  readonly #people: PeopleStore
  readonly #events = new Emitter<{ state: Pick<StateChange, 'state'>; result: ResultFrame }>()
  readonly #ledger: Ledger
  #leave: (() => void)[] = []

  constructor(transport: Transport, ledger: Ledger, write: (frame: ClientFrame) => void) {
    this.#ledger = ledger
    this.#live = new LiveQueries({
      fetch: async (path, input) => {
        const { body } = await transport.fetch(requestOf(path, input))
        ledger.count(`${path} over HTTP`, body.length)
        return (JSON.parse(String(body)) as { result: { data: unknown } }).result.data
      },
      toError: ({ message }) => new BenchError(`a query failed: ${message}`),
    })
    const on = this.#events.on.bind(this.#events)
    this.#live.attach({ on, write, state: 'idle', hello: { queries: true } } as Socket)
    this.#people = new PeopleStore((query, onData) =>
      this.subscribe<NamedProfile[]>('profiles.get', query, (people) => {
        // The conversation shows each of its authors.
        for (const { id } of people) this.#people.get(id)
        onData(people)
      }),
    )
  }

  query<Result>(path: string, input?: object): Promise<Result> {
    return this.#live.query(path, input) as Promise<Result>
  }

  subscribe<Result>(path: string, input?: object, onData = (_: Result) => {}, delayMs = 0): () => void {
    return this.#live.subscribe(path, input, {
      onData: (data) => onData(data as Result),
      onError: this.#ledger.fail,
      isBackground: path === 'duty.mine' || path === 'auth.me',
      delayMs,
    })
  }

  /** A subscription that the person watches, whether or not the tab would otherwise be hidden. */
  watch<Result>(path: string, input: object, onData: (result: Result) => void): () => void {
    const listener = { onData: (data: unknown) => onData(data as Result), onError: this.#ledger.fail }
    return this.#live.subscribe(path, input, { ...listener, isBackground: true })
  }

  /** The page has loaded and shows its sidebar. */
  load(channels: readonly ChannelState[]): Promise<unknown> {
    const peers = channels.flatMap(({ peer }) => peer?.id ?? []).sort()
    for (const id of [...peers, ...channels.flatMap(({ last }) => last?.from ?? [])]) this.#people.get(id)
    const inputs: Record<string, object> = {
      'presence.states': { people: peers },
      'silences.list': {},
      'alarms.faults': { limit: 0 },
    }
    const subscribed = chatTraffic.page.filter((path) => path !== 'profiles.get')
    for (const path of subscribed) this.subscribe(path, inputs[path])
    return Promise.all(subscribed.map((path) => this.query(path, inputs[path])))
  }

  /**
   * Resolves when the conversation has its members and authors.
   * @param rollCall the sequence of a roll call on the screen, whose receipts everybody sees
   */
  open(id: string, rollCall?: number): Promise<unknown> {
    const members = { id, maxMembers: limits.listRows }
    for (const end of this.#leave) end()
    const receipts = { channel: id, maxMembers: limits.listRows }
    this.#leave = [
      this.subscribe('channels.membership', members),
      this.subscribe('messages.marks', receipts, undefined, receiptsDelayMs),
      this.#people.followAuthors(id),
    ]
    if (rollCall !== undefined)
      this.#leave.push(
        this.subscribe(
          'messages.receiptCounts',
          { channel: id, seqs: [rollCall] },
          undefined,
          receiptsDelayMs,
        ),
      )
    return Promise.all([
      this.query('channels.membership', members),
      this.query('messages.marks', receipts),
      this.query('profiles.get', { authorsOf: id }),
    ])
  }

  setHidden(isHidden: boolean): void {
    this.#live.setHidden(isHidden)
  }

  setConnected(isConnected: boolean): void {
    this.#events.emit('state', { state: isConnected ? 'syncing' : 'waiting' }, this.#ledger.fail)
  }

  receive(frame: ResultFrame): void {
    this.#events.emit('result', frame, this.#ledger.fail)
  }
}
