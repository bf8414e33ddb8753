/**
 * The replicated state of updates of edge nodes and relays. Staff start the steps in capitals; the site's reports cause the others.
 *
 *   SEND ▶ sending ▶ ready ▶ INSTALL ▶ requested ▶ installing ▶ updated, rolled-back or failed
 */
import {
  installRequestMinutes,
  type SiteUpdateState,
  siteUpdateStates,
} from '@holdfast/api/contract/site-updates'
import { maxBundleBytes } from '@holdfast/api/contract/updates'
import * as z from 'zod'
import { isVersion } from '../platform/versions.ts'

export const maxReasonChars = 500

export const siteBundleSchema = z.object({
  id: z.string(),
  /** Names the file at each core node. Another upload of the same bundle gets a new name, which replaces damaged copies. */
  file: z.string(),
  bytes: z.number(),
  version: z.string(),
  minVersion: z.string(),
  /** The machine type of its appliance image, and the architectures of its Debian packages. */
  compatible: z.string(),
  architectures: z.array(z.string()),
  by: z.string(),
  at: z.number(),
})
export type SiteBundle = z.infer<typeof siteBundleSchema>

export const siteMachineSchema = z.object({
  version: z.string().max(40).refine(isVersion),
  kind: z.enum(['appliance', 'package', 'container', 'program']),
  /** The part of a bundle that it can install. */
  installs: z.enum(['image', 'deb']).nullable(),
  /** The machine type of an appliance, or else the Debian architecture. */
  target: z.string().max(40),
})
export type SiteMachine = z.infer<typeof siteMachineSchema>

/** A site's account of 1 update. `absent`: it neither has nor fetches the bundle. */
export const siteProgressSchema = z.object({
  id: z.string().max(40),
  phase: z.enum([
    'absent',
    'receiving',
    'verifying',
    'ready',
    'installing',
    'updated',
    'rolled-back',
    'failed',
  ]),
  receivedBytes: z.int().min(0).max(maxBundleBytes),
  reason: z.string().max(maxReasonChars).nullable(),
  wasRolledBack: z.boolean(),
})
export type SiteProgress = z.infer<typeof siteProgressSchema>

const siteUpdateSchema = z.object({
  id: z.string(),
  bundle: z.string(),
  bytes: z.number(),
  version: z.string(),
  state: z.enum(siteUpdateStates),
  receivedBytes: z.number(),
  reason: z.string().nullable(),
  wasRolledBack: z.boolean(),
  again: z.boolean(),
  by: z.string(),
  /** When the state last changed. */
  at: z.number(),
})
export type SiteUpdate = z.infer<typeof siteUpdateSchema>

export const siteRecordSchema = z.object({
  /** `linkVersion` is the version of the link that carried the report. With another version, the report is outdated. */
  machine: siteMachineSchema.extend({ linkVersion: z.string() }).nullable(),
  update: siteUpdateSchema.nullable(),
})
export type SiteRecord = z.infer<typeof siteRecordSchema>

export const siteKey = (edgeId: string) => `site-update:${edgeId}` as const

export const isActive = (update: SiteUpdate | null): boolean =>
  update !== null && ['sending', 'ready', 'requested', 'installing'].includes(update.state)

export const requestExpiresAt = ({ at }: SiteUpdate): number => at + installRequestMinutes * 60_000

export const hasExpired = (update: SiteUpdate, nowMs: number): boolean =>
  update.state === 'requested' && nowMs >= requestExpiresAt(update)

export const expiredReason = `The site did not receive the installation request within ${installRequestMinutes} minutes. Install again.`
const lostReason = 'The site no longer has the bundle. Send it again.'

/** The update after a report from its site. The same object, if nothing has changed. */
export function afterReport(update: SiteUpdate, progress: SiteProgress, nowMs: number): SiteUpdate {
  if (progress.id !== update.id) return update
  const [state, reason] = nextState(update, progress, nowMs) ?? [update.state, update.reason]
  const receivedBytes =
    update.state === 'sending' ? Math.min(progress.receivedBytes, update.bytes) : update.receivedBytes
  const { wasRolledBack } = progress
  if (state !== update.state) return { ...update, state, reason, receivedBytes, wasRolledBack, at: nowMs }
  return receivedBytes === update.receivedBytes ? update : { ...update, receivedBytes }
}

function nextState(
  update: SiteUpdate,
  { phase, reason }: SiteProgress,
  nowMs: number,
): [SiteUpdateState, reason: string | null] | null {
  const { state } = update
  // A cancellation can cross the installation request on the link. The state then follows the site.
  const isOpen = isActive(update) || (state === 'cancelled' && update.reason === null)
  switch (phase) {
    case 'updated':
      return ['updated', null]
    case 'installing':
    case 'rolled-back':
      return isOpen ? [phase, reason] : null
    case 'failed':
      return isActive(update) ? [phase, reason] : null
    case 'ready':
      if (hasExpired(update, nowMs)) return ['ready', expiredReason]
      return state === 'sending' ? ['ready', null] : null
    case 'absent':
      return isActive(update) && state !== 'sending' ? ['failed', lostReason] : null
    case 'receiving':
    case 'verifying':
      return null
  }
}
