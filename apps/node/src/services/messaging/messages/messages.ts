import { messagePlainText } from '@holdfast/api/client/markdown/parse'
import type { Caller } from '@holdfast/api/contract/calls'
import { isReversed, reversedRangeText } from '@holdfast/api/contract/date-text'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Entry } from '@holdfast/api/contract/frames'
import type {
  ChannelReceiptsQuery,
  ExportView,
  MessagePin,
  MessagePost,
  MessageSettle,
  MessagesExport,
  MessagesMentions,
  MessagesPage,
  MessagesSearch,
  MessagesThread,
  PostedView,
  ProgramFilter,
  ProgramSettle,
  QuietHoursInput,
  ReceiptCountsQuery,
  ReceiptsQuery,
  SearchHit,
  ThreadView,
} from '@holdfast/api/contract/messages'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import { type ZoneWarning, zoneWarningOf } from '@holdfast/api/contract/time-zone'
import type Database from 'better-sqlite3'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { newId } from '../../../platform/random.ts'
import { searchedText } from '../../../reader/search-terms.ts'
import { hasAll, isExcluded, snippetOf, wantedIn } from '../../../reader/search-words.ts'
import { firstSince } from '../../../state/agreed-time.ts'
import type { Stored } from '../../../state/apply/entries.ts'
import { timeAtSql } from '../../../state/apply/messages.ts'
import { callerActor } from '../../../state/commands.ts'
import { firstReadable } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import { withPlaceholders } from '../../../state/operations/placeholders.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import type { ChannelViews } from '../channels/channel-views.ts'
import type { AlarmSpool, SendFrame } from './alarm-spool.ts'
import type { Conversations } from './conversations.ts'
import type { MentionInbox } from './mention-inbox.ts'
import { Receipts } from './receipts.ts'
import { type SearchScope, searchScope, withSpacedFilters } from './search-scope.ts'
import type { Searches } from './searches.ts'
import { Undelivered } from './undelivered.ts'

interface MessagesOptions {
  clock: Clock
  directory: Directory
  searches: Searches
  inbox: MentionInbox
  views: ChannelViews
  conversations: Conversations
  proposer: Proposer
  db: Database.Database
  /** Of an edge node, where messages wait that are in no index yet. */
  remoteCore: Pick<RemoteCore, 'pending' | 'offline'> | null
  spool?: AlarmSpool
}

/** Messages outside the client protocol: pages, search, marks, pins, and what was set aside. Only what the caller is a member of. */
export class MessagesService {
  private readonly receiptLists: Receipts
  private readonly options: MessagesOptions
  private readonly undelivered: Undelivered

  constructor(options: MessagesOptions) {
    this.options = options
    this.receiptLists = new Receipts(options)
    this.undelivered = new Undelivered({
      ...options,
      isEdge: options.remoteCore !== null,
      perform: (frame, caller) => this.perform(frame, caller),
    })
  }

  /** The service for the API. The alarm intake, which also posts messages, spools its own reports. */
  withSpool(spool: AlarmSpool): MessagesService {
    return new MessagesService({ ...this.options, spool })
  }

  async page(
    { channel, kinds = [], ...range }: MessagesPage,
    caller: Caller,
  ): Promise<{ entries: Entry[]; floor: number; head: number; more: boolean }> {
    const { conversations } = this.options
    const id = this.channelId(channel)
    const { text, floor, head, more } = await conversations.page(this.personNo(caller), id, range)
    return { entries: JSON.parse(`[${withPlaceholders(text, kinds)}]`) as Entry[], floor, head, more }
  }

  async thread({ channel, ...range }: MessagesThread, caller: Caller): Promise<ThreadView> {
    const { rootText, text, ...facts } = await this.options.conversations.thread(
      this.personNo(caller),
      this.channelId(channel),
      range,
    )
    return { ...facts, root: JSON.parse(rootText ?? 'null'), replies: JSON.parse(`[${text}]`) }
  }

  /** `from: anna` is text, as in a mail header. It is a filter only if no message has that text. */
  async search(value: MessagesSearch, caller: Caller) {
    const { directory, clock } = this.options
    const joined = withSpacedFilters(value, { directory, meNo: this.personNo(caller), now: clock.now() })
    if (joined === null) return this.searchPage(value, caller)
    const asText = await this.searchPage({ ...value, offset: 0, limit: 1 }, caller)
    return this.searchPage(asText.hits.length > 0 ? value : joined, caller)
  }

