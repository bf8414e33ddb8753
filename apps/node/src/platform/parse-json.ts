import { isTooDeep } from '@holdfast/api/contract/json-depth'
import { limits } from '@holdfast/api/contract/limits'

/** Parses a text from outside; undefined if it is not JSON, or is nested deeper than `limits.jsonDepth`. */
export function parseJson(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    return isTooDeep(value) ? undefined : value
  } catch {
    return undefined
  }
}

/** Enough to recognize a deep value, and too little to push the other fields out of a message. */
const deepCharacters = 1000

const shortened = (text: string): string =>
  text.length > deepCharacters ? `${text.slice(0, deepCharacters)}…` : text

/**
 * Turns each object or array that is nested deeper than `limits.jsonDepth` into a string of its shortened source text. It is for JSON from
 * equipment, whose alarm must keep its text, priority and key whatever else it carries. Invalid JSON stays invalid, except inside such a string.
 */
export function flattenDeepJson(text: string): string {
  let flat = ''
  let copiedTo = 0
  let deepFrom = 0
  let depth = 0
  let isInString = false
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === '"') isInString = !isInString
    else if (isInString) at += character === '\\' ? 1 : 0
    else if (character === '{' || character === '[') {
      if (depth++ === limits.jsonDepth) deepFrom = at
    } else if ((character === '}' || character === ']') && --depth === limits.jsonDepth) {
      flat += text.slice(copiedTo, deepFrom) + JSON.stringify(shortened(text.slice(deepFrom, at + 1)))
      copiedTo = at + 1
    }
  }
  return flat + text.slice(copiedTo)
}
