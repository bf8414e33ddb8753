/**
 * Keeps the channel list, names, alarm templates and the newest messages of recent conversations in the message store, as one row.
 * It follows the connection independently of the conversations on screen, whose windows may be anywhere in the past.
 * A stored page is current if it has the channel's head and `historyVersion`.
 */

import type { Client } from '@holdfast/api/client'
import type { ChannelState, Entry } from '@holdfast/api/contract/frames'
import type { NamedProfile } from '@holdfast/api/contract/profiles'
import type { QueryKey } from '@tanstack/react-query'
import { queryClient, trpc } from '../../lib/api.ts'
import { paths } from '../../lib/paths.ts'
import { isCurrentHistory } from '../../lib/storage/upgrade.ts'
import { type Conversation, isOutdated, reachesHead, receive } from '../channels/conversation.ts'
import type { LiveState } from '../live-state.ts'
import type { Messaging } from '../messaging.ts'
import { people } from '../people/people.ts'
import { readRows, storeStatus, writeRows } from './message-store.ts'
import {
  chooseConversations,
  storedConversationsMax,
  storedEntriesMax,
  trim,
} from './recent-conversations.ts'
import { mayStore } from './stored-session.ts'

/** Changes within this time are written together. */
const syncDelayMs = 1_000
/** A connection that neither opens nor fails within this time counts as down. */
const showAfterMs = 2_000

interface StoredQuery {
  key: QueryKey
  data: unknown
}

export interface History {
  me: NonNullable<LiveState['me']>
  channels: ChannelState[]
  conversations: [channel: string, Conversation][]
  /** Most recent first. */
  opened: string[]
  queries: StoredQuery[]
  people: NamedProfile[]
}

const templatesKey = trpc.alarmPolicy.templates.queryKey()
/** The API results that the chat needs to open and to raise an alarm. */
const storedQueryKeys = [templatesKey, trpc.devices.mine.queryKey(), trpc.setup.state.queryKey()]

export async function readHistory(person: string): Promise<History | null> {
  return mayStore(person)
    ? ((await readRows<History>(person, 'history'))?.find(isCurrentHistory) ?? null)
    : null
}

/** The `dataUpdatedAt` of restored query results, by which they are recognized. */
export const restoredAt = 1

/** Fills the queries that have no result yet. Each is still fetched from the node. */
export function restoreQueries(queries: readonly StoredQuery[]): void {
  for (const { key, data } of queries) {
    if (queryClient.getQueryData(key) !== undefined) continue
    queryClient.setQueryData<unknown>(key, data, { updatedAt: restoredAt })
    void queryClient.invalidateQueries({ queryKey: key, exact: true, refetchType: 'none' })
  }
}

/** Whether the store has all that the address asks for. A link to anything else waits for the node. */
function coversAddress({ conversations }: History): boolean {
  const { pathname, search } = window.location
  return (
    pathname === paths.messages() &&
    (search === '' || conversations.some(([id]) => paths.messages(id) === pathname + search))
  )
}

export class StoredHistory {
  readonly #person: string
  readonly #client: Client
  readonly #messaging: Messaging
  #conversations = new Map<string, Conversation>()
  #opened: string[] = []
  #queries: StoredQuery[] = []
  #timer: ReturnType<typeof setTimeout> | null = null
  #isFetching = false
  /** Whether something has changed during the current fetch. */
  #isDueAgain = false
  /** Whether the node has reported a change since the last write. */
  #isUnsaved = false
  #isStopped = false
  #endings: (() => void)[] = []

  constructor({ person, client, messaging }: { person: string; client: Client; messaging: Messaging }) {
    this.#person = person
    this.#client = client
    this.#messaging = messaging
  }

