/** Keeps a channel's last message, which the node sends in `ready`, up to date. */

import { needsParser } from '@holdfast/api/client/markdown/tree'
import type { ChannelState, Entry, LastMessage } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { previewNodeText, previewText } from '@holdfast/api/contract/preview-text'

/** Markdown keeps its lines and closing markers: the channel's row parses it, because the parser loads on demand. */
const previewOf = (entry: Entry): Pick<LastMessage, 'text' | 'format' | 'nodeText'> =>
  needsParser(entry)
    ? { text: entry.body.slice(0, limits.previewSourceCharacters).toWellFormed(), format: 'markdown' }
    : {
        text: previewText(entry.body),
        ...(entry.data?.nodeText && previewNodeText(entry.data.nodeText)),
      }

function after(last: LastMessage | undefined, entry: Entry): LastMessage | undefined {
  const { seq, from, at, kind, target } = entry
  if (kind === 'text' && entry.data?.threadOnly) return last
  if (kind === 'text') return seq >= (last?.seq ?? 0) ? { seq, from, at, ...previewOf(entry) } : last
  if (last === undefined || target !== last.seq) return last
  const kept = { seq: last.seq, from: last.from, at: last.at }
  if (kind === 'delete') return { ...kept, text: '' }
  return kind === 'edit' ? { ...kept, ...previewOf(entry) } : last
}

/** The channel after `entries`, which came live or in a page. */
export function withLast(channel: ChannelState, entries: readonly Entry[]): ChannelState {
  const last = entries.reduce(after, channel.last)
  return last === undefined || last === channel.last ? channel : { ...channel, last }
}

/** `told` with the more recent last message of the two states, unless the user may no longer read it. */
export function mergeLast(known: ChannelState, told: ChannelState): ChannelState {
  const { last: toldLast, ...rest } = known.activeAt ? { ...told, activeAt: known.activeAt } : told
  // An erasure may have rewritten the text that is known here.
  const knownLast = told.historyVersion === known.historyVersion ? known.last : undefined
  const last = told.head > known.head ? (toldLast ?? knownLast) : (knownLast ?? toldLast)
  return last === undefined || last.seq < told.floor ? rest : { ...rest, last }
}
