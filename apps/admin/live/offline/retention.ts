/**
 * When stored messages are kept and when they are deleted.
 *
 * | Event | History, open alarms and alarm templates | The outbox |
 * |---|---|---|
 * | sign-out, another person's sign-in | deleted | deleted |
 * | the device is revoked, or the role does not chat | deleted | ends with the open tabs |
 * | the session expires or is ended, as by a new password or a suspension | deleted | kept for the same person |
 * | policy forbids storage | deleted | ends with the open tabs |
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
import { closeOutbox, openOutbox } from '../outbox/open-outbox.ts'
import { noteWrite, removeHistory, setStoreEnabled } from './message-store.ts'
import { mayStore, type StoredSession, sessionKey, storedSession } from './stored-session.ts'

export type Me = Caller & { storeUntil: number | null; signedInAt: number | null }

const save = (session: StoredSession) => browserItems.write(sessionKey, JSON.stringify(session))

function stopStoring(): void {
  browserItems.write(sessionKey, null)
  setStoreEnabled(false)
}

export function removeStoredMessages(): void {
  if (storedSession() === null) return
  stopStoring()
  for (const name of ['messages', 'uploads', 'outboxKey'] as const) void deleteDatabase(name)
}

export function removeEverything(): Promise<void> {
  stopStoring()
  closeOutbox()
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
    // The tab takes the outbox's key first.
    if (stored !== null) void openOutbox(person).loaded.then(removeStoredMessages)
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

/** A session that has not provably expired counts as revoked, and its history must leave the browser's log files too. */
export function onSessionRefused(_reason: string, cutoffs?: SessionCutoffs): void {
  wipePictures()
  const stored = storedSession()
  if (stored === null || stored.me === null) return
  expire(stored)
  // A session opened at an edge node during an outage ends by design when the link is restored.
  if (!hasExpired(stored, cutoffs) && stored.me.accountRole === undefined) void deleteDatabase('messages')
}

/** Deletes the history if the session's lifetime has passed. @returns whether it has just done so */
export function expireIfDue(): boolean {
  const stored = storedSession()
  if (stored === null || stored.me === null || Date.now() < stored.until) return false
  expire(stored)
  return true
}