  start(history: History | null): void {
    const [client, messaging] = [this.#client, this.#messaging]
    this.#conversations = new Map(history?.conversations)
    this.#opened = history?.opened ?? []
    this.#queries = history?.queries ?? []
    people.restore(history?.people ?? [])
    messaging.loader.storedConversation = (channel) => this.#page(channel)
    const show = () => {
      if (history !== null) messaging.showStored(history.me, history.channels)
    }
    if (history !== null && coversAddress(history)) {
      restoreQueries(history.queries)
      show()
    }
    const showing = setTimeout(show, showAfterMs)
    let { channels, conversations, link } = messaging.state
    const onChange = () => {
      const { state } = messaging
      if (state.link.state === 'waiting' && state.me === null) show()
      else if (state.channels !== channels || state.conversations !== conversations) {
        this.#isUnsaved = link.state === 'live'
        this.#schedule()
      }
      if (state.link.state === 'live' && link.state !== 'live') this.#isUnsaved = true
      // Otherwise a reload during the outage would hide the last messages, and bring back the last deleted ones.
      if (this.#isUnsaved && state.link.state !== 'live' && mayStore(this.#person)) this.#write()
      ;({ channels, conversations, link } = state)
    }
    let templates = queryClient.getQueryData(templatesKey)
    const onHidden = () => this.#isCurrent && this.#write()
    document.addEventListener('visibilitychange', onHidden)
    this.#endings = [
      () => clearTimeout(showing),
      () => document.removeEventListener('visibilitychange', onHidden),
      messaging.subscribe(onChange),
      storeStatus.subscribe(() => this.#schedule()),
      people.known.subscribe(() => this.#schedule()),
      queryClient.getQueryCache().subscribe(({ type }) => {
        if (type !== 'updated') return
        const previous = templates
        templates = queryClient.getQueryData(templatesKey)
        if (templates !== previous) this.#schedule()
      }),
      client.on('state', () => this.#schedule()),
      client.on('entry', (entry) => this.#receive(entry)),
      client.on('gap', ({ channel }) => void this.#conversations.delete(channel)),
      client.on('branch', ({ undone }) => {
        for (const { channel } of undone) this.#conversations.delete(channel)
      }),
    ]
    onChange()
    this.#schedule()
  }

  stop(): void {
    this.#isStopped = true
    for (const end of this.#endings) end()
    if (this.#timer !== null) clearTimeout(this.#timer)
  }

  /** Only a connected tab writes, so that a disconnected one cannot overwrite newer data. */
  get #isCurrent(): boolean {
    const { link, me } = this.#messaging.state
    return !this.#isStopped && link.state === 'live' && me?.id === this.#person && mayStore(this.#person)
  }

  #receive(entry: Entry): void {
    const known = this.#conversations.get(entry.channel)
    if (known === undefined || entry.seq <= known.head) return
    if (entry.seq === known.head + 1)
      this.#conversations.set(entry.channel, trim(receive(known, entry), known.floor))
    // A page that is behind stays until it is fetched again, unless its text is known to have changed.
    else if (entry.kind === 'edit' || entry.kind === 'delete') this.#conversations.delete(entry.channel)
  }

  /** A short connection can end before the fetch, but has already brought the open conversation up to date. */
  #takeOpen(): void {
    const [id = ''] = this.#messaging.loader.recentlyOpened
    const open = this.#messaging.state.conversations.get(id)
    if (open && !open.isOffline && reachesHead(open) && open.head > (this.#page(id)?.head ?? 0))
      this.#conversations.set(id, trim(open, open.floor))
  }

  /** The stored page without its expired entries. There is none if its messages have changed without an entry. */
  #page(id: string): Conversation | undefined {
    const [known, channel] = [this.#conversations.get(id), this.#messaging.state.channels.get(id)]
    if (known === undefined || channel === undefined) return known
    return isOutdated(known, channel) ? undefined : trim(known, channel.floor)
  }

  #schedule(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = null
      void this.#sync()
    }, syncDelayMs)
  }

  async #sync(): Promise<void> {
    if (!mayStore(this.#person)) this.#conversations.clear()
    if (!this.#isCurrent) return
    const opened = new Set([...this.#messaging.loader.recentlyOpened, ...this.#opened])
    this.#opened = [...opened].slice(0, storedConversationsMax)
    const wanted = chooseConversations(this.#messaging.state.channels, this.#opened)
    for (const id of this.#conversations.keys()) if (!wanted.includes(id)) this.#conversations.delete(id)
    if (this.#isFetching) this.#isDueAgain = true
    else await this.#fetchOutdated(wanted)
    if (this.#isCurrent) this.#write()
  }

  async #fetchOutdated(wanted: readonly string[]): Promise<void> {
    this.#isFetching = true
    for (const id of wanted) {
      const head = this.#messaging.state.channels.get(id)?.head
      if (!this.#isCurrent || head === this.#page(id)?.head) continue
      try {
        await this.#messaging.loader.readWindow(
          id,
          () => this.#client.history(id, { limit: storedEntriesMax }),
          (page) => {
            // A node that lags may have left out a deletion.
            if (reachesHead(page)) this.#conversations.set(id, trim(page, page.floor))
            else this.#conversations.delete(id)
          },
        )
      } catch {
        // The outdated page may hold deleted messages. The next change fetches it again.
        this.#conversations.delete(id)
      }
    }
    this.#isFetching = false
    if (this.#isDueAgain) this.#schedule()
    this.#isDueAgain = false
  }

  #write(): void {
    const { me, channels } = this.#messaging.state
    this.#isUnsaved = false
    if (me?.id !== this.#person) return
    this.#takeOpen()
    const conversations: History['conversations'] = []
    for (const id of channels.keys()) {
      const page = this.#page(id)
      if (page !== undefined) conversations.push([id, page])
    }
    const named = new Set([
      me.id,
      ...conversations.flatMap(([, { entries }]) => entries.map(({ from }) => from)),
      ...[...channels.values()].flatMap(({ peer, last }) => [peer?.id ?? '', last?.from ?? '']),
    ])
    this.#queries = storedQueryKeys.flatMap((key) => {
      const data = queryClient.getQueryData(key)
      // A console page may not have loaded it.
      if (data === undefined)
        return this.#queries.filter((old) => JSON.stringify(old.key) === JSON.stringify(key))
      return { key, data }
    })
    const history: History = {
      me,
      channels: [...channels.values()],
      conversations,
      opened: this.#opened,
      queries: this.#queries,
      people: [...named].flatMap((id) => people.get(id) ?? []),
    }
    void writeRows(this.#person, 'history', [['recent', history]])
  }
}
