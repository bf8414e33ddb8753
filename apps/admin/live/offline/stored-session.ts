/**
 * The record in localStorage that says whose messages this browser stores, and until when. It is synchronous and shared
 * by all tabs, so every write to the message store can check it first.
 */
import type { Caller } from '@holdfast/api/contract/calls'

export const sessionKey = 'holdfast-stored-session'
/** Holds the id of a session that was signed out of while the node has not confirmed it. */
export const signOutKey = 'holdfast-signed-out'

export interface StoredSession {
  person: string
  /** The last response of `auth.me`. Null after the session expired, when only drafts and unsent messages remain. */
  me: Caller | null
  /** The session's expiry, in ms since 1970 by this computer's clock. */
  until: number
  /** The session's creation and last confirmation, by the node's clock. Absent before version 0.4.0. */
  times?: { createdAt: number; usedAt: number }
}

export function readItem(key: string): string | null {
  try {
    return localStorage.getItem(key)
  } catch {
    return null
  }
}

/** Null removes the item. @returns false if the browser's storage is full or blocked */
export function writeItem(key: string, value: string | null): boolean {
  try {
    if (value === null) localStorage.removeItem(key)
    else localStorage.setItem(key, value)
    return true
  } catch {
    return false
  }
}

export function storedSession(): StoredSession | null {
  try {
    const stored: StoredSession | null = JSON.parse(readItem(sessionKey) ?? 'null')
    return typeof stored?.person === 'string' && typeof stored.until === 'number' ? stored : null
  } catch {
    return null
  }
}

/** Whether the messages of `person` may be read and written now. */
export function mayStore(person: string): boolean {
  const stored = storedSession()
  return stored?.person === person && stored.me !== null && Date.now() < stored.until
}

/** An inline script that takes a member from the start page to the chat, before the console's code loads. */
export const startPageScript = `try{if(location.pathname==='/'&&JSON.parse(localStorage.getItem('${sessionKey}')).me.role==='member')location.replace('/messages')}catch(e){}`
