import type { Part } from '../data/part.ts'
import type { StateView } from '../data/state-view.ts'
import type { MessagesService } from '../services/messaging/messages/messages.ts'
import type { TypingPeers } from '../services/network/edges/link/typing-peers.ts'
import { ConversationFrames, type ConversationFramesOptions } from './conversation-frames.ts'
import { Typing } from './typing.ts'

interface MessagesOptions
  extends Pick<ConversationFramesOptions, 'gateway' | 'conversations'>,
    Pick<StateView, 'directory' | 'clock'> {
  messages: MessagesService
  typing: TypingPeers
}

/** Messages, by the client protocol and by the API. */
export function messagesPart(
  { gateway, conversations, messages, typing: peers, directory, clock }: MessagesOptions,
  lost: ConversationFramesOptions['lost'],
  spool: ConversationFramesOptions['spool'],
): Part {
  const typing = new Typing({ peers, directory, fanOut: gateway.fanOut, clock })
  const { frames } = new ConversationFrames({ gateway, directory, conversations, typing, lost, spool })
  return {
    name: 'messages',
    service: 'messaging',
    frames,
    api: { messages: messages.withSpool(spool) },
  }
}
