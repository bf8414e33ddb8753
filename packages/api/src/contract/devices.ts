/** Devices: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import { type Caller, listQuery, type Page } from './calls.ts'
import { limits } from './limits.ts'
import { displayNameSchema, idSchema, lineSchema } from './names.ts'
import type { Role } from './policy.ts'

export const deviceEnrol = z.object({
  name: displayNameSchema,
  platform: lineSchema(limits.nameLength).default(''),
  /** DPoP proof over the challenge's nonce, with the device's public key in its header. */
  proof: z.string().min(1).max(4096),
})
export type DeviceEnrol = z.infer<typeof deviceEnrol>

export const deviceAddKey = z.object({
  /** DPoP proof by the new key. */
  proof: deviceEnrol.shape.proof,
  /** A single-use voucher (device-voucher.ts). Absent: the voucher in the cookie counts. */
  voucher: deviceEnrol.shape.proof.optional(),
})
export type DeviceAddKey = z.infer<typeof deviceAddKey> & { storedVoucher: string | null; origin: string }

export const devicesQuery = z
  .object({
    ...listQuery.unwrap().shape,
    status: z.enum(['pending', 'approved', 'revoked']).optional(),
    person: idSchema.optional(),
    /** Only approved devices that are not connected, the most recently seen first. */
    offline: z.boolean().optional(),
  })
  .prefault({})
export type DevicesQuery = z.infer<typeof devicesQuery>

export const deviceRevoke = z.object({
  id: idSchema,
  reason: lineSchema(limits.topicLength).optional(),
  /** Also ends every other session of its person: somebody who has the device may know the password. */
  endSessions: z.boolean().optional(),
})
export type DeviceRevoke = z.infer<typeof deviceRevoke>

export const deviceUpdate = z.object({
  id: idSchema,
  name: displayNameSchema.optional(),
  site: lineSchema(limits.nameLength).optional(),
  tags: z.array(lineSchema(32).min(1)).max(16).optional(),
})
export type DeviceUpdate = z.infer<typeof deviceUpdate>

/** 7 days. */
export const maxOfflineAlertMinutes = 10_080
const offlineAlertMinutes = z.int().min(1).max(maxOfflineAlertMinutes).nullable()

export const deviceOfflineAlert = z.object({
  id: idSchema,
  /** Null turns the alert off. */
  minutes: offlineAlertMinutes,
  /** The value that the caller saw. If it has changed since, the call fails with `conflict`. */
  previous: offlineAlertMinutes.optional(),
})
export type DeviceOfflineAlert = z.infer<typeof deviceOfflineAlert>

/** Connections that are kept for each device. */
export const connectionsKept = 20

/** A period in which a device was connected. */
export interface DeviceConnection {
  startedAt: number
  /** Null: still connected. */
  endedAt: number | null
  /** IP address; empty if it is unknown. */
  address: string
  /** Name of the core or edge node. */
  node: string
  site: string
  /** Name and version of the client, as it reports them. */
  client: string
}

export interface DeviceView {
  id: string
  personId: string
  personName: string
  /** With the caller's own role it decides whether the caller may revoke the device. */
  personRole: Role
  /** Of a pending device: nobody but its holder may approve it. */
  isSoleApprover?: true
  name: string
  platform: string
  site: string
  status: 'pending' | 'approved' | 'revoked'
  thumbprint: string
  serial: string | null
  tags: string[]
  expiresAt: number | null
  enrolledAt: number
  decidedAt: number | null
  decidedBy: string | null
  lastSeenAt: number | null
  presence: 'online' | 'away' | 'offline'
  personDisplayName: string
  approvalCode: string
  /** The current or most recent connection; null: none was recorded. */
  lastConnection: DeviceConnection | null
  /** An alert is raised after this many minutes offline; null: never. */
  offlineAlertMinutes: number | null
}

/** The site assigned to a device; if it has only the default, the site from which it last connected. */
export const deviceSite = ({ site, lastConnection }: DeviceView): string =>
  site === 'main' || site === '' ? (lastConnection?.site ?? site) : site

export interface DeviceDetail extends DeviceView {
  certificate: string | null
  /** In the list of one's own devices: the thumbprints of a browser's keys at all origins. */
  keys?: string[]
}

export interface DevicesApi {
  challenge(caller: Caller): Promise<{ nonce: string; expiresAt: number }>
  enrol(value: DeviceEnrol, caller: Caller): Promise<DeviceDetail>
  /** False: no approved device of the caller vouches for the key, or the key is taken. */
  addKey(value: DeviceAddKey, caller: Caller): Promise<boolean>
  /** The origins to which a page may hand a voucher. */
  origins(): Promise<string[]>
  mine(caller: Caller): Promise<DeviceDetail[]>
  list(query: DevicesQuery, caller: Caller): Promise<Page<DeviceView>>
  get(value: { id: string }, caller: Caller): Promise<DeviceDetail>
  approve(value: { id: string }, caller: Caller): Promise<DeviceView>
  revoke(value: DeviceRevoke, caller: Caller): Promise<DeviceView>
  update(value: DeviceUpdate, caller: Caller): Promise<DeviceView>
  /** Newest first. */
  connections(value: { id: string }, caller: Caller): Promise<DeviceConnection[]>
  setOfflineAlert(value: DeviceOfflineAlert, caller: Caller): Promise<DeviceView>
}
