/** Where an edge node belongs; kept in node.db, so that it is known before anything of the state is. */
import * as z from 'zod'
import { coreNodesSchema } from '../edge/link/relay-link.ts'
import type { NodeValues } from './node-values.ts'

const coreAddressSchema = z.object({
  /** By which the core knows this node. */
  edgeId: z.string(),
  /** Addresses of the core nodes, `https://host:port`, as the invitation named them. */
  urls: z.array(z.string()).min(1),
  /** Where clients reach this node, beside the addresses that the machine has. */
  address: z.string().optional(),
  /** Of a relay: where the core nodes are, as it was told last. */
  relay: coreNodesSchema.optional(),
})
export type CoreAddress = z.output<typeof coreAddressSchema>

const key = 'home'

/** Null: this is no edge node. */
export function coreAddress(values: NodeValues): CoreAddress | null {
  const kept = values.read(key)
  return kept === null ? null : coreAddressSchema.parse(kept.value)
}

export const keepCoreAddress = (values: NodeValues, place: CoreAddress): void => values.note(key, place)
