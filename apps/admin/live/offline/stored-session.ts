/**
 * The record in Web Storage that says whose messages this browser stores, and until when. It is synchronous and shared
 * by all tabs, so every write to the message store can check it first.
 */

import type { Caller } from '@holdfast/api/contract/calls'
import { browserItems, readItemScript, readJson } from '../../lib/storage/items.ts'

export const sessionKey = 'holdfast-stored-session'

export interface StoredSession {
  person: string
  /** The last response of `auth.me`. Null after the session expired, when only drafts and unsent messages remain. */
  me: Caller | null
  /** The session's expiry, in ms since 1970 by this computer's clock. */
  until: number
  /** The session's creation and last confirmation, by the node's clock. Absent if the creation is unknown. */
  times?: { createdAt: number; usedAt: number }
}

export function storedSession(): StoredSession | null {
  const stored = readJson<StoredSession>(browserItems, sessionKey)
  return typeof stored?.person === 'string' && typeof stored.until === 'number' ? stored : null
}

/** Whether the messages of `person` may be read and written now. */
export function mayStore(person: string): boolean {
  const stored = storedSession()
  return stored?.person === person && stored.me !== null && Date.now() < stored.until
}

/** An inline script that takes a member from the start page to the chat, before the console's code loads. */
export const startPageScript = `try{if(location.pathname==='/'&&JSON.parse(${readItemScript(sessionKey)}).me.role==='member')location.replace('/messages')}catch(e){}`
