/** What an edge node may say; whatever else comes cuts its line. */
import { edgeCertify } from '@holdfast/api/contract/edges'
import * as z from 'zod'
import type { EdgeFrame } from '../../../../edge/link/protocol.ts'
import { heartbeatsKind } from '../../../../edge/link/protocol.ts'
import { parseJson } from '../../../../platform/parse-json.ts'
import { clientAlarmKind } from '../../../alarms/intake/spool/delegated-spool.ts'
import { timelineKind } from '../../../alarms/timeline/submission.ts'
import { callKind } from '../../../cluster/nodes/call-protocol.ts'
import { presenceKind, typingKind } from '../../../devices/presence/presence-peers.ts'
import { alertsChangedKind } from '../../../operations/alerts/edge-alerts.ts'
import { loadKind } from '../../../operations/overview/loads.ts'
import { topologyKind } from '../../topology/reports.ts'

const row = z.tuple([z.int().min(0), z.int().min(0), z.int().min(0), z.int().min(0)])
const id = z.string().max(40)
const writer = z.object({
  person: id,
  changedAt: z.int(),
  channel: id,
  peer: id.optional(),
  session: id.nullable(),
  about: z.string().max(100).optional(),
  refusal: z.string().max(2000).optional(),
  splitFrom: z.unknown().optional(),
  revision: z
    .object({ seq: z.int().min(0).max(0xffff_ffff), name: z.string().max(100).optional() })
    .optional(),
})
export const forwarded = z.tuple([
  z.int().min(0),
  z.unknown(),
  z.int().min(0).nullable(),
  z.string().max(4096).nullable().optional(),
  writer.nullable().optional(),
])
export const spoken = z.discriminatedUnion('t', [
  z.object({
    t: z.literal('show'),
    n: z.int().min(0),
    tokenHash: z.string().length(64),
    proof: z.string().max(4096).nullable(),
    nonce: z.string().max(100),
  }),
  z.object({
    t: z.literal('say'),
    said: z.array(forwarded),
  }),
  z.object({ t: z.literal('end'), n: z.int().min(0), tokenHash: z.string().length(64) }),
  z.object({ t: z.literal('marks'), marks: z.array(row) }),
  z.object({ t: z.literal('pager'), n: z.int().min(0), request: z.unknown() }),
  z.object({ t: z.literal('ask'), n: z.int().min(0) }),
  z.object({
    t: z.literal('tell'),
    kind: z.enum([
      presenceKind,
      typingKind,
      topologyKind,
      loadKind,
      callKind,
      alertsChangedKind,
      heartbeatsKind,
      timelineKind,
      clientAlarmKind,
    ]),
    payload: z.unknown(),
  }),
  edgeCertify.extend({ t: z.literal('certify'), n: z.int().min(0) }),
])

/** A frame of the edge node; null: it is none. */
export function parseEdgeFrame(text: string): EdgeFrame | null {
  const frame = spoken.safeParse(parseJson(text))
  return frame.success ? (frame.data as EdgeFrame) : null
}
