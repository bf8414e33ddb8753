/** What the nodes of a cluster tell each other about who is connected to them. */
import { unreachableReasons } from '@holdfast/api/contract/reach'
import * as z from 'zod'

/** The other nodes, as far as presence needs them; the links between nodes (peer/peer-links.ts) are this. */
export interface PresencePeers {
  /** Says something to every node that is connected. */
  send(kind: string, payload: unknown): void
  sendTo(nodeId: string, kind: string, payload: unknown): void
  on(kind: string, listener: (payload: unknown, fromNodeId: string) => void): void
  /** A node lacks this node's state: its link has opened, or messages on it were dropped. */
  onStale(listener: (nodeId: string) => void): void
  /** Nothing is heard of a node any more. */
  onGone(listener: (nodeId: string) => void): void
}

export const presenceKind = 'presence'
export const typingKind = 'typing'
export const typingSchema = z.object({ channel: z.string().max(64), person: z.string().max(64) })

/** Bytes of people in one message; the links take frames of 256 KB. */
const messageBytes = 64 * 1024

export const addressLength = 64

const deviceSchema = z.object({
  /** Null: a connection of no enrolled device. */
  id: z.string().max(64).nullable(),
  client: z.string().max(200),
  away: z.boolean(),
  pager: z.literal(true).optional(),
  /** Its node cannot write, so new alarms do not reach it. */
  isolated: z.literal(true).optional(),
  /** Why the client cannot sound an alarm. */
  silent: z.enum(unreachableReasons).optional().catch('not-responding'),
  /** Milliseconds since 1970. */
  since: z.number(),
  /** IP address of an enrolled device. Never sent to edge nodes. */
  address: z.string().max(addressLength).optional(),
  /** Id of the edge node that has the connection, if the sender reports on its behalf. */
  edge: z.string().max(64).optional(),
})
const personSchema = z.object({
  id: z.string().max(64),
  /** Last sign of life on the telling node, ms since 1970. */
  seen: z.number().nullable(),
  /** Connections to the telling node; none: not there. */
  devices: z.array(deviceSchema).max(1000),
})

/** The key of an alarm's revision, a person ID, and the kind of that person's device that has received it. */
const receiptSchema = z.tuple([
  z.string().max(32),
  z.string().max(64),
  z.enum(['pager', 'browser', 'terminal']),
])
export type Receipt = z.infer<typeof receiptSchema>
export const receiptsPerMessage = 500

/**
 * A change says what is new of some people. A whole state comes in numbered parts of one round; what it does not name is
 * not there. Parts of a round that lost one are of no use, and the round comes again.
 */
export const presenceMessageSchema = z.object({
  people: z.array(personSchema).max(10_000),
  receipts: z.array(receiptSchema).max(receiptsPerMessage).optional(),
  whole: z.object({ round: z.int(), part: z.int().min(0), last: z.boolean() }).optional(),
})
export type PresenceMessage = z.infer<typeof presenceMessageSchema>
export type PeerPerson = z.infer<typeof personSchema>
export type PeerDevice = z.infer<typeof deviceSchema>

/** The people in parts that each fit into a message; one part, which is empty, when there is nobody. */
export function inParts(people: Iterable<PeerPerson>): PeerPerson[][] {
  const parts: PeerPerson[][] = [[]]
  let bytes = 0
  for (const person of people) {
    const size = Buffer.byteLength(JSON.stringify(person))
    if (bytes + size > messageBytes && bytes > 0) {
      parts.push([])
      bytes = 0
    }
    parts.at(-1)?.push(person)
    bytes += size
  }
  return parts
}

/** Everybody, in the messages of one round. */
export function wholeOf(people: Iterable<PeerPerson>, round: number): PresenceMessage[] {
  const parts = inParts(people)
  return parts.map((some, part) => ({
    people: some,
    whole: { round, part, last: part === parts.length - 1 },
  }))
}
