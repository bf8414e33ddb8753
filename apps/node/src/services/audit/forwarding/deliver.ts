/**
 * Sends one batch over its own TLS connection. Syslog has no acknowledgement, so the closure (RFC 5425, section 4.4) serves as one:
 *
 * 1. Connect, and verify the certificate and host name.
 * 2. Write the batch, one chunk at a time.
 * 3. Stay silent for `settleMs`, so that a server that rejects the client, or crashes before it stores the batch, closes first.
 * 4. Send close_notify and wait for the server to close. It reads the alert only after all earlier data.
 *
 * Any other ending fails the whole batch.
 */

import { setImmediate, setTimeout as sleep } from 'node:timers/promises'
import { connect } from 'node:tls'
import {
  type LogServer,
  type LogServerProblem,
  logServerAddress,
} from '@holdfast/api/contract/audit-forwarding'
import type { Clock } from '../../../platform/clock.ts'
import { wording } from '../../../platform/texts.ts'
import { certificateProblem } from '../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../trust/tls-client.ts'
import { closedProblem, type Phase, type Problem, socketProblem, timeoutProblem } from './problems.ts'

export interface DeliveryOptions {
  clock: Pick<Clock, 'now'>
  signal: AbortSignal
  /** For the handshake, each chunk and the closure. */
  timeoutMs: number
  settleMs: number
}

/**
 * @param chunks read only when the previous chunk has been written
 * @returns null if the server has read everything
 */
export async function deliver(
  server: LogServer,
  chunks: Iterable<string>,
  { clock, signal, timeoutMs, settleMs }: DeliveryOptions,
): Promise<LogServerProblem | null> {
  const { host, port, ca } = server
  const address = logServerAddress(server)
  const { promise: outcome, resolve, reject } = Promise.withResolvers<Problem | null>()
  let phase: Phase = 'connect'
  let isClosing = false
  signal.throwIfAborted()
  const socket = connect({ host, port, ...tlsClientOptions({ host, ca, callerVerifies: true }) })
  const timer = setTimeout(() => resolve(timeoutProblem(phase, address, timeoutMs)), timeoutMs)
  const abort = () => reject(signal.reason)
  const transfer = async () => {
    for (const chunk of chunks) {
      timer.refresh()
      await new Promise((written) => socket.write(chunk, written))
      await setImmediate()
      if (socket.destroyed) return
    }
    timer.refresh()
    await sleep(settleMs, undefined, { signal })
    if (socket.destroyed) return
    isClosing = true
    socket.end()
  }
  signal.addEventListener('abort', abort)
  socket.on('error', (error) => resolve(socketProblem(phase, address, error)))
  socket.once('connect', () => {
    phase = 'handshake'
  })
  socket.once('secureConnect', () => {
    phase = 'transfer'
    if (!socket.authorized) {
      const { code, text } = certificateProblem(socket, { host, noun: 'log server' }, clock.now())
      return resolve({ code, message: text })
    }
    socket.once('end', () => resolve(isClosing ? null : closedProblem(phase, address))).resume()
    transfer().catch(reject)
  })
  try {
    const problem = await outcome
    return problem && { code: problem.code, ...wording(problem.message) }
  } finally {
    clearTimeout(timer)
    signal.removeEventListener('abort', abort)
    socket.destroy()
  }
}
