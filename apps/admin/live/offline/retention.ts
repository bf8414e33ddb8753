/**
 * When stored messages are kept and when they are deleted.
 *
 * | Event | History, open alarms and alarm templates | Stored drafts, unsent messages and answers | The tab's own copies of those |
 * |---|---|---|---|
 * | sign-out, another person's sign-in | deleted | deleted | deleted |
 * | revocation, suspension, a role that does not chat | deleted | deleted | kept for the same person |
 * | the session expires, also by a restore or a shorter lifetime | deleted | kept for the same person | kept for the same person |
 * | policy forbids storage | deleted | moved into the tab | kept |
 */

import type { Caller } from '@holdfast/api/contract/calls'
import { allowed } from '@holdfast/api/contract/policy'
import type { SessionCutoffs } from '@holdfast/api/contract/session-expiry'
import { clockOffsetMs } from '../../lib/clock.ts'
import { deleteDatabase } from '../../lib/storage/databases.ts'
import { browserItems } from '../../lib/storage/items.ts'
import { wipePictures } from '../../lib/storage/picture-cache.ts'
import { unrecordedOwner } from '../../lib/storage/upgrade.ts'
import { setStorageOwner, storageOwner, wipeStorage } from '../../lib/storage/wipe.ts'
import { noteWrite, removeHistory, setStoreEnabled } from './message-store.ts'
import { type OutboxContents, readOutbox } from './stored-outbox.ts'
import { mayStore, type StoredSession, sessionKey, storedSession } from './stored-session.ts'

export type Me = Caller & { storeUntil: number | null; signedInAt: number | null }

/** The outbox as it was when policy forbade storage, until the tab has taken it over. */
let evicted: { person: string; contents: Promise<OutboxContents> } | null = null

const save = (session: StoredSession) => browserItems.write(sessionKey, JSON.stringify(session))

function stopStoring(): void {
  browserItems.write(sessionKey, null)
  evicted = null
  setStoreEnabled(false)
}

export function removeStoredMessages(): void {
  if (storedSession() === null) return
  stopStoring()
  for (const name of ['messages', 'uploads'] as const) void deleteDatabase(name)
}

export function removeEverything(): Promise<void> {
  stopStoring()
  return wipeStorage()
}

function expire(stored: StoredSession): void {
  save({ ...stored, me: null })
  setStoreEnabled(false)
  void removeHistory(stored.person)
}

export function onSignIn(person: string): void {
  if ((storageOwner() ?? unrecordedOwner() ?? person) !== person) void removeEverything()
  setStorageOwner(person)
}

/** The node has confirmed the session. */
export function onSessionConfirmed(me: Me): void {
  const { personId: person, storeUntil, signedInAt } = me
  onSignIn(person)
  const stored = storedSession()
  if (me.deviceMissing || !allowed('frame.sync', me.accountRole ?? me.role)) removeStoredMessages()
  else if (storeUntil === null) {
    if (stored === null) return
    const contents = readOutbox(person)
    removeStoredMessages()
    evicted = { person, contents }
  } else if (me.mustChange || me.factorDue?.isOver) {
    if (stored !== null) expire(stored)
  } else {
    const times = signedInAt !== null && { createdAt: signedInAt, usedAt: Date.now() + clockOffsetMs() }
    const isSaved = save({ person, me, until: storeUntil - clockOffsetMs(), ...(times && { times }) })
    setStoreEnabled(mayStore(person))
    noteWrite('session', isSaved)
  }
}

function hasExpired({ until, times }: StoredSession, cutoffs: SessionCutoffs | undefined): boolean {
  if (Date.now() >= until) return true
  if (times === undefined || cutoffs === undefined) return false
  return times.createdAt <= cutoffs.createdBefore || times.usedAt <= cutoffs.usedBefore
}

/** A session that has not provably expired counts as revoked. */
export function onSessionRefused(_reason: string, cutoffs?: SessionCutoffs): void {
  wipePictures()
  const stored = storedSession()
  if (stored === null || stored.me === null) return
  // A session opened at an edge node during an outage ends by design when the link is restored.
  if (hasExpired(stored, cutoffs) || stored.me.accountRole !== undefined) expire(stored)
  else removeStoredMessages()
}

/** Deletes the history if the session's lifetime has passed. @returns whether it has just done so */
export function expireIfDue(): boolean {
  const stored = storedSession()
  if (stored === null || stored.me === null || Date.now() < stored.until) return false
  expire(stored)
  return true
}

export async function loadOutbox(person: string): Promise<OutboxContents> {
  if (evicted?.person === person) return evicted.contents
  return mayStore(person) ? readOutbox(person) : { sends: [], drafts: [] }
}

/** The tab has taken over the result of `loadOutbox`. */
export function releaseEvicted(): void {
  evicted = null
}
