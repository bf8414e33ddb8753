/** Keeps a channel's last message, which the node sends in `ready`, up to date. */
import type { ChannelState, Entry, LastMessage } from '@holdfast/api/contract/frames'
import { previewText } from '@holdfast/api/contract/preview-text'

function after(last: LastMessage | undefined, entry: Entry): LastMessage | undefined {
  const { seq, from, at, kind, body, target, data } = entry
  const format = data?.format && { format: data.format }
  if (kind === 'text')
    return seq >= (last?.seq ?? 0) ? { seq, from, at, text: previewText(body), ...format } : last
  if (last === undefined || target !== last.seq) return last
  if (kind === 'delete') return { ...last, text: '' }
  return kind === 'edit' ? { ...last, text: previewText(body), ...format } : last
}

/** The channel after `entries`, which came live or in a page. */
export function withLast(channel: ChannelState, entries: readonly Entry[]): ChannelState {
  const last = entries.reduce(after, channel.last)
  return last === undefined || last === channel.last ? channel : { ...channel, last }
}

/** `told` with the more recent last message of the two states, unless the user may no longer read it. */
export function mergeLast(known: ChannelState, told: ChannelState): ChannelState {
  const { last: toldLast, ...rest } = told
  const last = told.head > known.head ? (toldLast ?? known.last) : (known.last ?? toldLast)
  return last === undefined || last.seq < told.floor ? rest : { ...rest, last }
}
