/** The SDK's views of the protocol's channels and entries. */
import type { FileView } from '../contract/files.ts'
import type { ChannelState, Entry } from '../contract/frames.ts'
import type { Channel, Message, MessageFile } from './api.ts'

export const nameOf = ({ id, name, peer }: ChannelState): string => name ?? (peer ? `@${peer.name}` : id)

export const channelOf = (channel: ChannelState): Channel => ({
  id: channel.id,
  name: nameOf(channel),
  topic: channel.topic,
  mayPost: channel.mayPost,
})

const fileOf = ({ id, name, size, type }: FileView): MessageFile => ({ id, name, size, type })

/** The fields of a message that do not depend on the connection. */
export function contentOf(
  entry: Entry,
): Omit<Message, 'channel' | 'mentionsMe' | 'from' | 'isOwn' | 'reply'> {
  const {
    seq,
    body,
    priority = 'normal',
    target = null,
    files = [],
    at,
    kind,
    lostNode = null,
    reactions = [],
    data,
  } = entry
  return {
    seq,
    // The SDK shows a reaction as a notice with `reaction`. It has no target, because that of a notice asks for a reload.
    kind: kind === 'reaction' ? 'notice' : kind,
    text: body,
    format: data?.format ?? 'plain',
    priority,
    files: files.filter((file) => !file.expired && !file.held).map(fileOf),
    at: new Date(at),
    target: kind === 'reaction' ? null : target,
    lostNode,
    reactions,
    reaction:
      kind === 'reaction'
        ? { emoji: String(data?.emoji), target: target ?? 0, isRemoved: data?.remove === true }
        : null,
    ack: data?.ack ?? null,
    alarmKey: data?.alarmKey ?? null,
    isImported: data?.imported === true,
    isSilenced: data?.silenced === true,
    isAllClear: data?.allClear === true,
  }
}
