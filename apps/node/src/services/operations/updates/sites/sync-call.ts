/**
 * The only call of a site update. It is idempotent, so the core repeats it after any outage or restart.
 *
 * 1. The core node that has the site's link sends the desired state (`order`).
 * 2. The site starts the work and replies with its actual state.
 * 3. For `fetch`, the site opens a link stream that names the bundle and an offset, and the core writes the remaining bytes to it.
 */
import { maxBundleBytes } from '@holdfast/api/contract/updates'
import * as z from 'zod'
import { nodeCall } from '../../../../data/calls/definition.ts'
import { siteMachineSchema, siteProgressSchema } from '../../../../state/site-update.ts'

const orderSchema = z.object({
  id: z.string().min(1).max(40),
  /** `keep`: verify a complete copy, and fetch nothing. */
  action: z.enum(['fetch', 'keep', 'install', 'delete']),
  bundle: z.string().regex(/^[0-9a-f]{64}$/),
  bytes: z.int().min(1).max(maxBundleBytes),
  version: siteMachineSchema.shape.version,
  by: z.string().min(1).max(200),
  again: z.boolean(),
  /** Of `install`. An exhausted receipt quota can delay a call for up to 1 hour. */
  expiresAt: z.number().optional(),
})
export type SiteOrder = z.infer<typeof orderSchema>

const reportSchema = z.object({ machine: siteMachineSchema, progress: siteProgressSchema.nullable() })
export type SiteReport = z.infer<typeof reportSchema>

export const syncCall = nodeCall('update.site', z.object({ order: orderSchema.nullable() }), reportSchema)
