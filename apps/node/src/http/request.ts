/** What a request says about itself: its path, who sent it, with which credentials, and from which pages. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { Origin } from '@holdfast/api/contract/calls'
import { addKeyPath, storedVoucherMs } from '@holdfast/api/contract/device-voucher'
import type { HoldfastError } from '@holdfast/api/contract/errors'
import { signedOutCookieName } from '@holdfast/api/contract/session-expiry'
import { httpBounds } from './limits/bounds.ts'
import { clientAddress } from './server/client-address.ts'

/** `__Host-` binds the cookie to this host, to HTTPS and to the whole site (RFC 6265bis, section 4.1.3.2). */
const cookieName = '__Host-holdfast'
/** Says that somebody has signed in with this browser, and outlives the session. It opens nothing. */
const browserCookieName = '__Host-holdfast-browser'
/** The longest that browsers keep a cookie (RFC 6265bis, section 5.5). */
const browserCookieSeconds = 400 * 86_400

/** `__Host-` would forbid the path, which keeps the voucher out of all other requests. */
const voucherCookieName = '__Secure-holdfast-device'
export const maxVoucherLength = 1024

export function originOf(request: IncomingMessage): Origin {
  // Node takes bytes above ASCII for Latin-1, and some of them for control characters.
  const userAgent = (request.headers['user-agent'] ?? '').replaceAll(/[^\x20-\x7e]/g, '?')
  return { remote: clientAddress(request.socket), userAgent: userAgent.slice(0, httpBounds.userAgentLength) }
}

/**
 * - `own`: a browser says that one of our own pages sent it.
 * - `foreign`: a browser says that something else did.
 * - `silent`: nothing said; not a browser, or a browser's plain GET of an old make.
 */
export type Provenance = 'own' | 'foreign' | 'silent'

/** Judges the Origin header (RFC 6454) and, without one, Sec-Fetch-Site (W3C Fetch Metadata). */
export function provenance(request: IncomingMessage): Provenance {
  const { origin, host } = request.headers
  if (origin !== undefined) return host !== undefined && sameHost(origin, host) ? 'own' : 'foreign'
  const site = request.headers['sec-fetch-site']
  if (site === undefined) return 'silent'
  // "none": the person typed the address or opened a bookmark.
  return site === 'same-origin' || site === 'none' ? 'own' : 'foreign'
}

function sameHost(origin: string, host: string): boolean {
  const url = URL.parse(origin)
  return url?.protocol === 'https:' && url.host === URL.parse(`https://${host}`)?.host
}

/** After a sign-out without a connection, the cookie serves only to finish that sign-out. */
const signOutPaths = /^\/trpc\/auth\.(me|sessions|endSession|logout)$/

export const isSignedOut = (request: IncomingMessage): boolean =>
  cookie(request, signedOutCookieName) !== null

/** The session token of the cookie; null without one. */
export function cookieToken(request: IncomingMessage): string | null {
  return isSignedOut(request) && !signOutPaths.test(pathOf(request)) ? null : cookie(request, cookieName)
}

/** By what the browser is known; null: nobody has signed in with it, or it is none. */
export const browserToken = (request: IncomingMessage): string | null => cookie(request, browserCookieName)

export const storedVoucher = (request: IncomingMessage): string | null =>
  cookie(request, voucherCookieName, maxVoucherLength)

/** `SameSite=None` lets a page of another member set it. It counts only together with the session cookie, which is strict. */
export const voucherCookie = (voucher: string): string =>
  `${voucherCookieName}=${voucher}; Path=${addKeyPath}; Max-Age=${storedVoucherMs / 1000}; HttpOnly; Secure; SameSite=None`

/** The first of the name wins, as a second cannot come from us. */
function cookie(request: IncomingMessage, name: string, maxLength?: number): string | null {
  const header = request.headers.cookie
  if (header === undefined) return null
  for (const pair of header.split(';')) {
    const at = pair.indexOf('=')
    if (at > 0 && pair.slice(0, at).trim() === name) return bounded(pair.slice(at + 1).trim(), maxLength)
  }
  return null
}

/** The token of `Authorization: Bearer` or, for sessions bound to a key, `Authorization: DPoP` (RFC 9449, section 7.1). */
export function headerToken(request: IncomingMessage): string | null {
  const match = /^(?:bearer|dpop) +([\x21-\x7e]+) *$/i.exec(request.headers.authorization ?? '')
  return match ? bounded(match[1]!) : null
}

function bounded(token: string, maxLength: number = httpBounds.tokenLength): string | null {
  return token.length > 0 && token.length <= maxLength ? token : null
}

export const signedOutCookieRemoval = `${signedOutCookieName}=; Path=/; Max-Age=0; Secure; SameSite=Strict`

export function browserCookie(token: string): string {
  return `${browserCookieName}=${token}; Path=/; Max-Age=${browserCookieSeconds}; HttpOnly; Secure; SameSite=Strict`
}

/** The Set-Cookie value that gives the browser its session, or with a null token takes it away. */
export function sessionCookie(token: string | null, maxAgeSeconds: number): string {
  const age = token === null ? 0 : Math.max(0, Math.ceil(maxAgeSeconds))
  return `${cookieName}=${token ?? ''}; Path=/; Max-Age=${age}; HttpOnly; Secure; SameSite=Strict`
}

/**
 * The headers of a request that is handed on. Trailers are not, and Node throws when one is announced for a body without chunks: as late as
 * in a listener of the stream, where that ends the process.
 */
export function onwardHeaders({ headers }: IncomingMessage): IncomingHttpHeaders {
  const { trailer: _, ...onward } = headers
  return onward
}

/** Path of a request without its query. */
export function pathOf(request: IncomingMessage): string {
  const url = request.url ?? '/'
  const end = url.search(/[?#]/)
  return end < 0 ? url : url.slice(0, end)
}

export const queryOf = ({ url = '' }: IncomingMessage): URLSearchParams =>
  new URLSearchParams(url.replace(/^[^?]*/, ''))

/** A path without its percent escapes; a broken escape gives the empty text, which names nothing. */
export function decodePath(path: string): string {
  try {
    return decodeURIComponent(path)
  } catch {
    return ''
  }
}

/** The first `keptBytes` of the body. @throws HoldfastError what `tooLarge` gives */
export async function readBody(
  request: IncomingMessage,
  { maxBytes, tooLarge }: { maxBytes: number; tooLarge: () => HoldfastError },
  keptBytes = maxBytes,
): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  // A refusal in the middle still has to be answered.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    if (bytes < keptBytes) chunks.push(chunk as Buffer)
    bytes += (chunk as Buffer).length
    if (bytes > maxBytes) throw tooLarge()
  }
  return Buffer.concat(chunks, Math.min(bytes, keptBytes))
}
