/** Calls that concern one node of the facility, whichever node receives them. */
import * as z from 'zod'
import { reference } from './calls.ts'

/** The node, by name or id. Absent: the node that receives the call. */
export const nodeTarget = z.object({ node: reference.optional() })
export type NodeTarget = z.infer<typeof nodeTarget>