  private async searchPage(
    value: MessagesSearch,
    caller: Caller,
  ): Promise<{ hits: SearchHit[]; more: boolean; lag: number } & ZoneWarning> {
    const { directory, searches, views, conversations } = this.options
    const me = this.personNo(caller)
    const scope = searchScope(value, { directory, meNo: me, now: this.options.clock.now() })
    if (value.channel !== undefined) {
      const { id } = conversations.joined(this.channelId(value.channel), me)
      scope.within = scope.within.filter((each) => each.id === id)
    }
    if (value.from !== undefined) {
      const no = directory.people.get(value.from)?.no
      scope.senderNos = no === undefined ? [] : (scope.senderNos ?? [no]).filter((each) => each === no)
    }
    const { within, ...filters } = scope
    const { hits, more, lag } = await searches.find(
      {
        ...filters,
        channels: within.map((each) => ({ no: each.no, id: each.id, from: firstReadable(each, me) })),
        offset: value.offset,
        limit: value.limit,
      },
      caller.personId,
    )
    const stored = hits.map(({ entry, snippet }) => ({ ...(JSON.parse(entry) as Entry), snippet }))
    const waiting = value.offset > 0 ? [] : await this.queuedIn(scope, value.limit)
    return {
      ...zoneWarningOf(value.timeZone),
      more,
      lag,
      hits: [...waiting, ...stored].flatMap((hit) => {
        const channel = directory.channels.get(hit.channel)
        if (channel === undefined) return []
        const channelTitle = views.title(channel, caller.personId)
        return [{ ...hit, channelTitle, fromName: directory.people.get(hit.from)?.displayName ?? hit.from }]
      }),
    }
  }

  /** Matching messages that an edge node has queued, newest first. */
  private async queuedIn(
    {
      text,
      excluded = [],
      within,
      senderNos,
      hasFile,
      since = 0,
      until = Number.POSITIVE_INFINITY,
    }: SearchScope,
    limit: number,
  ): Promise<Omit<SearchHit, 'channelTitle' | 'fromName'>[]> {
    const wanted = wantedIn(text)
    const all = text !== '' && wanted.length === 0 ? [] : ((await this.options.remoteCore?.pending()) ?? [])
    return all
      .toReversed()
      .flatMap(({ channelNo, personNo, clientId: id, at, name, body, data, views: files = [] }) => {
        const channel = within.find(({ no }) => no === channelNo)?.id
        const from = this.options.directory.peopleByNo.get(personNo)?.id ?? ''
        if (channel === undefined || name !== 'send' || at < since || at >= until) return []
        if (senderNos?.includes(personNo) === false || (hasFile && files.length === 0)) return []
        const filesJson = files.length === 0 ? null : JSON.stringify(files)
        const searched = searchedText(body, filesJson)
        if (!hasAll(searched, wanted) || isExcluded(searched, excluded)) return []
        const snippet = snippetOf(searchedText(messagePlainText({ body, data }), filesJson), wanted)
        const hit = { channel, seq: 0, id, from, at, kind: 'text' as const, body }
        return [{ ...hit, ...(files.length > 0 && { files }), ...(data && { data }), snippet }]
      })
      .slice(0, limit)
  }

  async mentions(value: MessagesMentions, caller: Caller) {
    return await this.options.inbox.list({ id: caller.personId, no: this.personNo(caller) }, value)
  }

  async sent({ channel, id }: { channel: string; id: string }, caller: Caller) {
    return this.options.conversations.sentBefore(channel, this.personNo(caller), id)
  }

  async marks(
    { channel: reference, maxMembers = Infinity }: ChannelReceiptsQuery,
    caller: Caller,
  ): Promise<{ person: string; name: string; delivered: number; read: number }[]> {
    const { directory, views, conversations } = this.options
    const channel = conversations.joined(this.channelId(reference), this.personNo(caller))
    if (channel.members.size > maxMembers) return []
    const members = directory.orderedMembers(channel).flatMap((no) => directory.peopleByNo.get(no) ?? [])
    return views.receipts(channel.no, members)
  }

  async receipts({ channel, ...query }: ReceiptsQuery, caller: Caller) {
    const no = this.personNo(caller)
    return this.receiptLists.page(this.options.conversations.joined(this.channelId(channel), no), no, query)
  }

  async receiptCounts({ channel, seqs }: ReceiptCountsQuery, caller: Caller) {
    const no = this.personNo(caller)
    return this.receiptLists.counts(this.options.conversations.joined(this.channelId(channel), no), no, seqs)
  }

