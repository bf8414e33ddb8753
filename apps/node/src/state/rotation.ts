/**
 * The authority between the nodes is replaced: a rotation. Its state is replicated, and every leader continues it
 * (cluster/key-rotation/rotation-steps.ts), so that it outlives any node. Per node:
 *
 *   waiting ──adopt──▶ adopted ──ask──▶ asked ──switch──▶ switched
 *      └─────────miss─────┴──▶ away ◀──miss──┘               ▲
 *                               └──adopt (is back), switch ───┘
 *
 * `adopted`: shows a certificate of the new authority, and its etcd still accepts the old one · `asked`: may start its etcd
 * again now · `switched`: its etcd accepts the new one alone · `away`: the others went on without it.
 */
import * as z from 'zod'

export const rotationStates = ['waiting', 'adopted', 'asked', 'switched', 'away'] as const
export type RotationState = (typeof rotationStates)[number]
export const rotationEvents = ['adopt', 'ask', 'switch', 'miss'] as const
export type RotationEvent = (typeof rotationEvents)[number]

/** What an event makes of a node's state; null: it cannot happen there. */
export const rotationTransitions: Readonly<
  Record<RotationState, Readonly<Record<RotationEvent, RotationState | null>>>
> = {
  waiting: { adopt: 'adopted', ask: null, switch: 'switched', miss: 'away' },
  adopted: { adopt: null, ask: 'asked', switch: 'switched', miss: 'away' },
  asked: { adopt: null, ask: null, switch: 'switched', miss: 'away' },
  switched: { adopt: null, ask: null, switch: null, miss: null },
  away: { adopt: 'adopted', ask: null, switch: 'switched', miss: null },
}

export const rotationSchema = z.object({
  /** SHA-256 of the new authority's public key, hex. */
  id: z.string(),
  /** How many there have been; an authority with a higher one is the newer. */
  no: z.number(),
  /** Absent nodes are not waited for, and writing may pause while an etcd starts again. */
  urgent: z.boolean(),
  startedAt: z.number(),
  state: z.enum(['running', 'done']),
  /** By node id; who is not in it is `waiting`. */
  nodes: z.record(z.string(), z.enum(rotationStates)),
})
export type Rotation = z.infer<typeof rotationSchema>

export const stateIn = ({ nodes }: Pick<Rotation, 'nodes'>, nodeId: string): RotationState =>
  nodes[nodeId] ?? 'waiting'
