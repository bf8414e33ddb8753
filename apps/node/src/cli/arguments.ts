import { limits } from '@holdfast/api/contract/limits'
import { InvalidArgumentError } from 'commander'
import type { ZodType } from 'zod'

/** A whole number within bounds. */
export function integer(minimum: number, maximum: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
    if (value >= minimum && value <= maximum) return value
    throw new InvalidArgumentError(`Enter a whole number from ${minimum} to ${maximum}.`)
  }
}

/** Text of a length within bounds. */
export function characters(minimum: number, maximum: number): (text: string) => string {
  return (text) => {
    if (text.length >= minimum && text.length <= maximum) return text
    throw new InvalidArgumentError(`Enter ${minimum} to ${maximum} characters.`)
  }
}

export const sequence = integer(0, 0xffff_ffff)
export const rows = integer(1, limits.listRows)

/** `a,b` as a list, added to those that were given before. An empty one is refused: without a list most commands mean everything. */
export function names(text: string, before: readonly string[] = []): string[] {
  const all = text
    .split(',')
    .map((name) => name.trim().replace(/^@/, ''))
    .filter((name) => name !== '')
  if (all.length === 0) throw new InvalidArgumentError('Enter one or more names, separated by commas.')
  return [...before, ...all]
}

/** One of `choices`. */
export function oneOf<T extends string>(choices: readonly T[]): (text: string) => T {
  return (text) => {
    const choice = choices.find((value) => value === text)
    if (choice !== undefined) return choice
    throw new InvalidArgumentError(`Choose one of ${choices.join(', ')}.`)
  }
}

export const onOrOff = (text: string): boolean => oneOf(['on', 'off'])(text) === 'on'

/** Text as the API's own schema wants it. */
export function matching(schema: ZodType<string>): (text: string) => string {
  return (text) => {
    const parsed = schema.safeParse(text)
    if (parsed.success) return parsed.data
    throw new InvalidArgumentError(`It ${asPredicate(parsed.error.issues[0]?.message ?? 'is invalid')}.`)
  }
}

/** Messages of the contract say either what the text must be, or what to do. */
function asPredicate(message: string): string {
  return /^(must|is|holds|contains|cannot) /.test(message) ? message : `is invalid: ${message}`
}
