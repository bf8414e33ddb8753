/**
 * An update of the whole cluster, one node after the other. Its state is replicated; each leader continues it
 * (rollout-leader.ts), so that it outlives every node that it restarts, the leader too. Per node:
 *
 *   waiting ──ask──▶ asked ──confirm──▶ updated
 *      │               └──fail──▶ failed, and nothing more is asked
 *      └──confirm (has the version already)──▶ updated
 */
import * as z from 'zod'

const rolloutStates = ['waiting', 'asked', 'updated', 'failed'] as const
export type RolloutNodeState = (typeof rolloutStates)[number]
export type RolloutEvent = 'ask' | 'confirm' | 'fail'

/** What an event makes of a node's state; null: it cannot happen there. */
export const rolloutTransitions: Readonly<
  Record<RolloutNodeState, Readonly<Record<RolloutEvent, RolloutNodeState | null>>>
> = {
  waiting: { ask: 'asked', confirm: 'updated', fail: 'failed' },
  asked: { ask: null, confirm: 'updated', fail: 'failed' },
  updated: { ask: null, confirm: null, fail: null },
  failed: { ask: null, confirm: null, fail: null },
}

const rolloutNode = z.object({
  id: z.string(),
  name: z.string(),
  state: z.enum(rolloutStates),
  /** Why it failed. */
  reason: z.string().nullable(),
})
export type RolloutNode = z.infer<typeof rolloutNode>

export const rolloutSchema = z.object({
  id: z.string(),
  /** Of the bundle: what its manifest's SHA-256 names, its bytes and its version. */
  bundle: z.string(),
  bytes: z.number(),
  version: z.string(),
  /** The node that it was uploaded to. */
  source: z.string(),
  by: z.string(),
  /** Also if this bundle was rolled back before. */
  again: z.boolean(),
  /** Also when nobody can write while a node restarts: a cluster of two. */
  allowPause: z.boolean(),
  startedAt: z.number(),
  /** `stopping`: the node that was asked comes to its end, then nothing more is asked. */
  state: z.enum(['running', 'stopping', 'done', 'stopped']),
  /** Why it stopped; null: it did not. */
  reason: z.string().nullable(),
  /** For what it waits before it goes on; null: for nothing. */
  waits: z.string().nullable(),
  /** In the order in which they are asked. */
  nodes: z.array(rolloutNode),
})
export type Rollout = z.infer<typeof rolloutSchema>

export function isUnderWay(rollout: Rollout | null): rollout is Rollout {
  return rollout !== null && (rollout.state === 'running' || rollout.state === 'stopping')
}
