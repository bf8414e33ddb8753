import { isTooDeep } from '@holdfast/api/contract/json-depth'
import { limits } from '@holdfast/api/contract/limits'
import { msg } from '@holdfast/api/contract/node-text'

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

export type Reviver = (name: string, value: unknown, context?: { source?: string }) => unknown

export const invalidJsonNote = msg`The input is not valid JSON, so its fields were not read.`

/**
 * Parses JSON from equipment, for every protocol; undefined if it is not JSON. It also accepts raw line breaks and tabs in strings
 * (shell scripts), trailing commas (templates), and NaN and Infinity (Python), which become strings.
 */
export function readJson(source: string, reviver?: Reviver): unknown {
  const parse = (json: string): unknown => {
    try {
      return JSON.parse(json, reviver)
    } catch {
      return undefined
    }
  }
  const text = flattenDeepJson(source)
  const value = parse(text)
  return value === undefined ? parse(repaired(text)) : value
}

function repaired(text: string): string {
  let isInString = false
  return text.replace(/\\.|["\n\r\t]|NaN|-?Infinity|,(?=\s*[\]}])/g, (token) => {
    if (token === '"') isInString = !isInString
    if (isInString) return token < ' ' ? JSON.stringify(token).slice(1, -1) : token
    if (token === ',') return ''
    return /NaN|Infinity/.test(token) ? `"${token}"` : token
  })
}
