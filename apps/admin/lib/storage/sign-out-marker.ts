/**
 * Names a session that was signed out of while the node has not confirmed it. The item tells the other tabs. The cookie tells
 * the node, which then serves no file to this browser, even if no page of the UI is open.
 */
import { signedOutCookieName } from '@holdfast/api/contract/session-expiry'
import { nodeNow } from '../clock.ts'
import { browserItems } from './items.ts'

export const signOutKey = 'holdfast-signed-out'
const timeKey = 'holdfast-signed-out-at'
/** The longest that browsers keep a cookie (RFC 6265bis, section 5.5). */
const cookieSeconds = 400 * 86_400

export const signedOutSession = (): string | null =>
  browserItems.read(signOutKey) ?? document.cookie.match(`${signedOutCookieName}=([^;]+)`)?.[1] ?? null

/** By the node's clock; 0 if it is unknown. */
export const signedOutAt = (): number => Number(browserItems.read(timeKey))

export function setSignedOutSession(sessionId: string | null): void {
  browserItems.write(timeKey, sessionId && String(nodeNow()))
  browserItems.write(signOutKey, sessionId)
  const maxAge = sessionId === null ? 0 : cookieSeconds
  // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API is missing in supported browsers
  document.cookie = `${signedOutCookieName}=${sessionId ?? ''}; Path=/; Max-Age=${maxAge}; Secure; SameSite=Strict`
}
