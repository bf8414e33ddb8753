import { queuedRevision } from '@holdfast/api/client/queued'
import type { Entry } from '@holdfast/api/contract/frames'
import { mentionsUser } from '@holdfast/api/contract/mentions'
import { editedData } from '@holdfast/api/contract/message-data'
import type { MentionView, MessagesMentions } from '@holdfast/api/contract/messages'
import { priorities } from '@holdfast/api/contract/names'
import { operations } from '@holdfast/api/contract/operations'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Searcher } from '../../../reader/searcher.ts'
import { firstReadable, mayRead } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import type { Budgets } from '../budgets/budgets.ts'
import type { ChannelViews } from '../channels/channel-views.ts'

interface MentionInboxOptions {
  directory: Directory
  searcher: Pick<Searcher, 'askFor'>
  views: ChannelViews
  budgets: Pick<Budgets, 'demand' | 'spend'>
  remoteCore: Pick<RemoteCore, 'pending'> | null
}

/** The messages that mention a user, from the channels and sequences that the user may read. It shares the time budget of searches. */
export class MentionInbox {
  readonly #o: MentionInboxOptions

  constructor(options: MentionInboxOptions) {
    this.#o = options
  }

  async list(
    { id, no }: { id: string; no: number },
    { limit, unread }: MessagesMentions,
  ): Promise<{ mentions: MentionView[]; more: boolean }> {
    const { directory, searcher, views, budgets } = this.#o
    const user = { id, groups: directory.groupIdsOf(id) }
    const person = directory.peopleByNo.get(no)
    const states = new Map((person ? views.all(person) : []).map((state) => [state.id, state]))
    const channels = [...directory.channelsOf(no)].map((channel) => {
      const { read = 0, mentions = [] } = states.get(channel.id) ?? {}
      const beforeUnread = Math.min(read, (mentions[0] ?? Infinity) - 1)
      const after = Math.max(firstReadable(channel, no) - 1, unread ? beforeUnread : 0)
      return { id: channel.id, channelNo: channel.no, after }
    })
    budgets.demand('searching', id, 0)
    const { entries, more, ms } = await searcher.askFor(id, 'mentions', { user, channels, limit })
    budgets.spend('searching', id, ms)
    const all = await this.#withQueue(entries.map((text) => JSON.parse(text) as Entry))
    const mentions = all.flatMap((entry): MentionView[] => {
      const channel = directory.channels.get(entry.channel)
      // Membership may have ended during the read, and the queue holds the messages of all channels.
      if (channel === undefined || !mayRead(channel, no) || !mentionsUser(entry, user)) return []
      const channelTitle = views.title(channel, id)
      const fromName = directory.people.get(entry.from)?.displayName ?? entry.from
      const isRead = views.hasRead(entry, no) && !states.get(channel.id)?.mentions?.includes(entry.seq)
      return unread && isRead ? [] : [{ ...entry, channelTitle, fromName, unread: !isRead }]
    })
    return { mentions: mentions.slice(0, limit), more: more || mentions.length > limit }
  }

  /** At an edge node: puts the queued messages first, and applies queued edits and deletions. */
  async #withQueue(stored: Entry[]): Promise<Entry[]> {
    const { directory, remoteCore } = this.#o
    const queue = ((await remoteCore?.pending()) ?? []).map((operation) => ({
      channel: directory.channelsByNo.get(operation.channelNo)?.id ?? '',
      id: operation.clientId,
      from: directory.peopleByNo.get(operation.personNo)?.id ?? '',
      at: operation.at,
      kind: operations[operation.name].kind,
      body: operation.body,
      ...(operation.priority !== 0 && { priority: priorities[operation.priority] }),
      ...(operation.target !== null && !operation.queued && { target: operation.target }),
      ...(operation.queued && { queued: operation.queued }),
      ...(operation.data && { data: operation.data }),
    }))
    const queued = queue.filter(({ kind }) => kind === 'text').map((each) => ({ ...each, seq: 0 }) as Entry)
    return [...queued.toReversed(), ...stored].flatMap((entry) => {
      const revision = queuedRevision(
        queue.filter(({ channel }) => channel === entry.channel),
        entry,
      )
      if (revision === undefined) return entry
      const data = editedData(entry.data, revision.data)
      return revision.kind === 'delete' || data === undefined ? [] : { ...entry, body: revision.body, data }
    })
  }
}
