/** An edge node forwards API calls to the core, where an omitted `node` must still mean the node that the client connected to. */
import { nodeTarget } from '@holdfast/api/contract/nodes'
import { appRouter } from '@holdfast/api/router'
import * as z from 'zod'

function extendsNodeTarget(schema: unknown): boolean {
  if (schema instanceof z.ZodObject) return schema.shape.node === nodeTarget.shape.node
  if (schema instanceof z.ZodUnion) return schema.options.some(extendsNodeTarget)
  return schema instanceof z.ZodType && 'innerType' in schema.def && extendsNodeTarget(schema.def.innerType)
}

const procedures = appRouter._def.procedures as unknown as Record<string, { _def: { inputs: unknown[] } }>

/** The raw input of a procedure, with `node` filled in if the procedure takes one and the input has none. */
export function withDefaultNode(path: string, input: unknown, defaultNode: () => string | null): unknown {
  if (!procedures[path]?._def.inputs.some(extendsNodeTarget)) return input
  const given = input ?? {}
  if (typeof given !== 'object' || Array.isArray(given) || 'node' in given) return input
  const node = defaultNode()
  return node === null ? input : { ...given, node }
}
