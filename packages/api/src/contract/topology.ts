/** How the facility's nodes reach each other: who has to, whether they do, and what a firewall between them lets through. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { lineSchema } from './names.ts'
import type { HasTexts } from './text-fields.ts'

export const ports = {
  https: { number: 7443, setting: 'port', what: 'HTTPS' },
  peer: { number: 7444, setting: 'peerPort', what: 'peer link' },
  raft: { number: 7446, setting: 'raftPort', what: 'Raft (etcd)' },
} as const
export type PortName = keyof typeof ports
export const portNames = Object.keys(ports) as PortName[]

/**
 * `member`: a single node, or one that shares the log with others · `edge`: follows these · `relay`: hands on connections to them, and
 * has nothing of the state.
 */
export const nodeKinds = ['member', 'edge', 'relay'] as const
export type NodeKind = (typeof nodeKinds)[number]

interface Need {
  from: NodeKind | 'client'
  to: NodeKind
  port: PortName
  why: string
}

/**
 * Who has to reach whom at which port, over TCP. The path test, the rules for firewalls and docs/reference/ports.md follow from this
 * list.
 */
export const needs: readonly Need[] = [
  { from: 'client', to: 'member', port: 'https', why: 'browsers, apps and programs that use this node' },
  { from: 'client', to: 'edge', port: 'https', why: 'browsers, apps and programs that use this node' },
  {
    from: 'client',
    to: 'relay',
    port: 'https',
    why: 'browsers, apps and programs that cannot reach other nodes',
  },
  {
    from: 'edge',
    to: 'member',
    port: 'https',
    why: 'replication from one core node, with failover to the others',
  },
  { from: 'relay', to: 'member', port: 'https', why: 'client connections forwarded to a core node' },
  { from: 'member', to: 'member', port: 'https', why: 'joining the cluster through any existing node' },
  {
    from: 'member',
    to: 'member',
    port: 'peer',
    why: 'snapshots, presence, and writes forwarded to the leader',
  },
  { from: 'member', to: 'member', port: 'raft', why: 'log replication' },
]

/** `online`: it is heard · `unreachable`: a member that is not · `cut`: an edge node whose line is cut. */
export type TopologyState = 'online' | 'unreachable' | 'cut'

export interface TopologyNode {
  id: string
  name: string
  kind: NodeKind
  state: TopologyState
  /** Since when its line is open or cut; null: it has none, or never connected. */
  since: number | null
  isLeader: boolean
  /** Where the others reach it, or where its line comes from; empty: not known. */
  address: string
  /** Networks that it is in, such as `10.2.0.0/24`. */
  networks: string[]
  /** Id of the node that an edge node follows. */
  follows: string | null
  /** Round trip on the line of an edge node. */
  delayMs: number | null
  /** Messages and changes that wait for its link, at the core and at the edge node, as far as this is known. */
  waiting: { atHome: number | null; there: number | null }
  version: string
  /** When it tried its ways last. */
  testedAt: number | null
}

/** One node's way to a port of another. */
export interface PathView extends HasTexts {
  from: string
  to: string
  port: PortName
  /** The port's number. */
  number: number
  /** `unknown`: it has not told. */
  state: 'open' | 'closed' | 'unknown'
  /** Why it is closed, or not known; one line. */
  problem: string | null
  /** Time to connect and to prove who is there. */
  delayMs: number | null
}

/** Ways that are closed, or not known, for the same reason, for people to read. */
export interface Fault extends HasTexts {
  /** Ids of those who are kept from it. */
  from: string[]
  to: string
  ports: number[]
  problem: string
}

export function faultsOf(paths: readonly PathView[]): Fault[] {
  const byPair = new Map<string, Fault>()
  for (const { from, to, number, problem, texts } of paths.filter(({ state }) => state !== 'open')) {
    const key = JSON.stringify([from, to, problem])
    const known = byPair.get(key)
    if (known === undefined)
      byPair.set(key, { from: [from], to, ports: [number], problem: problem ?? '', ...(texts && { texts }) })
    else known.ports.push(number)
  }
  const gathered = new Map<string, Fault>()
  for (const fault of byPair.values()) {
    const key = JSON.stringify([fault.to, fault.ports, fault.problem])
    const known = gathered.get(key)
    if (known === undefined) gathered.set(key, fault)
    else known.from.push(...fault.from)
  }
  return [...gathered.values()]
}

/** What a firewall has to let through: from each of these to each of those. */
export interface Passage {
  from: { name: string; address: string }[]
  to: { name: string; address: string }[]
  /** TCP. */
  ports: number[]
}

/** Nodes and networks in the drawing: as many as a facility can have. */
export const maxPositions = 600
/** Characters in the name of a network. */
export const networkNameLength = 60
/** The picture behind the drawing goes through the log, to every node. */
export const pictureBytes = 180 * 1024
/** Of these none can hold a script. */
export const pictureTypes = ['image/webp', 'image/jpeg', 'image/png'] as const

const share = z.number().min(0).max(1)

export const drawingSchema = z.object({
  /** Middles of nodes, by their ids, as shares of the drawing's width and height; the others are placed by themselves. */
  places: z
    .record(z.string().max(64), z.tuple([share, share]))
    .refine((positions) => Object.keys(positions).length <= maxPositions, {
      error: 'has too many positions',
    }),
  /** What people call the networks: `10.2.0.0/24` → `Pier, VLAN 20`. */
  networks: z
    .record(z.string().max(64), lineSchema(networkNameLength).min(1))
    .refine((names) => Object.keys(names).length <= maxPositions, { error: 'has too many networks' }),
})
export type Drawing = z.output<typeof drawingSchema>

export const topologyArrange = drawingSchema.extend({
  /** Refuses a stale writer. */
  version: z.int().min(0),
})
export type TopologyArrange = z.output<typeof topologyArrange>

const pictureSchema = z.object({
  type: z.enum(pictureTypes),
  data: z.base64().max(Math.ceil(pictureBytes / 3) * 4),
  width: z.int().min(1).max(10_000),
  height: z.int().min(1).max(10_000),
})
export type TopologyPicture = z.output<typeof pictureSchema>

/** A picture by its version, so that browsers load each once. */
export const topologyPicture = z.object({ version: z.int().min(1) })

export const topologySetPicture = z.object({ picture: pictureSchema.nullable() })
export type TopologySetPicture = z.output<typeof topologySetPicture>

export interface DrawingView extends Drawing {
  version: number
  /** Null: there is none. */
  picture: { version: number; width: number; height: number } | null
}

export interface TopologyView {
  nodes: TopologyNode[]
  paths: PathView[]
  passages: Passage[]
  /** The same as lines for the chain `forward` of nftables. */
  nftables: string[]
  drawing: DrawingView
}

export interface TopologyApi {
  get(): TopologyView
  /** Has every node that can be asked try its ways now. */
  test(): Promise<TopologyView>
  arrange(value: TopologyArrange, caller: Caller): Promise<void>
  /** Null: there is another one, or none. */
  picture(value: { version: number }): TopologyPicture | null
  setPicture(value: TopologySetPicture, caller: Caller): Promise<void>
}
