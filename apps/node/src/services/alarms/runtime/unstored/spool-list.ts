/** The reports that wait in a spool, as nodes exchange them. Later versions may only add fields. */

import { limits } from '@holdfast/api/contract/limits'
import { priorities } from '@holdfast/api/contract/names'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import { ackRequestSchema, faultSchema } from '@holdfast/api/contract/operations'
import * as z from 'zod'

/** A node that has been unable to write for this long has an outage, not an election. */
export const outageAfterMs = 5000

export const unstoredLimits = {
  /** Of one node's list, which must fit a frame of the peer link. */
  alarms: 100,
  bytes: 192 * 1024,
  channels: 500,
  /** Of a channel whose alarms are forwarded to an edge node's pagers. */
  readers: 100_000,
  /** A merged list holds those of this many nodes. */
  nodes: 7,
  /** The list of a node that has disconnected is kept this long. */
  orphanMs: 600_000,
  /** The largest difference between the times at which 2 nodes receive one alarm. */
  skewMs: 5000,
} as const

const name = z.string().max(200)
const longText = z.string().max(2 * limits.bodyBytes)

/** The fields of the message that the alarm rules read. */
const termsSchema = z.object({
  priority: z.enum(priorities),
  ack: ackRequestSchema.optional(),
  alarmKey: longText.optional(),
  occurrence: longText.optional(),
  allClear: z.literal(true).optional(),
  fault: faultSchema.optional(),
})
export type ListedTerms = z.infer<typeof termsSchema>

export const spoolListSchema = z.object({
  /** In the order of receipt. */
  alarms: z
    .array(
      z.object({
        ...{ id: name, channel: name, from: name, at: z.number(), text: longText },
        nodeText: optionalNodeText,
        terms: termsSchema,
        /** The sending node has found that the report rings. Only such reports are forwarded to a site's pagers. */
        rings: z.boolean(),
        /** The time of its latest second call, which rings the people who have silenced it. */
        calledAt: z.number().optional(),
        /** The ID of its fault's first spooled report, from which the deadline counts; default: its own. */
        timer: name.optional(),
        /** Of an escalation step: the ID of the original alarm. */
        escalates: name.optional(),
        copy: z.object({ id: name.optional(), prefix: name, suffix: name, since: z.number() }),
      }),
    )
    .max(unstoredLimits.alarms * unstoredLimits.nodes),
  /** By channel ID, the number of alarms that exceed the limits. */
  omitted: z.array(z.tuple([name, z.int().min(0)])).max(unstoredLimits.channels * unstoredLimits.nodes),
  /** For an edge node: the listed channels that it does not replicate, with the numbers of the users whose pagers they ring. */
  forwarded: z
    .array(
      z.object({ id: name, name: name.nullable(), readers: z.array(z.int()).max(unstoredLimits.readers) }),
    )
    .max((unstoredLimits.alarms + unstoredLimits.channels) * unstoredLimits.nodes)
    .optional(),
})
export type SpoolList = z.infer<typeof spoolListSchema>
export type ListedReport = SpoolList['alarms'][number]

export const emptyList: SpoolList = { alarms: [], omitted: [] }

/** Takes the items in their order, as far as their reports fit 1 node's list, and counts the others by channel. */
export function withinLimits<Item extends { channel: string }>(
  items: readonly Item[],
  reportOf: (item: Item) => ListedReport,
): { listed: [Item, ListedReport][]; omitted: SpoolList['omitted'] } {
  const listed: [Item, ListedReport][] = []
  const omitted = new Map<string, number>()
  let bytes = 0
  for (const item of items) {
    const report = listed.length < unstoredLimits.alarms && reportOf(item)
    const size = report ? Buffer.byteLength(JSON.stringify(report)) : 0
    if (report && bytes + size <= unstoredLimits.bytes) {
      listed.push([item, report])
      bytes += size
    } else omitted.set(item.channel, (omitted.get(item.channel) ?? 0) + 1)
  }
  return { listed, omitted: [...omitted].slice(0, unstoredLimits.channels) }
}

export const channelsOf = ({ alarms, omitted }: SpoolList): string[] => [
  ...new Set([...alarms.map(({ channel }) => channel), ...omitted.map(([channel]) => channel)]),
]

/** The list as a node sends it, with the reports that `isRinging` accepts marked as ringing. */
export const withRings = (list: SpoolList, isRinging: (report: ListedReport) => boolean): SpoolList => ({
  ...list,
  alarms: list.alarms.map((report) => ({ ...report, rings: isRinging(report) })),
})

/** Changes with the list. An ID determines its report's text. */
export const signatureOf = ({ alarms, omitted, forwarded = [] }: SpoolList): string =>
  `${alarms.map(({ id, rings, calledAt }) => `${id} ${rings} ${calledAt}`).join()} ${omitted.join()} ${JSON.stringify(forwarded)}`
