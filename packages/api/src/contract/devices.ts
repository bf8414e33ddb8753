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

export const devicesQuery = z
  .object({
    ...listQuery.unwrap().shape,
    status: z.enum(['pending', 'approved', 'revoked']).optional(),
    person: idSchema.optional(),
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

export interface DeviceView {
  id: string
  personId: string
  personName: string
  /** With the caller's own role it decides whether the caller may revoke the device. */
  personRole: Role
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
}

export interface DeviceDetail extends DeviceView {
  certificate: string | null
}

export interface DevicesApi {
  challenge(caller: Caller): Promise<{ nonce: string; expiresAt: number }>
  enrol(value: DeviceEnrol, caller: Caller): Promise<DeviceDetail>
  mine(caller: Caller): Promise<DeviceDetail[]>
  list(query: DevicesQuery, caller: Caller): Promise<Page<DeviceView>>
  get(value: { id: string }, caller: Caller): Promise<DeviceDetail>
  approve(value: { id: string }, caller: Caller): Promise<DeviceView>
  revoke(value: DeviceRevoke, caller: Caller): Promise<DeviceView>
  update(value: DeviceUpdate, caller: Caller): Promise<DeviceView>
}
