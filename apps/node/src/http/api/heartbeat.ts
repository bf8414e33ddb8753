/**
 * `/api/v1/heartbeat/TOKEN` reports a program's run. Every node answers it itself, so it works during an outage. It takes the signals of
 * Healthchecks (healthchecks.io/docs/http_api) and of Uptime Kuma's push monitors (server/routers/api-router.js).
 */
import { errorStatus, HoldfastError } from '@holdfast/api/contract/errors'
import { heartbeatPath } from '@holdfast/api/contract/heartbeats'
import { redactText } from '../../platform/credentials/redact-text.ts'
import { charsetOf, Decoder } from '../../platform/decoder.ts'
import { cleanText } from '../../services/alarms/intake/alarm-text.ts'
import type { Credentials, HttpDependencies } from '../dependencies.ts'
import { keptOut } from '../errors.ts'
import type { Admission } from '../limits/admission.ts'
import type { Routed } from '../proxy/onward.ts'
import { decodePath, headerToken, originOf, queryOf } from '../request.ts'
import { methodAllowed } from '../server/answers.ts'
import { bodyLimit, sourceOf } from './hooks.ts'
import { answerCall } from './plain-call.ts'

/** A body above the usual limit is discarded up to this size, so that a long log cannot keep its failure out. */
const maxDiscardedBytes = 100 * 1024 * 1024
const maxExitStatus = 255
const actionPattern = /^(fail|start|log|\d+)$/

export interface Ping {
  /** Empty: it is in a header. */
  token: string
  signal: NonNullable<Credentials['signal']>
  exitStatus: number | null
}

export const isHeartbeatPath = (path: string): boolean =>
  path === heartbeatPath || path.startsWith(`${heartbeatPath}/`)

/** Null: the path is not understood. A failure in either form takes precedence. */
export function pingOf(path: string, query: URLSearchParams): Ping | null {
  const segments = path.slice(heartbeatPath.length).split('/').filter(Boolean).map(decodePath)
  const [token = '', action = '', ...rest] = actionPattern.test(segments[0] ?? '')
    ? ['', ...segments]
    : segments
  if (rest.length > 0 || (action !== '' && !actionPattern.test(action)) || Number(action) > maxExitStatus)
    return null
  const exitStatus = Number(action) || null
  // Uptime Kuma takes every status but `up` for down.
  if (exitStatus !== null || action === 'fail' || (query.get('status') || 'up') !== 'up')
    return { token, signal: 'failure', exitStatus }
  return { token, signal: action === 'start' || action === 'log' ? 'progress' : 'success', exitStatus }
}

export async function handleHeartbeat(
  dependencies: HttpDependencies,
  admission: Admission,
  { request, response, path }: Omit<Routed, 'onward'>,
): Promise<void> {
  if (!methodAllowed(request, response, ['GET', 'POST'])) return
  const { heartbeatAlarms: alarms, remoteCore, refusedPosts } = dependencies
  const query = queryOf(request)
  const ping = pingOf(path, query)
  const token = ping?.token || headerToken(request)
  const isFailure = ping?.signal === 'failure'
  await answerCall(admission, {
    request,
    response,
    // A gateway, or a site without the program's channels, cannot ring itself.
    onward: (isFailure && remoteCore) || null,
    isLocal: ({ personId }) => alarms?.canRing(personId) ?? false,
    isUrgent: async () => true,
    ...bodyLimit(request),
    maxDiscardedBytes: () => maxDiscardedBytes,
    caller: async () => {
      const closed = dependencies.closed()
      if (closed !== null) throw keptOut(closed)
      if (ping === null)
        throw new HoldfastError(
          'bad-request',
          `Only /fail, /start, /log or an exit status from 0 to ${maxExitStatus} may follow the token.`,
        )
      if (!token)
        throw new HoldfastError('unauthenticated', 'Send the token at the end of the URL or in a header.')
      const credentials = { token, viaCookie: false, proof: null, method: 'POST', path: heartbeatPath }
      // Authentication records the beat, as for any request of a program.
      const caller = await dependencies
        .authenticate({ ...credentials, signal: ping.signal }, originOf(request))
        .catch((error: unknown) => {
          if (!(error instanceof HoldfastError) || error.code !== 'session-ended') throw error
          throw new HoldfastError(error.code, 'This token is unknown, expired or revoked.')
        })
      if (caller.can === undefined)
        throw new HoldfastError('forbidden', 'Heartbeats require a program token.')
      return caller
    },
    refused: (caller, { code }) => {
      const isSpooled = errorStatus[code] >= 500 && caller !== null && alarms?.canRing(caller.personId)
      if (isFailure && token && !isSpooled) refusedPosts?.refused(token, code, originOf(request).remote)
    },
    work: async (caller, body, isCut) => {
      // The token may have been revoked while the body came.
      const lapse = dependencies.lapseOf(caller)
      if (lapse !== null) throw lapse
      if (ping?.signal === 'success') await alarms?.succeeded(caller)
      if (!isFailure) return { ok: true }
      if (alarms === undefined) throw new HoldfastError('no-quorum', 'This gateway cannot reach the core.')
      const { encoding } = sourceOf(dependencies, caller)
      const log = isCut ? '' : new Decoder(encoding).text(body, charsetOf(request.headers['content-type']))
      const message = redactText(cleanText(`${query.get('msg') ?? ''}\n${log}`))
      await alarms.failed(caller, { exitStatus: ping.exitStatus, message })
      refusedPosts?.accepted(caller.personId)
      return { ok: true }
    },
  })
}
