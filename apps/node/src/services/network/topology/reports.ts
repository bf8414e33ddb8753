/** What nodes tell of their ways to the others: members to each other, edge nodes on their link to the core. */

import { optionalTexts } from '@holdfast/api/contract/texts-schema'
import { type PortName, portNames } from '@holdfast/api/contract/topology'
import * as z from 'zod'

export const topologyKind = 'topology'
export const mostAddresses = 16

const pathSchema = z.object({
  to: z.string().max(64),
  port: z.enum(portNames as [PortName, ...PortName[]]),
  /** Where it was tried. */
  host: z.string().max(300),
  number: z.int().min(0).max(65_535),
  problem: z.string().max(300).nullable(),
  texts: optionalTexts,
  delayMs: z.number().min(0).nullable(),
})

const reportSchema = z.object({
  /** The question that it answers; 0: none. */
  round: z.number().min(0),
  /** When the ways were tried, ms since 1970. */
  at: z.number().min(0),
  networks: z.array(z.string().max(64)).max(16),
  /** Of its machine, of both families. */
  addresses: z.array(z.string().max(64)).max(mostAddresses).default([]),
  /** Messages and changes that wait at an edge node for its line. */
  waiting: z.int().min(0),
  paths: z.array(pathSchema).max(100),
})
export type Report = z.output<typeof reportSchema>

const lineSchema = z.object({
  edge: z.string().max(64),
  delayMs: z.number().min(0).nullable(),
  /** Entries that the edge node does not have yet. */
  lacks: z.int().min(0),
})
export type Line = z.output<typeof lineSchema>

export const messageSchema = z.discriminatedUnion('t', [
  z.object({ t: z.literal('ask'), round: z.number().min(0) }),
  z.object({ t: z.literal('report'), of: z.string().max(64), report: reportSchema }),
  z.object({ t: z.literal('lines'), lines: z.array(lineSchema).max(500) }),
])
export type TopologyMessage = z.output<typeof messageSchema>
