import type { Authority } from '../../../data/authority.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import { ChannelViews } from '../channels/channel-views.ts'
import { Conversations, type ConversationsOptions } from './conversations.ts'
import { MentionInbox } from './mention-inbox.ts'
import { MessagesService } from './messages.ts'
import { ReceiptCollector } from './receipt-collector.ts'
import { Searches } from './searches.ts'

interface MessageOptions
  extends Pick<ConversationsOptions, 'budgets' | 'slices' | 'audience' | 'spread' | 'roster'> {
  remoteCore: RemoteCore | null
}

/** Builds what every way of reading and writing messages goes through. */
export function messageServices(core: Authority, { remoteCore, ...options }: MessageOptions) {
  const { log, reader, searcher, directory, db, metrics, clock, proposer, disk } = core
  const receipts = new ReceiptCollector(log)
  const views = new ChannelViews(directory, db)
  const conversations = new Conversations({
    ...options,
    log,
    reader,
    directory,
    db,
    views,
    receipts,
    metrics,
    clock,
    refusal: () => disk.refusal(),
    isDisconnected: () => remoteCore?.state.isLive === false,
  })
  const { budgets } = options
  const searches = new Searches(searcher, budgets)
  const messages = new MessagesService({
    clock,
    directory,
    views,
    conversations,
    proposer,
    db,
    remoteCore,
    searches,
    inbox: new MentionInbox({ directory, searcher, views, budgets, remoteCore }),
  })
  return { receipts, views, conversations, messages }
}
