/** Messages of this person that are not known to be stored, by channel. Pure, like the conversations beside which they are shown. */
import type { MessageRef } from '@holdfast/api/client/queued'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import type { ForwardRef } from '@holdfast/api/contract/forwarding'
import type { Entry } from '@holdfast/api/contract/frames'
import type { Priority } from '@holdfast/api/contract/names'

export interface PendingSend {
  /** The client message id: a retry with the same id cannot make a second message. */
  id: string
  body: string
  priority: Priority
  reply: MessageRef | null
  threadOnly?: boolean
  ack?: AckRequest | undefined
  alarmKey?: string
  /** Whether it waits for files, which are at the place with its id (live/uploads/uploads.ts). */
  withFiles?: boolean
  /** Files that the node already has, as in a forwarded message. */
  fileIds?: string[]
  forward?: ForwardRef
  format?: 'markdown' | undefined
  at: number
  /** The node keeps it until the site's line to the facility is back. */
  isKept?: boolean
  /** Why the nodes do not take it for now, in words. */
  delay?: string
  /** The node cannot store it yet, but rings it from its spool. */
  isSpooled?: boolean
  /** Why it failed, in words; null while it is on its way. */
  failure: string | null
}

export type Sends = ReadonlyMap<string, readonly PendingSend[]>

/** For a channel without any: always the same, so that nothing draws again for it. */
export const noSends: readonly PendingSend[] = []

function change(
  sends: Sends,
  channel: string,
  by: (pending: readonly PendingSend[]) => readonly PendingSend[],
): Sends {
  const next = new Map(sends)
  const pending = by(sends.get(channel) ?? noSends)
  if (pending.length > 0) next.set(channel, pending)
  else next.delete(channel)
  return next
}

/** Adds a send that is handed to the connection, or puts a failed one back on its way. */
export const begin = (
  sends: Sends,
  channel: string,
  { delay: _, isSpooled: __, ...send }: PendingSend,
): Sends =>
  change(sends, channel, (pending) => [
    ...pending.filter((known) => known.id !== send.id),
    { ...send, failure: null },
  ])

export const fail = (
  sends: Sends,
  channel: string,
  { id, failure }: { id: string; failure: string },
): Sends =>
  change(sends, channel, (pending) => pending.map((send) => (send.id === id ? { ...send, failure } : send)))

export const delay = (
  sends: Sends,
  channel: string,
  { id, reason, isSpooled }: { id: string; reason: string; isSpooled?: boolean | undefined },
): Sends =>
  change(sends, channel, (pending) =>
    pending.map((send) =>
      send.id === id ? { ...send, delay: reason, isSpooled: isSpooled === true } : send,
    ),
  )

export const keep = (sends: Sends, channel: string, id: string): Sends =>
  change(sends, channel, (pending) =>
    pending.map((send) => (send.id === id ? { ...send, isKept: true } : send)),
  )

export const discard = (sends: Sends, channel: string, id: string): Sends =>
  change(sends, channel, (pending) => pending.filter((send) => send.id !== id))

/** The messages that only this browser has. One that an edge node has queued is safe. */
export const unsentIds = (sends: Sends): string[] =>
  [...sends.values()]
    .flat()
    .flatMap(({ id, isKept, failure }) => (isKept !== true || failure !== null ? [id] : []))

export const hasUnsent = (sends: Sends): boolean => unsentIds(sends).length > 0

/** Adds messages of other tabs, or replaces those with the same id. Each channel stays in the order of writing. */
export function merge(sends: Sends, added: readonly { channel: string; send: PendingSend }[]): Sends {
  return added.reduce(
    (all, { channel, send }) =>
      change(all, channel, (pending) =>
        [...pending.filter(({ id }) => id !== send.id), send].sort((a, b) => (a.id < b.id ? -1 : 1)),
      ),
    sends,
  )
}

/** Ids of the messages with files. */
export const idsWithFiles = (sends: Sends): string[] =>
  [...sends.values()].flat().flatMap(({ id, withFiles }) => (withFiles === true ? [id] : []))

/** Drops what the entries of a channel show to have been stored. */
export function settle(
  sends: Sends,
  channel: string,
  { entries, me }: { entries: readonly Entry[]; me: string },
): Sends {
  const pending = sends.get(channel)
  if (pending === undefined) return sends
  const stored = new Set(entries.filter((entry) => entry.from === me).map((entry) => entry.id))
  return pending.some((send) => stored.has(send.id))
    ? change(sends, channel, () => pending.filter((send) => !stored.has(send.id)))
    : sends
}