  /** Resolves when the message is stored, or queued on an edge node's disk. */
  async post(
    { channel: reference, text: body, id: ownId, ...fields }: MessagePost,
    caller: Caller,
  ): Promise<PostedView> {
    const { spool, directory } = this.options
    const channel = this.channelId(reference)
    const frame: SendFrame = { ...fields, t: 'send', channel, id: ownId ?? newId('m'), body }
    const by = { ...caller, edge: directory.edgeOf(caller.remote)?.no }
    const sending = { by, frame, hasNewId: ownId === undefined }
    if (sending.hasNewId) frame.id = spool?.retriedId(sending) ?? frame.id
    const outage = Promise.withResolvers<never>()
    const endWatch = spool?.watch(sending, outage.reject)
    try {
      const { seq, at, duplicate, pending } = await Promise.race([
        this.perform(frame, caller),
        outage.promise,
      ])
      return {
        channel,
        seq,
        id: frame.id,
        at,
        ...(duplicate && { duplicate }),
        ...(pending && { pending: true }),
      }
    } catch (error) {
      throw (error instanceof HoldfastError && spool?.keep(sending, error)) || error
    } finally {
      endWatch?.()
    }
  }

  async export({ channel: reference, from, to }: MessagesExport, caller: Caller): Promise<ExportView> {
    if (isReversed({ from, to })) throw new HoldfastError('bad-request', reversedRangeText)
    const { conversations, proposer, views, db } = this.options
    const me = this.personNo(caller)
    const channel = conversations.joined(this.channelId(reference), me)
    await proposer.propose('message.export', callerActor(caller), {
      channel: channel.id,
      from: from ?? null,
      to: to ?? null,
    })
    const timeAt = db.prepare(timeAtSql).pluck()
    const since = (at: number) => firstSince(channel, at, (key) => timeAt.get(key) as number | undefined)
    return {
      channel: channel.id,
      title: views.title(channel, caller.personId),
      first: Math.max(firstReadable(channel, me), from === undefined ? 1 : since(from)),
      last: to === undefined ? channel.head : since(to + 1) - 1,
    }
  }

  async pin(value: MessagePin, caller: Caller): Promise<void> {
    const { conversations, proposer, remoteCore } = this.options
    conversations.admit('pin', value.channel, this.personNo(caller))
    if (remoteCore === null) return void (await proposer.propose('message.pin', callerActor(caller), value))
    // An edge node answers this call only during an outage.
    if (remoteCore.offline.has(caller.sessionId))
      throw new HoldfastError(
        'forbidden',
        'A session opened during an outage must sign its writes. Pin in the browser, or with "holdfast pin".',
      )
    await this.perform({ t: 'pin', id: newId('m'), ...value }, caller)
  }

  async setQuietHours(value: QuietHoursInput, caller: Caller): Promise<ZoneWarning> {
    this.personNo(caller)
    await this.options.proposer.propose('preference.setQuietHours', callerActor(caller), value)
    return zoneWarningOf(value.quietHours?.timeZone)
  }

  async setAside(caller: Caller) {
    return this.undelivered.own(caller)
  }

  settle(value: MessageSettle, caller: Caller) {
    return this.undelivered.settleOwn(value, caller)
  }

  async undeliveredOfPrograms({ program }: ProgramFilter, caller: Caller) {
    return this.undelivered.ofPrograms(program, caller)
  }

  settleForProgram({ program, ...value }: ProgramSettle, caller: Caller) {
    return this.undelivered.settleForProgram(program, value, caller)
  }

  private perform(frame: OperationFrame, caller: Caller): Promise<Stored & { at: number }> {
    const by = {
      personNo: this.personNo(caller),
      personId: caller.personId,
      sessionId: caller.sessionId,
      ownRead: new Map<number, number>(),
      closed: false,
      edge: this.options.directory.edgeOf(caller.remote)?.no,
    }
    return new Promise((resolve, reject) => {
      this.options.conversations.perform(by, frame, (error, stored, at) =>
        error === null ? resolve({ ...stored, at }) : reject(error),
      )
    })
  }

  /** @param reference id or name */
  private channelId(reference: string): string {
    return this.options.directory.findChannel(reference)?.id ?? reference
  }

  /** The caller, whose device has to be one that may read messages. */
  private personNo(caller: Caller): number {
    const { directory } = this.options
    demandDevice(directory, caller)
    return directory.people.get(caller.personId)?.no ?? 0
  }
}
