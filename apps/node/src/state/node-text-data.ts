import type { NodeText } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'

/** The `data` that stores a body's ID and values. Undefined if they are invalid or say something else; readers then get the English body. */
export function nodeTextData(body: string, value: unknown): { nodeText: NodeText } | undefined {
  if (value === undefined) return undefined
  const nodeText = nodeTextFor(body, value)
  return nodeText && { nodeText }
}
