/** Updates of sites, which here means edge nodes and relays: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import type { UpdateStatusView } from './updates.ts'
import type { ReceivesUploads } from './upload-receiver.ts'

/** An installation request that has not reached its site by then expires, so that no site restarts at an unplanned time. */
export const installRequestMinutes = 10

/** `requested`: staff have chosen to install, and the site has not confirmed it yet. */
export const siteUpdateStates = [
  'sending',
  'ready',
  'requested',
  'installing',
  'updated',
  'rolled-back',
  'failed',
  'cancelled',
] as const
export type SiteUpdateState = (typeof siteUpdateStates)[number]

/** A call changes all of these sites or none. */
export const siteSelection = z.object({ sites: z.array(z.string().min(1).max(40)).min(1).max(500) })
export type SiteSelection = z.infer<typeof siteSelection>

export const siteSend = siteSelection.extend({
  /** The ID of the stored bundle, so that the sites receive the bundle that was shown. */
  bundle: z.string().regex(/^[0-9a-f]{64}$/),
})
export type SiteSend = z.infer<typeof siteSend>

export const siteInstall = siteSelection.extend({
  /** Also at a site that has rolled this bundle back before. */
  again: z.boolean().default(false),
})
export type SiteInstall = z.infer<typeof siteInstall>

/** The bundle that the core stores for its sites. */
export interface SiteBundleView {
  id: string
  version: string
  bytes: number
  by: string
  at: number
}

export interface SiteUpdateView {
  state: SiteUpdateState
  version: string
  bytes: number
  receivedBytes: number
  /** The least remaining transfer time under the link's file quota; null without a quota, or after the transfer. */
  minHoursLeft: number | null
  /** The cause of a failure, a rollback or an expired request. */
  reason: string | null
  /** Whether the site has rolled this bundle back before; installing it then needs `again`. */
  wasRolledBack: boolean
  by: string
  /** When the state last changed. */
  at: number
}

export interface SiteView {
  id: string
  name: string
  role: 'edge' | 'relay' | 'gateway'
  isConnected: boolean
  version: string
  /** Its installation type; null: not reported. */
  kind: UpdateStatusView['kind'] | null
  /** Why the core cannot update this site at all, with the remedy. */
  unsupported: string | null
  /** Why the stored bundle cannot be sent now; null: it can. */
  whyNotSend: string | null
  /** Why the installation cannot start now; null: it can. */
  whyNotInstall: string | null
  /** Its latest update from the core. */
  update: SiteUpdateView | null
}

export interface SiteUpdatesView {
  bundle: SiteBundleView | null
  sites: SiteView[]
}

export const cancellableStates: readonly SiteUpdateState[] = [
  'sending',
  'ready',
  'requested',
  'rolled-back',
  'failed',
]

export interface SiteUpdatesApi extends ReceivesUploads {
  list(): SiteUpdatesView
  /** Verifies the upload and stores it for the sites. @returns null while the verification runs: call again */
  check(caller: Caller): Promise<SiteBundleView | null>
  send(value: SiteSend, caller: Caller): Promise<void>
  install(value: SiteInstall, caller: Caller): Promise<void>
  /** Ends a transfer or dismisses a failure. The site deletes its copy of the bundle. */
  cancel(value: SiteSelection, caller: Caller): Promise<void>
}
