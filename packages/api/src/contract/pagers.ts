/** Pagers: phones with the ntfy app, registered as devices. */
import * as z from 'zod'
import type { Caller, Origin } from './calls.ts'
import { displayNameSchema } from './names.ts'

export const pagerAdd = z.object({ name: displayNameSchema })
export type PagerAdd = z.infer<typeof pagerAdd>

export const pagerOfflineAlertMinutes = 5
export const maxListedChannels = 50

/** An edge node that a pager uses. During an outage, only messages sent at that site ring. */
export interface PagerSite {
  name: string
  /** Up to `maxListedChannels` names of the owner's channels that the edge node does not replicate. They ring only while its link is up. */
  unreplicated: string[]
  unreplicatedCount: number
}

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
  /** Absent, like `offlineAlertMinutes`, when an edge node answers without the core. */
  sites?: PagerSite[]
  offlineAlertMinutes?: number | null
}

export interface AddedPager extends Pick<PagerView, 'id' | 'url' | 'status' | 'approvalCode' | 'sites'> {
  /** `url` without the topic. */
  server: string
  /** `server` has a site certificate, so the phone does not need the facility's CA. */
  isSiteName?: true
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
  /** Turns on the offline alert of one of the caller's approved pagers. Only staff can change or remove it. */
  enableOfflineAlert(value: { id: string }, caller: Caller): Promise<{ minutes: number }>
  /** Revokes one of the caller's pagers. Staff revoke other people's with `devices.revoke`. */
  remove(value: { id: string }, caller: Caller): Promise<void>
}
