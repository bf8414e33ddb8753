/** `/api/v1/heartbeat/TOKEN` records a beat without posting. Every node answers it itself, so it works during an outage. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { heartbeatPath } from '@holdfast/api/contract/heartbeats'
import type { HttpDependencies } from '../dependencies.ts'
import { keptOut } from '../errors.ts'
import type { Admission } from '../limits/admission.ts'
import type { Routed } from '../proxy/onward.ts'
import { decodePath, headerToken, originOf } from '../request.ts'
import { methodAllowed } from '../server/answers.ts'
import { bodyLimit } from './hooks.ts'
import { answerCall } from './plain-call.ts'

export const isHeartbeatPath = (path: string): boolean =>
  path === heartbeatPath || path.startsWith(`${heartbeatPath}/`)

export async function handleHeartbeat(
  dependencies: HttpDependencies,
  admission: Admission,
  { request, response, path }: Omit<Routed, 'onward'>,
): Promise<void> {
  if (!methodAllowed(request, response, ['GET', 'POST'])) return
  await answerCall(admission, {
    request,
    response,
    onward: null,
    isLocal: undefined,
    ...bodyLimit(request),
    caller: async () => {
      const closed = dependencies.closed()
      if (closed !== null) throw keptOut(closed)
      const token = decodePath(path.slice(heartbeatPath.length + 1)) || headerToken(request)
      if (!token)
        throw new HoldfastError('unauthenticated', 'Send the token at the end of the URL or in a header.')
      const credentials = { token, viaCookie: false, proof: null, method: 'POST', path: heartbeatPath }
      // Authentication records the beat, as for any request of a program.
      const caller = await dependencies
        .authenticate(credentials, originOf(request))
        .catch((error: unknown) => {
          if (!(error instanceof HoldfastError) || error.code !== 'session-ended') throw error
          throw new HoldfastError(error.code, 'This token is unknown, expired or revoked.')
        })
      if (caller.can === undefined)
        throw new HoldfastError('forbidden', 'Heartbeats require a program token.')
      return caller
    },
    work: async () => ({ ok: true }),
  })
}
