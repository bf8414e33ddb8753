/** Calls that concern one node of the facility, whichever node receives them. */
import * as z from 'zod'
import { type Caller, reference } from './calls.ts'
import type { HasTexts } from './text-fields.ts'

/** The node, by name or id. Absent: the node that the client is connected to. */
export const nodeTarget = z.object({ node: reference.optional() })
export type NodeTarget = z.infer<typeof nodeTarget>

export const restartInput = nodeTarget.extend({
  /** Restart despite the plan's warning. */
  force: z.boolean().optional(),
})
export type RestartInput = z.infer<typeof restartInput>

export interface RestartPlan extends HasTexts {
  /** The node's name. */
  node: string
  /** When its service last started, by its own clock. A new value means that a restart is complete. */
  startedAt: number
  /** Why a restart needs `force`; null: it does not. */
  warning: string | null
}

export interface NodesApi {
  /** The id of the edge node that forwarded a call from this address; null: none, or a gateway. */
  edgeOf(remote: string): string | null
  /** @throws HoldfastError `conflict` when the node's settings file is invalid */
  restartPlan(target: NodeTarget): Promise<RestartPlan>
  /** Answers before the node stops. */
  restart(input: RestartInput, caller: Caller): Promise<RestartPlan>
}
