/** The records that a node may submit. The core validates those of edge nodes, and a node those that it has saved. */
import { fallbackReasons } from '@holdfast/api/contract/alarm-timeline'
import { unreachableReasons } from '@holdfast/api/contract/reach'
import * as z from 'zod'
import type { TimelineRecord } from '../../../state/alarms/timeline-spans.ts'

export const batchLimits = {
  records: 500,
  /** A batch is closed once it has this many characters, so it exceeds them by at most 1 record. */
  characters: 64 * 1024,
  spans: 20_000,
  people: 100_000,
} as const

const name = z.string().max(200)
const time = z.int().min(0)
const silence = z.enum(['shelved', 'maintenance', 'delay'])
const device = z.enum(['pager', 'browser', 'terminal'])
const kind = <Event extends string, Shape extends z.ZodRawShape>(event: Event, detail: Shape) =>
  z.object({
    alarm: name,
    event: z.literal(event),
    detail: z.object({ node: name, site: name.exactOptional(), ...detail }),
    spans: z
      .array(z.tuple([time, time, z.int().min(1), z.array(z.int().min(0)).max(batchLimits.people)]))
      .max(batchLimits.spans),
  })

/** Answers are missing on purpose: only the state machine records them. */
const observation: z.ZodType<TimelineRecord> = z.discriminatedUnion('event', [
  kind('received', {
    reason: z.enum(['source', 'preset', 'sender', 'alarm-rule', 'default']),
    protocol: z.enum(['webhook', 'ntfy', 'syslog', 'snmp', 'smtp', 'mqtt']).exactOptional(),
    preset: name.exactOptional(),
    rule: z.int().min(1).exactOptional(),
  }),
  kind('spooled', {}),
  kind('silenced', { reason: silence, endsAt: z.number() }),
  kind('silence-ended', {}),
  kind('on-duty', { role: name }),
  kind('fallback', { reason: z.enum(fallbackReasons) }),
  kind('skipped', {
    reason: z.enum([
      ...unreachableReasons,
      ...silence.options,
      'off-duty',
      'handed-back',
      'outage',
      'backlog',
    ]),
    device: z.literal('pager').exactOptional(),
  }),
  kind('sent', {
    reason: z.enum(['repeat', 'help']).exactOptional(),
    device,
  }),
  kind('delivered', { device }),
])

/** Leaves out invalid records, such as the kinds of a later release. */
export const validRecords = (records: readonly unknown[]): TimelineRecord[] =>
  records.flatMap((record) => observation.safeParse(record).data ?? [])
