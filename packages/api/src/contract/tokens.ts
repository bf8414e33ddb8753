/** Tokens, by which programs come in: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import type { AckRequest } from './alarm-state.ts'
import { type Caller, reference } from './calls.ts'
import { type HeartbeatView, heartbeatIntervalMs } from './heartbeats.ts'
import { limits } from './limits.ts'
import { displayNameSchema, idSchema, nameSchema, type Priority, prioritySchema } from './names.ts'
import { networkSchema } from './networks.ts'
import { ackRequestSchema } from './operations.ts'
import type { Owned } from './ownership.ts'
import { type Ability, abilities } from './policy.ts'
import { type SnmpUserView, snmpUser } from './snmp-users.ts'
import { sourceSettings } from './source-rules.ts'

const dayMs = 86_400_000

/** Bounds of a token's life; one without an end is good until it is revoked. */
export const tokenLifeMs = { least: 60_000, most: 3650 * dayMs } as const
/** How long the tokens of before stay good when another one is made. */
export const tokenOverlapMs = { usual: 7 * dayMs, most: 90 * dayMs } as const
/** Tokens of one program, networks of one program. */
export const maxTokens = 10
export const maxNetworks = 20

const lifeMs = z.int().min(tokenLifeMs.least).max(tokenLifeMs.most).nullable().default(null)

/** Size of an outgoing webhook's CA certificates, as PEM. */
export const maxPushCaBytes = 32 * 1024

export const pushCaSchema = z
  .string()
  .max(maxPushCaBytes)
  .refine((pem) => !pem.includes('PRIVATE KEY'), 'contains a private key; provide only the certificate')
  .refine((pem) => pem.includes('-----BEGIN CERTIFICATE-----'), 'must be a certificate in PEM format')

/** A source's input of at least `minPriority` asks for acknowledgement, unless another rule matches it. */
export interface DeviceRule {
  ack: AckRequest
  minPriority: Priority
  /** Its alarms keep the sender's priority; absent: they are urgent. */
  keepsPriority?: true | undefined
}

export const deviceRule = z.object({
  ack: ackRequestSchema,
  minPriority: prioritySchema.default('normal'),
  keepsPriority: z.literal(true).optional(),
})

const expectEveryMs = z.int().min(heartbeatIntervalMs.min).max(heartbeatIntervalMs.max)

export const tokenCreate = z.object({
  /** Login name of the new program; nobody has had it before. */
  name: nameSchema,
  /** As people see it beside what it writes. */
  displayName: displayNameSchema.optional(),
  /** The channels that it is put into, by id or name. */
  channels: z.array(reference).min(1).max(limits.listRows),
  can: z.array(z.enum(abilities)).min(1),
  /** Networks from which the token is good; empty: all. */
  networks: z.array(networkSchema).max(maxNetworks).default([]),
  lifeMs,
  /** Address to which the nodes send each new message of the channels; for a program that may only read. */
  pushTo: z
    .url({ protocol: /^https?$/, error: 'must be a URL such as https://pager.internal/alarms' })
    .optional(),
  /** PEM certificates to trust for `pushTo`, in addition to the default CAs. */
  pushCa: pushCaSchema.optional(),
  /** Only for a device or a program that posts. It applies to device input, webhooks and ntfy posts. */
  alarmRule: deviceRule.optional(),
  /** The heartbeat interval; only for a program that posts. */
  expectEveryMs: expectEveryMs.optional(),
  /** Syslog below warning is ignored, unless a rule matches it. */
  isLog: sourceSettings.shape.isLog,
  /** The encoding of input that declares none, such as `windows-1252`. Default: UTF-8. */
  encoding: sourceSettings.shape.encoding,
})
export type TokenCreate = z.output<typeof tokenCreate>

export const tokenSetPushCa = z.object({
  /** An outgoing webhook's program, by id or name. */
  program: reference,
  /** Null: trust only the default CAs. */
  pushCa: pushCaSchema.nullable(),
})
export type TokenSetPushCa = z.output<typeof tokenSetPushCa>

