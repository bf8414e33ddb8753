import type { NodeText } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import type { Directory } from './directory.ts'
import { coreSupports } from './feature-gates.ts'

/**
 * The `data` that stores a body's ID and values. Undefined if they are invalid or say something else, or while a core node would
 * keep them after an edit; readers then get the English body.
 */
export function nodeTextData(
  directory: Directory,
  body: string,
  value: unknown,
): { nodeText: NodeText } | undefined {
  if (value === undefined || !coreSupports(directory, 'nodeTexts')) return undefined
  const nodeText = nodeTextFor(body, value)
  return nodeText && { nodeText }
}
