/** Parses the requests of ntfy's subscribe protocol. */

import type { IncomingMessage } from 'node:http'
import { readDuration } from '@holdfast/api/contract/duration'
import type { Since } from '../../services/alarms/pagers/feed/catch-up.ts'
import { isEventId } from '../../services/alarms/pagers/feed/event-ids.ts'
import { SubscribeError } from './subscribe-errors.ts'

const route = /^\/((?:[-\w]{1,64},){0,31}[-\w]{1,64})\/(auth|json|ws|ack|sse|raw)$/

/** @returns null if the path is not a route of a pager's topic */
export function pagerRoute(path: string): { topics: string[]; endpoint: string } | null {
  const [, list, endpoint] = (path.includes('pager-') && route.exec(path)) || []
  const topics = list?.split(',') ?? []
  return endpoint !== undefined && topics.some((topic) => topic.startsWith('pager-'))
    ? { topics, endpoint }
    : null
}

/** @returns null without an `Authorization: Basic` header */
export function basicCredentials({ headers }: IncomingMessage): { user: string; password: string } | null {
  const [, encoded] = /^basic +([\w+/=-]{1,1024}) *$/i.exec(headers.authorization ?? '') ?? []
  if (encoded === undefined) return null
  const [user = '', ...rest] = Buffer.from(encoded, 'base64').toString().split(':')
  return { user, password: rest.join(':') }
}

/** The address that the phone used, which may be a relay's. Links must lead back to it. */
export function publicOrigin({ headers }: IncomingMessage): string {
  const origin =
    /^[\w.:[\]-]{1,260}$/.test(headers.host ?? '') && URL.parse(`https://${headers.host}`)?.origin
  if (!origin) throw new SubscribeError(40001, 'The Host header is invalid.')
  return origin
}

/** Each parameter has 3 names, and a header takes precedence over the query. */
function parameter(request: IncomingMessage, names: readonly string[]): string {
  const query = new URLSearchParams(request.url?.split('?')[1])
  const values = [...names.map((name) => request.headers[name]), ...names.map((name) => query.get(name))]
  return String(values.find((value) => value) ?? '').trim()
}

/** @param now ms since 1970 */
export function subscribeParameters(
  request: IncomingMessage,
  now: number,
): { isPoll: boolean; since: Since } {
  const isPoll = /^(1|yes|true)$/i.test(parameter(request, ['x-poll', 'poll', 'po']))
  const since = parameter(request, ['x-since', 'since', 'si']) || (isPoll ? 'all' : 'none')
  return { isPoll, since: parseSince(since, now) }
}

export function parseSince(text: string, now: number): Since {
  if (text === 'none' || text === 'latest') return text
  if (text === 'all') return { from: 0 }
  if (/^\d{1,19}$/.test(text)) return { from: Number(text) * 1000 }
  const ms = readDuration(text)
  // An ID can look like a duration in days or weeks, which are not units of the ntfy protocol.
  if (ms >= 0 && !(isEventId(text) && /[^\dhmnsu]/.test(text))) return { from: now - ms }
  if (isEventId(text)) return { after: text }
  throw new SubscribeError(
    'invalidSince',
    'Invalid since parameter. Use all, none, latest, a message ID, a duration such as 10m, or a Unix time.',
  )
}
