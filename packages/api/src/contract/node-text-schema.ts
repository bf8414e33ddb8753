/** Validates a node's text that comes from another node or from a file. */
import * as z from 'zod'
import { limits } from './limits.ts'
import { inEnglish, type NodeText } from './node-text.ts'

export const nodeTextLimits = {
  depth: 10,
  values: 200,
  /** Of its JSON, which may quote a whole message. */
  characters: limits.bodyBytes + 8192,
} as const

const english = z.string()
const plainValues = [
  z.string(),
  z.number(),
  z.object({ person: z.string(), english }),
  z.object({ timeMs: z.number(), english, timeZone: z.string().optional() }),
  z.object({ durationMs: z.number(), english }),
] as const

/** Repeated placeholders in nested texts would multiply the rendered length. */
function usesValuesOnce(id: string): boolean {
  const positions = [...id.matchAll(/\{(\d+)\}/g)].map(([, at]) => Number(at))
  return new Set(positions).size === positions.length
}

const nestedUpTo = (depth: number): z.ZodType<NodeText, NodeText> =>
  z.object({
    id: z.string().refine(usesValuesOnce, 'repeats a placeholder'),
    quotes: z.string().optional(),
    quotesFiles: z.string().optional(),
    conceals: z.object({ channel: z.string(), person: z.string().optional() }).optional(),
    values: z
      .array(z.union(depth > 1 ? [...plainValues, nestedUpTo(depth - 1)] : plainValues))
      .max(nodeTextLimits.values)
      .optional(),
  })

export const nodeTextSchema = nestedUpTo(nodeTextLimits.depth).refine(
  (text) => JSON.stringify(text).length <= nodeTextLimits.characters,
  'is too long',
)

/** A field beside an English text. An invalid value is left out, because the English text must still arrive. */
export const optionalNodeText = nodeTextSchema.optional().catch(undefined)

/** Undefined unless `value` is a valid text that says exactly `english`. */
export function nodeTextFor(english: string, value: unknown): NodeText | undefined {
  const text = nodeTextSchema.safeParse(value).data
  return text !== undefined && inEnglish(text) === english ? text : undefined
}