export const tokenRotate = z.object({
  /** The program by id or name. */
  program: reference,
  lifeMs,
  /** 0: the tokens of before end at once. */
  overlapMs: z.int().min(0).max(tokenOverlapMs.most).default(tokenOverlapMs.usual),
})
export type TokenRotate = z.output<typeof tokenRotate>

export const tokenRevoke = z.object({
  program: reference,
  /** One of its tokens; all when absent. */
  token: idSchema.optional(),
})
export type TokenRevoke = z.output<typeof tokenRevoke>

export const tokenSetSnmpUser = z.object({
  program: reference,
  /** Replaces the program's SNMPv3 user; null removes it. */
  user: snmpUser.nullable(),
})
export type TokenSetSnmpUser = z.output<typeof tokenSetSnmpUser>

export const tokenSetAlarmRule = z.object({
  program: reference,
  /** Replaces the device's rule; null removes it. */
  alarmRule: deviceRule.nullable(),
})
export type TokenSetAlarmRule = z.output<typeof tokenSetAlarmRule>

export const tokenSetHeartbeat = z.object({
  program: reference,
  /** Replaces and restarts the interval; null removes it. */
  expectEveryMs: expectEveryMs.nullable(),
})
export type TokenSetHeartbeat = z.output<typeof tokenSetHeartbeat>

export const tokenSetNetworks = z.object({
  /** A device that cannot read messages. */
  program: reference,
  /** Replaces its allowed addresses. */
  networks: z.array(networkSchema).min(1).max(maxNetworks),
})
export type TokenSetNetworks = z.output<typeof tokenSetNetworks>

export interface TokenView {
  id: string
  createdAt: number
  /** Null: it is good until it is revoked. */
  expiresAt: number | null
  /** When it was last used, to within 10 minutes; null: never. */
  usedAt: number | null
}

/** An account that comes in with tokens alone. */
export interface ProgramView extends Owned {
  id: string
  name: string
  displayName: string
  status: 'active' | 'suspended' | 'erased'
  /** The nodes post alerts or escalations as this program. It needs no token. */
  isBuiltIn?: true
  can: readonly Ability[]
  networks: readonly string[]
  /** `isUnassigned`: a device or outgoing webhook does not use the channel, until an owner or security officer adds it. */
  channels: { id: string; name: string; isUnassigned?: true }[]
  /** The scheme and host to which its messages are sent; null: it fetches them. */
  pushTo: string | null
  /** PEM certificates that are trusted for `pushTo`, in addition to the default CAs. */
  pushCa: string | null
  /** Messages that wait to be sent there. */
  waiting: number
  /** The SNMPv3 user of a device, without its passwords; null: it has none. */
  snmpUser: SnmpUserView | null
  /** Null: its alarms are ordinary messages. */
  alarmRule: DeviceRule | null
  /** Absent: its silence raises no alarm. */
  heartbeat?: HeartbeatView
  /** Newest first. The newest stays listed after its expiry, until it is rotated or revoked. */
  tokens: TokenView[]
}

export interface NewToken {
  /** It is not stored, so only this answer has it. */
  token: string
  program: ProgramView
}

/** Where a plain request posts into a channel with this token. */
export const hookAddress = (node: string, channelId: string, token: string): string =>
  `${node}/hooks/${channelId}/${token}`

export interface TokensApi {
  list(): ProgramView[]
  create(value: TokenCreate, caller: Caller): Promise<NewToken>
  /** Makes another token for the same, while those of before are good for some time. */
  rotate(value: TokenRotate, caller: Caller): Promise<NewToken>
  setPushCa(value: TokenSetPushCa, caller: Caller): Promise<ProgramView>
  revoke(value: TokenRevoke, caller: Caller): Promise<ProgramView>
  setAlarmRule(value: TokenSetAlarmRule, caller: Caller): Promise<ProgramView>
  setHeartbeat(value: TokenSetHeartbeat, caller: Caller): Promise<ProgramView>
  setNetworks(value: TokenSetNetworks, caller: Caller): Promise<ProgramView>
  setSnmpUser(value: TokenSetSnmpUser, caller: Caller): Promise<ProgramView>
}
