/** What the clients of an edge node are told of its line to the facility, and of what waits for it. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import type { ServerFrame } from '@holdfast/api/contract/frames'
import { priorities } from '@holdfast/api/contract/names'
import { msg } from '@holdfast/api/contract/node-text'
import { kindNumber, operations, ruleOf } from '@holdfast/api/contract/operations'
import type { Listeners } from '../data/changes.ts'
import { coreLinkState, type RemoteCore } from '../data/standing.ts'
import type { LinkState } from '../edge/link/link-status.ts'
import { wording } from '../platform/texts.ts'
import { mayRead } from '../state/conversation.ts'
import type { Directory } from '../state/directory.ts'
import type { PendingEffect } from '../state/effects.ts'
import { withoutHiddenEdits } from '../state/operations/hidden-edits.ts'
import type { Audience } from './channel-frames.ts'
import type { Connection } from './connection.ts'
import type { FanOut } from './fan-out.ts'

export function lineNotice(state: LinkState): ServerFrame {
  const about = { code: 'home', home: coreLinkState(state) } as const
  return state.isLive
    ? { t: 'notice', level: 'info', ...wording(msg`The link to the core is restored.`), ...about }
    : {
        t: 'notice',
        level: 'warning',
        ...about,
        ...wording(
          state.refused ??
            msg`The link to the core is down. Your messages are queued at this site and sent when the link is restored.`,
        ),
      }
}

/** An entry that waits at this node. */
export function pendingText(
  { channelsByNo, peopleByNo }: Directory,
  entry: PendingEffect,
  more: { refused?: true; applied?: true; sign?: true } = {},
): string {
  const { channelNo, personNo, clientId, priority, target, queued, at, name, body, data } = entry
  return JSON.stringify({
    t: 'pending',
    channel: channelsByNo.get(channelNo)?.id ?? '',
    id: clientId,
    from: peopleByNo.get(personNo)?.id ?? '',
    at,
    kind: operations[name].kind,
    body: ruleOf(name).describe?.(data ?? {}, queued ? 'a queued message' : `message ${target}`) ?? body,
    ...(priority !== 0 && { priority: priorities[priority] }),
    ...(target !== null && !queued && { target }),
    ...(queued && { queued }),
    ...(data && { data }),
    ...(entry.views?.length && { files: entry.views }),
    ...more,
  } satisfies ServerFrame)
}

const knowsKind = ({ kinds }: Connection, { name }: PendingEffect): boolean =>
  kinds.includes(operations[name].kind)

/** Sends the `pending` frame of a queued operation to the channel's clients that know its kind; if it is private, only to its author's. */
function tellChannel(fanOut: FanOut, entry: PendingEffect, text: string): void {
  const { isPrivate } = ruleOf(entry.name)
  if (!isPrivate) fanOut.toChannel(entry.channelNo, text, (connection) => knowsKind(connection, entry))
  else
    for (const connection of fanOut.ofPeople(entry.channelNo, [entry.personNo]))
      if (knowsKind(connection, entry)) connection.sendText(text)
}

/** An entry ends the `pending` frame of its operation. An operation that stores none needs a frame of its own. */
function tellApplied(fanOut: FanOut, directory: Directory, entry: PendingEffect): void {
  if (kindNumber(operations[entry.name].kind) < 0)
    tellChannel(fanOut, entry, pendingText(directory, entry, { applied: true }))
}

/** Tells somebody who has come what waited here before. */
export async function tellPending(
  connection: Connection,
  remoteCore: RemoteCore,
  directory: Directory,
): Promise<void> {
  if (!connection.listens) return
  for (const entry of await remoteCore.pending()) {
    if (!mayRead(directory.channelsByNo.get(entry.channelNo), connection.personNo)) continue
    if (!knowsKind(connection, entry)) continue
    if (ruleOf(entry.name).isPrivate && entry.personNo !== connection.personNo) continue
    const isToSign = entry.personNo === connection.personNo && remoteCore.offline.has(connection.sessionId)
    const from = directory.channelsByNo.get(entry.channelNo)?.members.get(connection.personNo)?.from ?? 1
    connection.sendText(
      withoutHiddenEdits(pendingText(directory, entry, isToSign ? { sign: true } : {}), from),
    )
  }
}

/** Tells clients when an entry is queued at this edge node, and when the core stores or rejects it. */
export const queuedEntryListeners = ({ directory, fanOut, replies }: Audience): Listeners => ({
  pending: (all) => {
    replies.flush() // Senders first: their answer may ask for a signature.
    for (const entry of all) tellChannel(fanOut, entry, pendingText(directory, entry))
  },
  stored: (all) => {
    for (const { entry, seq, at } of all) {
      // The sender may have reconnected without having seen the entry arrive.
      const channel = directory.channelsByNo.get(entry.channelNo)?.id ?? ''
      const text = JSON.stringify({ t: 'ack', id: entry.clientId, channel, seq, at } satisfies ServerFrame)
      for (const connection of fanOut.ofPerson(entry.personNo)) replies.push(connection, text)
    }
    for (const { entry } of all) tellApplied(fanOut, directory, entry)
  },
  refused: (all) => {
    for (const { entry, code, message } of all) {
      const text = pendingText(directory, entry, { refused: true })
      for (const connection of fanOut.ofPerson(entry.personNo)) {
        replies.fail(connection, new HoldfastError(code, message), entry.clientId)
        // They may not be in the channel any more.
        if (knowsKind(connection, entry)) connection.push(text)
      }
      tellChannel(fanOut, entry, text)
    }
  },
})
