import * as z from 'zod'
import type { Actor } from '../../state/commands.ts'

type Target = 'node' | 'member' | 'leader'

interface CallOptions {
  /** A node call that relays also answer; others are refused for a relay. */
  reachesRelays?: true
  /** Of a member or leader call; default: 5 s. */
  timeoutMs?: number
}

/** A call between nodes. Its name, target and schemas are wire format; DESIGN.md says which changes are compatible. */
export interface NodeCall<Input, Result, To extends Target = 'node' | 'member'> extends CallOptions {
  name: string
  target: To
  input: z.ZodType<Input>
  result: z.ZodType<Result>
}

const callTo =
  <To extends Target>(target: To, defaults: CallOptions = {}) =>
  <I, R>(
    name: string,
    input: z.ZodType<I>,
    result: z.ZodType<R>,
    options?: CallOptions,
  ): NodeCall<I, R, To> => ({ name, target, input, result, ...defaults, ...options })

/** From a core node to any running core or edge node. */
export const nodeCall = callTo('node')
/** Between cluster members, also while they start. */
export const memberCall = callTo('member')
/** From a cluster member to the leader. The timeout allows for etcd adding a member. */
export const leaderCall = callTo('leader', { timeoutMs: 40_000 })

export const noInput = z.object({})
export const noResult = z.unknown()
export const actorSchema: z.ZodType<Actor> = z.object({
  id: z.string(),
  name: z.string(),
  remote: z.string(),
  grant: z.string().exactOptional(),
})
