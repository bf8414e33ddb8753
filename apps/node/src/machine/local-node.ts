/** Asks the node of this machine over HTTPS, trusting its own CA and no other. */

import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { IncomingHttpHeaders } from 'node:http'
import { isErrorCode } from '@holdfast/api/client/errors'
import type { ErrorCode } from '@holdfast/api/contract/errors'
import { setupCodeHeader } from '@holdfast/api/contract/upload-receiver'
import * as z from 'zod'
import { listeningHost } from '../platform/listening-host.ts'
import { trustPaths } from '../trust/files.ts'
import { answeringAuthority, askOwnNode, isRelayFolder } from '../trust/own-node.ts'
import type { AppliancePaths } from './paths.ts'

const timeoutMs = 5_000
const uploadTimeoutMs = 120_000
const notListening = 'the service is starting or stopped'
const maxAnswerBytes = 256 * 1024
/** The appliance serves HTTPS where browsers look for it; set in the unit's drop-in. */
export const appliancePort = 443

/** The node answered, and refused. */
export class LocalNodeError extends Error {
  readonly code: ErrorCode
  constructor(code: ErrorCode, message: string) {
    super(message)
    this.name = 'LocalNodeError'
    this.code = code
  }
}

export interface LocalAnswer {
  status: number
  headers: IncomingHttpHeaders
  body: string
}

interface LocalRequest {
  method: string
  timeoutMs: number
  headers?: Record<string, string | number>
  body?: string | Buffer
}

/** Whether the node serves; else why not. */
export type NodeReadiness =
  /** `readOnly`: why it takes no changes; null or missing: it does. */
  (
    | { ready: true; readOnly?: string | null }
    /** `final`: waiting will not change it. */
    | { ready: false; reason: string; final?: boolean }
  ) & {
    /** Nodes of its cluster that vote, and how many of them answer; null or missing: it is alone. */
    cluster?: { voters: number; healthy: number } | null
    /** Whether it has taken part in its cluster since it started; missing: it did not say. */
    joined?: boolean
  }

export class LocalNode {
  readonly #paths: AppliancePaths
  readonly #port: number

  constructor(paths: AppliancePaths, port: number = appliancePort) {
    this.#paths = paths
    this.#port = port
  }

  /** Certificate of the CA; null until the node made one. */
  authority(): X509Certificate | null {
    try {
      return new X509Certificate(readFileSync(answeringAuthority(this.#paths.node)))
    } catch {
      return null
    }
  }

  /** The certificate that a browser sees at the node's addresses; null until the node has one. */
  certificate(): X509Certificate | null {
    try {
      return new X509Certificate(readFileSync(trustPaths(this.#paths.node).node))
    } catch {
      return null
    }
  }

  /** @throws the system's error when nothing answers in time */
  get(path: string): Promise<LocalAnswer> {
    return this.#send(path, { method: 'GET', timeoutMs })
  }

  /**
   * Calls a procedure of the API without a session.
   * @throws LocalNodeError when it is refused; the system's error when nothing answers in time
   */
  async mutate(procedure: string, input: unknown, patienceMs: number = timeoutMs): Promise<unknown> {
    const { status, body } = await this.#send(`/trpc/${procedure}`, {
      method: 'POST',
      timeoutMs: patienceMs,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(input),
    })
    const answer = JSON.parse(body)
    if (status === 200) return answer.result.data
    const { message, data } = answer.error
    throw new LocalNodeError(isErrorCode(data?.holdfast) ? data.holdfast : 'internal', String(message))
  }

  /**
   * Uploads a backup to a node that is not set up, with tus. The client library cannot be used, because it would refuse the node's
   * certificate while the clock is wrong.
   * @throws LocalNodeError when it is refused; the system's error when nothing answers in time
   */
  async uploadBackup(setupCode: string, size: number, parts: AsyncIterable<Buffer>): Promise<void> {
    const send = async (
      method: string,
      path: string,
      own: LocalRequest['headers'],
      body: Buffer = Buffer.of(),
    ) => {
      const headers = { 'tus-resumable': '1.0.0', [setupCodeHeader]: setupCode, ...own }
      const answer = await this.#send(path, { method, timeoutMs: uploadTimeoutMs, headers, body })
      if (answer.status < 300) return answer
      const code = answer.headers['holdfast-error']
      throw new LocalNodeError(isErrorCode(code) ? code : 'internal', answer.body.trim())
    }
    const { location = '' } = (await send('POST', '/files/uploads/restore', { 'upload-length': size }))
      .headers
    let offset = 0
    for await (const part of parts) {
      await send(
        'PATCH',
        location,
        { 'content-type': 'application/offset+octet-stream', 'upload-offset': offset },
        part,
      )
      offset += part.length
    }
  }

  async #send(path: string, how: LocalRequest): Promise<LocalAnswer> {
    const host = await listeningHost(this.#paths.node)
    const ca = this.authority()?.toString()
    return new Promise((resolve, reject) => {
      if (ca === undefined) return reject(new Error('the node has no certificates yet'))
      const options = {
        host,
        servername: 'localhost',
        port: this.#port,
        path,
        method: how.method,
        headers: how.headers ?? {},
        timeout: how.timeoutMs,
      }
      const call = askOwnNode(ca, options, how.body)
      call.on('response', (response) => {
        let body = ''
        response.setEncoding('utf8')
        response.on('data', (text: string) => {
          body += text
          if (body.length > maxAnswerBytes) response.destroy(new Error('the response is too large'))
        })
        response.on('error', reject)
        response.on('end', () =>
          resolve({ status: response.statusCode ?? 0, headers: response.headers, body }),
        )
      })
      call.on('timeout', () => call.destroy(new Error('the node is not responding')))
      call.on('error', reject)
    })
  }

  /** Whether the node serves; else why not. */
  async readiness(): Promise<NodeReadiness> {
    const answer = await this.#readiness()
    if (!isRelayFolder(this.#paths.node)) return answer
    // A core node answers through a relay, whose restart does not affect that node's quorum.
    if (answer.ready) return { ready: true, readOnly: answer.readOnly ?? null }
    if (answer.reason === notListening) return answer
    return { ready: false, reason: `no ready core node answers through this relay (${answer.reason})` }
  }

  async #readiness(): Promise<NodeReadiness> {
    try {
      const { status, body } = await this.get('/readyz')
      const { reason, onTrial, readOnly, ...about } = readinessIn(body)
      // On trial it is ready, but does not accept clients yet.
      if (status === 200 || onTrial) return { ready: true, readOnly, ...about }
      return { ready: false, reason: reason ?? `the node returned status ${status}`, ...about }
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      return {
        ready: false,
        reason: code === 'ECONNREFUSED' ? notListening : message,
      }
    }
  }
}

const readinessSchema = z.object({
  reason: z.string().nullish(),
  onTrial: z.boolean().nullish(),
  readOnly: z.string().nullish(),
  cluster: z.object({ voters: z.int().min(1), healthy: z.int().min(0) }).nullish(),
  joined: z.boolean().optional(),
})

function readinessIn(body: string): {
  reason: string | null
  onTrial: boolean
  readOnly: string | null
} & Pick<NodeReadiness, 'cluster' | 'joined'> {
  let value: unknown = {}
  try {
    value = JSON.parse(body)
  } catch {
    // For an invalid answer only the status is reported.
  }
  const { data } = readinessSchema.safeParse(value)
  const { reason = null, onTrial, readOnly = null, cluster = null, joined } = data ?? {}
  return { reason, onTrial: onTrial ?? false, readOnly, cluster, ...(joined === undefined ? {} : { joined }) }
}
