/**
 * What is wrong with an input, in the words of somebody who typed it and knows no schemas. One map for all schemas:
 * importing it is enough. A schema that can say more names its own message, and that one counts.
 */
import { config, type core } from 'zod'

const kinds: Record<string, string> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
}
const lists = new Set(['array', 'set', 'map'])

/** The text for one issue; undefined leaves it to zod. */
export function issueText(issue: core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case 'invalid_type':
      return issue.input === undefined ? 'is missing' : `must be ${kinds[issue.expected] ?? issue.expected}`
    case 'too_small':
      return tooSmallText(issue.origin, issue.minimum, issue.inclusive !== false)
    case 'too_big':
      return tooBigText(issue.origin, issue.maximum, issue.inclusive !== false)
    case 'invalid_value':
      return issue.values.length === 1
        ? `must be ${String(issue.values[0])}`
        : `must be one of ${issue.values.map(String).join(', ')}`
    case 'invalid_format':
      return 'has the wrong format'
    case 'unrecognized_keys':
      return `has unknown fields: ${issue.keys.join(', ')}`
    case 'invalid_union':
    case 'invalid_key':
    case 'invalid_element':
      return 'does not match any allowed format'
    default:
      return undefined
  }
}

// Whole phrases, because the UI translates them. Only numbers have exclusive limits.
function tooSmallText(origin: string, size: number | bigint, isInclusive: boolean): string {
  if (origin !== 'string' && !lists.has(origin))
    return isInclusive ? `must be at least ${size}` : `must be more than ${size}`
  if (size === 1) return 'must not be empty'
  return origin === 'string' ? `must have at least ${size} characters` : `must have at least ${size} entries`
}

function tooBigText(origin: string, size: number | bigint, isInclusive: boolean): string {
  if (origin === 'string')
    return size === 1 ? 'must have at most 1 character' : `must have at most ${size} characters`
  if (lists.has(origin)) return size === 1 ? 'must have at most 1 entry' : `must have at most ${size} entries`
  return isInclusive ? `must be at most ${size}` : `must be less than ${size}`
}

config({ customError: issueText })
