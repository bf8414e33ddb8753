/** Pagers: phones with the ntfy app, registered as devices. */
import * as z from 'zod'
import type { Caller, Origin } from './calls.ts'
import { displayNameSchema } from './names.ts'

export const pagerAdd = z.object({ name: displayNameSchema })
export type PagerAdd = z.infer<typeof pagerAdd>

export interface PagerView {
  /** The device's ID. */
  id: string
  name: string
  /** URL of the topic, at the address by which the caller reached the node. */
  url: string
  status: 'pending' | 'approved'
  approvalCode: string
  isConnected: boolean
  lastSeenAt: number | null
}

export interface AddedPager extends Pick<PagerView, 'id' | 'url' | 'status' | 'approvalCode'> {
  /** `url` without the topic. */
  server: string
  topic: string
  user: string
  /** Shown once; the node stores only a hash. */
  password: string
}

export interface PagersApi {
  add(value: PagerAdd, caller: Caller, origin: Origin): Promise<AddedPager>
  /** The caller's pagers that are not revoked, oldest first. */
  mine(caller: Caller, origin: Origin): Promise<PagerView[]>
  /** Rings one of the caller's pagers. Fails with `conflict` if it is pending or not connected. */
  test(value: { id: string }, caller: Caller): Promise<void>
  /** Revokes one of the caller's pagers. Staff revoke other people's with `devices.revoke`. */
  remove(value: { id: string }, caller: Caller): Promise<void>
}
