/** Who can sign in at an edge node while its link is down. */
import * as z from 'zod'
import { reference } from './calls.ts'
import type { Role } from './policy.ts'

/** `edge`: an edge node's id or name; absent: all. */
export const siteQuery = z.object({ edge: reference.optional() }).prefault({})

export type OfflineObstacle = 'turned-off' | 'no-password' | 'no-device' | 'factor-overdue'

export interface OfflineUser {
  id: string
  name: string
  displayName: string
  role: Role
  /** Whether `obstacles` is empty. */
  canSignIn: boolean
  /** The user's approved devices that the site knows. */
  approvedDevices: number
  obstacles: OfflineObstacle[]
}

export interface SiteSignIn {
  id: string
  name: string
  /**
   * `current`: the edge node has just answered. `last-known`: it has not, and this is its last report. `unknown`: it has never
   * reported.
   */
  status: 'current' | 'last-known' | 'unknown'
  /** The lease as the site knows it; null without a report. */
  leaseHours: number | null
  /** While the link is down: the end of the lease, unless a courier has renewed it. */
  leaseEndsAt: number | null
  /** Users with a password, device or session at the site. Nobody else can sign in there. */
  users: OfflineUser[]
}

export interface OfflineSignInApi {
  /** @throws HoldfastError `not-found` */
  sites(query: z.output<typeof siteQuery>): Promise<SiteSignIn[]>
}
