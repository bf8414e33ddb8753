/** Edge nodes: they follow the facility's state without a vote, for a site or network of its own. */
import * as z from 'zod'
import { type Caller, idInput, type Origin } from './calls.ts'
import { limits } from './limits.ts'
import { idSchema, nameSchema } from './names.ts'

/** Bounds of an invitation's life, minutes. */
export const edgeInvitationMinutes = { least: 1, usual: 24 * 60, most: 30 * 24 * 60 } as const

const ids = z.array(idSchema).min(1).max(limits.listRows).nullable().default(null)

/** What an edge node gets. */
export const edgeScope = z.object({
  /** Ids of channels, and of groups whose people's channels it gets. Both null: it gets all. */
  channels: ids,
  groups: ids,
  /** How many days of a channel's past it gets at first; null: all. */
  days: z.int().min(1).max(limits.retentionDaysMax).nullable().default(null),
})

/** Of an edge node that there is, or of one that is yet to be invited. */
export const edgeCost = z.union([idInput, edgeScope])

/** What a scope costs on the line, as far as the last days tell. */
export interface EdgeCost {
  channels: number
  /** Until it has its first copy. */
  firstBytes: number
  dayBytes: number
}

export const edgeInvite = edgeScope.extend({
  name: nameSchema,
  /** A gateway, which may have the public names of the nodes. One of many with this name, which gets a number: it has the place of one that went away long ago, if there is one. */
  isNumbered: z.boolean().optional(),
  /** It forwards connections to a core node, and gets nothing. */
  isRelay: z.boolean().optional(),
  minutes: z
    .int()
    .min(edgeInvitationMinutes.least)
    .max(edgeInvitationMinutes.most)
    .default(edgeInvitationMinutes.usual),
})
export type EdgeInvite = z.output<typeof edgeInvite>

/**
 * What a link carries, the most urgent first: urgent messages · other messages, and what people ask the core · who has what, who is there and who
 * types · files.
 */
export const lineClasses = ['urgent', 'text', 'marks', 'files'] as const
export type LineClass = (typeof lineClasses)[number]

const hourlyKb = z.int().min(1).max(100_000_000).nullable().default(null)

/** KB that a class may have in an hour, each way; null: no bound. Urgent messages have none but the share of their writer. */
export const lineHour = z.object({ text: hourlyKb, marks: hourlyKb, files: hourlyKb })

/** What an administrator says of a line. */
export const lineSettings = z.object({
  /** Its speed, kbit/s; null: it is found out. */
  kbits: z.int().min(1).max(100_000_000).nullable().default(null),
  hourlyKb: lineHour.prefault({}),
})
export type LineSettings = z.output<typeof lineSettings>

export const edgeLine = idInput.extend({ line: lineSettings })
export type EdgeLine = z.output<typeof edgeLine>

export const edgeRemove = idInput.extend({
  /** Somebody else may have it: sessions that were used through it end as well. */
  isLost: z.boolean().default(false),
  /**
   * From when on, ms since 1970: what came through it since is marked. Null: it was in good hands, and nothing is. Absent: as its line tells.
   * With an edge node that was removed, it changes what is marked.
   */
  since: z.int().min(0).nullable().optional(),
})
export type EdgeRemove = z.output<typeof edgeRemove>

/** Names and addresses in the certificate of one edge node. */
export const edgeNames = 50

/** An edge node asks for the certificate with which it serves its clients. */
export const edgeCertify = z.object({
  nodeName: nameSchema,
  /** The key of the certificate: P-256, SPKI, DER, base64. */
  webKey: z.base64().length(124),
  /** Where its clients reach it. */
  addresses: z.array(z.string().regex(/^[\w.:-]{1,253}$/)).max(edgeNames),
})
export type EdgeCertify = z.output<typeof edgeCertify>

/** PEM, all for one key. */
export interface EdgeCertificates {
  certificate: string
  /** While a CA takes the place of another: for names that only the new one permits, and only the one before. */
  domain: string | null
  former: string | null
}

export interface EdgeCertificate extends EdgeCertificates {
  /** PEM of the facility's CA. */
  ca: string
  /** Seals what a courier carries between the core and this edge node; base64url. */
  courierKey: string
}

/** The new edge node, as it asks to be let in. */
export const edgeJoin = edgeCertify.extend({
  secret: z.string().min(16).max(100),
  version: z.string().min(1).max(40),
  /** Thumbprint (RFC 7638) of the key by which the core is to know it. */
  key: z.string().regex(/^[\w-]{43}$/),
})
export type EdgeJoin = z.output<typeof edgeJoin>

/** What an edge node gets when it joins. */
export interface EdgeAdmission {
  edgeId: string
  facility: string
  /** PEM of the facility's CA. */
  ca: string
  /** Null: it is a relay, and serves nobody by itself. */
  own: Pick<EdgeCertificate, 'certificate' | 'courierKey'> | null
}

/** `invited`: has not joined yet · `connected`: follows a node now · `cut`: its line is cut. */
export type EdgeState = 'invited' | 'connected' | 'cut'

export interface EdgeView {
  id: string
  name: string
  state: EdgeState
  isRelay: boolean
  isGateway: boolean
  /** Names of the channels that it gets, and of the groups whose people's channels it gets. Both null: it gets all. */
  channels: string[] | null
  groups: string[] | null
  days: number | null
  /** Name of the node that it follows now. */
  node: string | null
  version: string
  /** Address that its line came from last. */
  remote: string
  createdBy: string
  createdAt: number
  /** The invitation ends. */
  expiresAt: number
  joinedAt: number | null
  /** Since when it is connected or cut. */
  since: number | null
  /** Until when it was in good hands, as far as its line tells: what was away may have been in others. */
  trustedAt: number | null
  line: LineSettings
  /** Bytes that were sent to it within the last hour; null: another node knows, or nobody. */
  sent: Record<LineClass, number> | null
}

/** An edge node that was removed. */
export interface FormerEdgeView {
  id: string
  name: string
  removedAt: number
  trustedAt: number
  /** From when on somebody else may have had it: what came through it since is marked. Null: nobody had. */
  lostAt: number | null
}

export interface EdgesApi {
  list(): EdgeView[]
  /** The newest first; of older ones only those that were lost. */
  former(): FormerEdgeView[]
  /** @throws HoldfastError `not-found` */
  cost(value: z.output<typeof edgeCost>): EdgeCost
  /** Only the answer holds the code. */
  invite(value: EdgeInvite, caller: Caller): Promise<{ id: string; code: string; expiresAt: number }>
  join(value: EdgeJoin, origin: Origin): Promise<EdgeAdmission>
  /** Says what the line to an edge node carries. */
  line(value: EdgeLine, caller: Caller): Promise<void>
  /** @returns how many messages are marked */
  remove(value: EdgeRemove, caller: Caller): Promise<{ marked: number }>
}
