/** Forwarding of audit events to the site's log server. */

import * as z from 'zod'
import type { Caller } from './calls.ts'
import { optionalNodeText } from './node-text-schema.ts'
import type { Owned } from './ownership.ts'
import { pushCaSchema } from './tokens.ts'

/** RFC 5425, section 4.1. */
export const syslogTlsPort = 6514

export const logServer = z.object({
  host: z
    .string()
    .trim()
    .max(253)
    .regex(/^[a-z\d:][a-z\d.:-]*$/i, 'must be a host name or an IP address'),
  port: z.int().min(1).max(65_535).default(syslogTlsPort),
  /** PEM certificates of the only CAs to trust; null: the public and system CAs. */
  ca: pushCaSchema.nullable().default(null),
})
export type LogServer = z.infer<typeof logServer>

export const logServerAddress = ({ host, port }: Pick<LogServer, 'host' | 'port'>): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`

export const forwardingStarts = ['now', 'beginning'] as const
export type ForwardingStart = (typeof forwardingStarts)[number]

export const auditForwardingSet = z.object({
  version: z.int().min(0),
  /** Null stops forwarding. */
  server: logServer.nullable(),
  /** Default: the current position, or `now` if forwarding is off. */
  start: z.enum(forwardingStarts).optional(),
})
export type AuditForwardingSet = z.infer<typeof auditForwardingSet>

export const auditForwardingTest = z.object({ server: logServer })

const logServerProblemSchema = z.object({
  code: z.enum([
    'name',
    'refused',
    'unreachable',
    'timeout',
    'not-tls',
    'tls',
    'unknown-ca',
    'wrong-host',
    'expired',
    'not-yet-valid',
    'closed',
  ]),
  message: z.string(),
  /** `message` as an ID with values. */
  text: optionalNodeText,
})
export type LogServerProblem = z.infer<typeof logServerProblemSchema>

export const forwardingFailure = logServerProblemSchema.extend({
  /** The first failed attempt since the last delivery. */
  since: z.number(),
})
export type ForwardingFailure = z.infer<typeof forwardingFailure>

export interface AuditForwardingStatus extends Owned {
  version: number
  /** Null: forwarding is off. */
  server: LogServer | null
  /** Sequence number after which forwarding continues. */
  position: number
  /** Events after the position. */
  backlog: number
  deliveredAt: number | null
  /** Null once a delivery succeeds. */
  failure: ForwardingFailure | null
}

export const logServerTestSchema = z.object({
  /** Name of the node that connected. */
  node: z.string(),
  /** Null: the test passed. */
  problem: logServerProblemSchema.nullable(),
})
export type LogServerTest = z.infer<typeof logServerTestSchema>

export interface AuditForwardingApi {
  status(): AuditForwardingStatus
  set(value: AuditForwardingSet, caller: Caller): Promise<AuditForwardingStatus>
  /** Connects from the leader and sends no event. */
  test(server: LogServer): Promise<LogServerTest>
}
