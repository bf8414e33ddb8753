/**
 * The limit on the nesting of JSON input. `JSON.parse` accepts any depth, but `JSON.stringify`, revivers and the messages between threads
 * recurse, and overflow the stack at a few thousand levels.
 */
import { HoldfastError } from './errors.ts'
import { limits } from './limits.ts'

/** Whether a parsed value has more than `levels` levels of objects and arrays. It recurses no deeper than that. */
export function isTooDeep(value: unknown, levels: number = limits.jsonDepth): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (levels === 0) return true
  for (const child of Array.isArray(value) ? value : Object.values(value))
    if (isTooDeep(child, levels - 1)) return true
  return false
}

export const tooDeep = (): HoldfastError =>
  new HoldfastError('bad-request', `JSON can be nested at most ${limits.jsonDepth} levels deep.`)
